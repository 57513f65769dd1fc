import { Alert, Button, Card, Flex, Form } from "antd";
import { type ReactNode, useState } from "react";
import { Refusal } from "../../api/client.js";
import { StatusTag } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { CodeInput } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { MESSAGES as SCAN_MESSAGES } from "../../components/scan_messages.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import { useScanner } from "../../scanner/scanner.js";
import { playSound } from "../../scanner/sounds.js";
import { ProductSelect } from "../orders/product_select.js";
import { CountedGoods } from "../orders/counted_goods.js";
import { type Check, type CheckedLine, FINDINGS, useCheck, withEffect } from "./check.js";
import { DespatchComparison, OrderComparison } from "./comparison.js";
import { ConfirmDialog } from "./confirm_dialog.js";
import { DetailsDialog, hasDetails } from "./details_dialog.js";
import {
  addLine,
  type Draft,
  EMPTY,
  forgetAnswer,
  hasCode,
  isCounted,
  type Line,
  productOf,
  removeLine,
  useDraft,
} from "./draft.js";
import { IncomingList, OrderSelect, OrderSuggestion } from "./incoming.js";
import { LineTable, type Row } from "./line_table.js";
import { MESSAGES } from "./messages.js";
import { SameMedicineDialog } from "./same_medicine_dialog.js";
import type { Receiving } from "./submission.js";

/** Collects a delivery's codes, and shows how they compare with the order and the despatch advice. */
export function Scanning({ receiving }: { receiving: Receiving }): ReactNode {
  const t = useMessages(MESSAGES);
  const [draft, update] = useDraft();
  const { check, order, isCurrent, error, retry } = useCheck(draft);
  const [editing, setEditing] = useState<CheckedLine>();
  const [comparing, setComparing] = useState<CheckedLine>();
  const [confirming, setConfirming] = useState<Check>();
  const [isDiscarding, setDiscarding] = useState(false);
  const isBegun = draft.lines.length > 0;
  const blocked = isBegun && check ? withEffect(check.lines, "block").length : 0;
  const differsFromOrder = receiving.error instanceof Refusal && receiving.error.told.code.startsWith("request.order.");
  const discard = (): Promise<void> => Promise.resolve((receiving.reset(), update(() => EMPTY)));
  return (
    <>
      <ErrorAlert error={receiving.error} />
      <Card size="small">
        <Flex vertical gap="small">
          <OrderSelect order={order} />
          <ScanField />
          <ErrorAlert error={error} onRetry={retry} />
          {isBegun && check && <DespatchComparison check={check} isCurrent={isCurrent} />}
          {isBegun && !draft.order && check?.openOrders.map((open) => <OrderSuggestion key={open.id} order={open} />)}
          {order && <OrderComparison order={order} check={check} />}
          <div aria-busy={isBegun && !isCurrent && !error}>
            {isBegun ? (
              <LineTable
                rows={toRows(draft, check)}
                toolbar={<Counts total={draft.lines.length} check={check} />}
                actions={(row) => <LineActions row={row} onEdit={setEditing} onCompare={setComparing} />}
              />
            ) : (
              <p className="secondary">{t("nothingScanned")}</p>
            )}
          </div>
          {isBegun && (
            <Flex className="sticky-actions" justify="end" align="center" gap="small" wrap>
              {blocked > 0 && <span className="secondary">{t("completeFirst", { count: blocked })}</span>}
              <Button size="large" onClick={() => setDiscarding(true)}>
                {t("discard")}
              </Button>
              <Button
                size="large"
                type="primary"
                disabled={!isCurrent || blocked > 0}
                onClick={() => setConfirming(check)}
              >
                {t("receive")}
              </Button>
            </Flex>
          )}
        </Flex>
      </Card>
      {!isBegun && <CountedGoods />}
      {!isBegun && <IncomingList />}
      {editing && (
        <DetailsDialog
          checked={editing}
          lines={check?.lines ?? []}
          order={order}
          onClose={() => setEditing(undefined)}
        />
      )}
      {comparing && <SameMedicineDialog checked={comparing} order={order} onClose={() => setComparing(undefined)} />}
      {confirming && (
        <ConfirmDialog
          check={confirming}
          order={order}
          differsFromOrder={differsFromOrder}
          onConfirm={receiving.send}
          onClose={() => setConfirming(undefined)}
        />
      )}
      {isDiscarding && (
        <FormDialog
          title={t("discardTitle")}
          submitLabel={t("discard")}
          isDangerous
          onSubmit={discard}
          onClose={() => setDiscarding(false)}
        >
          <p>{t("discardDetail", { count: draft.lines.length })}</p>
        </FormDialog>
      )}
    </>
  );
}

/** Lists the newest scan first, then the lines that need attention, so that neither is on a later page. */
function toRows({ lines }: Draft, check: Check | undefined): Row[] {
  const checked = new Map(check?.lines.map((row) => [JSON.stringify(row.line), row]));
  const [newest, ...rest] = lines.toReversed().map((line): Row => checked.get(JSON.stringify(line)) ?? { line });
  const isFine = ({ finding }: Row): number =>
    Number(finding !== undefined && ["receive", "none"].includes(FINDINGS[finding].effect));
  return newest ? [newest, ...rest.toSorted((a, b) => isFine(a) - isFine(b))] : [];
}

type ScanProblem = "duplicate" | "duplicateCounted" | "unreadable" | "ambiguous";

function ScanField(): ReactNode {
  const [t, scanText, common] = [useMessages(MESSAGES), useMessages(SCAN_MESSAGES), useMessages(COMMON)];
  const [{ openCase }, update] = useDraft();
  const [notice, setNotice] = useState<{ problem?: ScanProblem; name?: string; error?: unknown }>({});
  const [isChoosing, setChoosing] = useState(false);
  const refuse = (problem: ScanProblem, name = ""): void => {
    playSound(problem.startsWith("duplicate") ? "warning" : "refusal");
    setNotice({ problem, name });
  };
  const add = (code: string, reading: Line["reading"]): void =>
    update((draft) => {
      if (hasCode(draft, reading))
        return (
          refuse(isCounted({ reading }) ? "duplicateCounted" : "duplicate", reading.serial ?? reading.sscc ?? ""),
          draft
        );
      setNotice({});
      return addLine(draft, code, reading);
    });
  const read = async (input: string): Promise<void> => {
    const code = await normaliseCode(input);
    const [reading, another] = (await parseCode(code)).readings;
    if (!reading || another) return refuse(reading ? "ambiguous" : "unreadable");
    add(code, reading);
  };
  const onCode = (input: string): void =>
    void read(input).catch((error: unknown) => (playSound("refusal"), setNotice({ error })));
  const addProduct = ({ product }: { product: string }): Promise<void> =>
    Promise.resolve(add(product, { products: [product], serial: null, sscc: null, lot: null, expiry_day: null }));
  useScanner(onCode);
  const { problem, name = "", error } = notice;
  return (
    <>
      <Flex gap="small" wrap>
        <div style={{ flex: "1 1 280px" }}>
          <CodeInput onCode={onCode} />
        </div>
        <Button size="large" onClick={() => setChoosing(true)}>
          {t("addWithoutCode")}
        </Button>
      </Flex>
      <ErrorAlert error={error} />
      {problem && (
        <Alert
          showIcon
          type={problem.startsWith("duplicate") ? "warning" : "error"}
          title={problem === "duplicateCounted" ? t(problem) : scanText(problem, { name })}
        />
      )}
      {openCase && (
        <Alert
          showIcon
          type="info"
          title={t("caseOpen", { sscc: openCase })}
          action={
            <Button onClick={() => update((draft) => ({ ...draft, openCase: undefined }))}>{t("closeCase")}</Button>
          }
        />
      )}
      {isChoosing && (
        <FormDialog
          title={t("addWithoutCode")}
          submitLabel={t("add")}
          onSubmit={addProduct}
          onClose={() => setChoosing(false)}
        >
          <Form.Item
            name="product"
            label={common("medicine")}
            extra={t("withoutCodeHint")}
            rules={[{ required: true, message: t("productRequired") }]}
          >
            <ProductSelect />
          </Form.Item>
        </FormDialog>
      )}
    </>
  );
}

function Counts({ total, check }: { total: number; check: Check | undefined }): ReactNode {
  const [t, scanText] = [useMessages(MESSAGES), useMessages(SCAN_MESSAGES)];
  const rejected = withEffect(check?.lines ?? [], "reject").length;
  return (
    <>
      <strong>{scanText("scanned", { count: total })}</strong>
      {rejected > 0 && <StatusTag tone="error">{t("toSetAside", { count: rejected })}</StatusTag>}
    </>
  );
}

interface LineActionsProps {
  row: Row;
  onEdit: (line: CheckedLine) => void;
  onCompare: (line: CheckedLine) => void;
}

function LineActions({ row, onEdit, onCompare }: LineActionsProps): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [draft, update] = useDraft();
  const { openCase, sameAs } = draft;
  const { line, finding } = row;
  const answer = sameAs?.[productOf(line)];
  const mayBeOrdered = finding === "surplus" && row.problem?.type === "request.order.product" && !row.advice;
  const checked = finding && (row as CheckedLine);
  const { sscc } = line.reading;
  const mayOpen = (finding === "emptyCase" || finding === "outsideCase") && sscc !== null && sscc !== openCase;
  return (
    <Flex gap={4} wrap>
      {checked && answer === undefined && (finding === "lookalike" || mayBeOrdered) && (
        <Button size="small" type={mayBeOrdered ? "link" : "primary"} onClick={() => onCompare(checked)}>
          {t(mayBeOrdered ? "matchOrder" : "compare")}
        </Button>
      )}
      {answer !== undefined && (
        <Button size="small" type="link" onClick={() => update((current) => forgetAnswer(current, productOf(line)))}>
          {t(answer === null ? "askAgain" : "unlink")}
        </Button>
      )}
      {checked && hasDetails(checked, draft) && (
        <Button size="small" type={finding === "incomplete" ? "primary" : "link"} onClick={() => onEdit(checked)}>
          {t(finding === "incomplete" ? "enterDetails" : "edit")}
        </Button>
      )}
      {mayOpen && (
        <Button
          size="small"
          type={finding === "emptyCase" ? "primary" : "link"}
          onClick={() => update((current) => ({ ...current, openCase: sscc }))}
        >
          {t("openCase")}
        </Button>
      )}
      <Button size="small" type="link" onClick={() => update((current) => removeLine(current, line))}>
        {common("remove")}
      </Button>
    </Flex>
  );
}
