// The page that moves, write-offs, returns and holds share: collect the goods, then confirm in a dialog.

import { Alert, Button, Card, Flex, Form, Select } from "antd";
import { type ReactNode, useState } from "react";
import type { Answered } from "../../../../shared/hospital/node.js";
import type { Schema } from "../../../api/client.js";
import { useMedicineNames } from "../../../api/queries.js";
import { useUser } from "../../../auth/user.js";
import type { Column } from "../../../components/data_table.js";
import { Code, LinkButton } from "../../../components/display.js";
import { FormDialog } from "../../../components/form_dialog.js";
import { acceptedCodes, actOnItems, type ItemOutcome, ItemOutcomes } from "../../../components/item_outcomes.js";
import { LeaveGuard } from "../../../components/leave_guard.js";
import { Page } from "../../../components/page.js";
import { formatUnits, toBaseUnits } from "../../../components/quantity.js";
import type { ScannedItem } from "../../../components/scan_list.js";
import { COMMON } from "../../../i18n/common.js";
import { useLanguage } from "../../../i18n/language.js";
import { type Text, translate, useMessages } from "../../../i18n/messages.js";
import { MESSAGES as STOCK } from "../messages.js";
import { type Goods, type GoodsLine, toRequestLine } from "./goods.js";
import { GoodsPicker } from "./goods_picker.js";
import { MESSAGES } from "./messages.js";
import { usePlaceNames } from "./sources.js";

/** The parts of the page that differ by where the user came from. */
export interface MovementContext {
  goods: Goods;
  parent?: { path: string; label: string };
  /** Further columns for the scans. */
  columns?: Column<ScannedItem>[];
  /** Content above the goods. */
  children?: ReactNode;
}

interface MovementPageProps<Values> extends MovementContext {
  kind: "move" | "writeOff" | "return" | "hold" | "collect";
  /** Renders the dialog's fields. */
  fields: (goods: { hasPacks: boolean; hasCounted: boolean; items: readonly ScannedItem[] }) => ReactNode;
  /** Books quantities from one location, all or none. */
  sendCounted: (values: Values, location: string, lines: Schema<"CountedLine">[]) => Promise<unknown>;
  sendPacks: (values: Values, codes: string[]) => Promise<{ items: Answered[] }>;
}

/** Collects packs, cases and quantities, and books them. Whatever the node refuses stays on the page. */
export function MovementPage<Values extends object>({
  kind,
  fields,
  sendCounted,
  sendPacks,
  goods,
  parent,
  columns,
  children,
}: MovementPageProps<Values>): ReactNode {
  const [t, stock] = [useMessages(MESSAGES), useMessages(STOCK)];
  const { list, packs } = goods;
  // The dialog keeps its lines while the stock reloads, so that a retry is the same request.
  const [confirming, setConfirming] = useState<GoodsLine[]>();
  const [result, setResult] = useState(NO_RESULT);
  const lines = goods.lines.filter(({ source }) => goods.covers(source));
  const hasPacks = packs.length > 0;
  const hasCounted = lines.length > 0;
  const isValid = lines.every(({ amount, source }) => toBaseUnits(amount, source.contents) > 0);
  const isChecking = list.items.some(({ verdict, error }) => !verdict && !error);
  const isReady = (hasPacks || hasCounted) && isValid && !isChecking && !goods.hasOpenBoxes;
  const submit = async (values: Values): Promise<void> => {
    const pending = confirming ?? [];
    for (const site of new Set(pending.map(({ source }) => source.site))) {
      const group = pending.filter(({ source }) => source.site === site);
      await sendCounted(values, String(site), group.map(toRequestLine));
      goods.remove(group);
      setConfirming((known) => known?.filter((line) => !group.includes(line)));
      setResult((before) => ({ ...before, booked: [...before.booked, ...group] }));
    }
    if (!hasPacks) return;
    const outcomes = await actOnItems(packs, (codes) => sendPacks(values, codes));
    list.remove(acceptedCodes(outcomes));
    setResult((before) => ({ ...before, outcomes }));
  };
  const confirm = (): void => {
    setResult(NO_RESULT);
    setConfirming(lines);
  };
  const back = useUser().may("get /v1/stock") && { parent: { path: "/stock", label: stock("stock") } };
  return (
    <Page
      title={stock(kind)}
      {...(parent ? { parent } : back)}
      actions={
        <>
          {kind === "move" && <LinkButton to="/stock/transfers">{stock("transfers")}</LinkButton>}
          <Button type="primary" disabled={!isReady} onClick={confirm}>
            {t(`${kind}Next`)}
          </Button>
        </>
      }
    >
      {children}
      <span className="secondary">{t(`${kind}Intro`)}</span>
      {result !== NO_RESULT && <ResultCard title={stock(kind)} {...result} />}
      <GoodsPicker goods={goods} columns={columns} />
      {goods.hasOpenBoxes && <Alert type="warning" showIcon title={t("openBoxes")} />}
      {!isValid && <Alert type="warning" showIcon title={t("badQuantity")} />}
      {(list.items.length > 0 || hasCounted) && <LeaveGuard onDiscard={list.clear} />}
      {confirming && (
        <FormDialog<Values>
          title={stock(kind)}
          submitLabel={t(`${kind}Submit`)}
          isDangerous={kind === "writeOff"}
          onSubmit={submit}
          onClose={() => setConfirming(undefined)}
        >
          <ul>
            {hasPacks && <li>{t("scannedSummary", { count: packs.length })}</li>}
            <LineSummary lines={confirming} />
          </ul>
          {fields({ hasPacks, hasCounted: confirming.length > 0, items: packs })}
        </FormDialog>
      )}
    </Page>
  );
}

const NO_RESULT: { outcomes: ItemOutcome[]; booked: GoodsLine[] } = { outcomes: [], booked: [] };

/** One list item for each source, with its total quantity. */
function LineSummary({ lines }: { lines: GoodsLine[] }): ReactNode {
  const language = useLanguage();
  const placeOf = usePlaceNames();
  const nameOf = useMedicineNames(lines.map(({ source }) => source.product));
  return [...new Map(lines.map(({ source }) => [source.key, source]))].map(([key, source]) => {
    const units = lines
      .filter((line) => line.source.key === key)
      .reduce((total, { amount }) => total + toBaseUnits(amount, source.contents), 0);
    return (
      <li key={key}>
        {nameOf(source.product)} · <Code>{source.lot}</Code> · {placeOf(source)} ·{" "}
        <strong>{formatUnits(units, source.contents, language)}</strong>
      </li>
    );
  });
}

function ResultCard({ title, outcomes, booked }: typeof NO_RESULT & { title: string }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Card size="small" title={<h2>{t("result")}</h2>}>
      <Flex vertical gap="small">
        {booked.length > 0 && (
          <Alert
            type="success"
            showIcon
            title={t("countedDone", { title })}
            description={
              <ul>
                <LineSummary lines={booked} />
              </ul>
            }
          />
        )}
        <ItemOutcomes title={title} outcomes={outcomes} />
      </Flex>
    </Card>
  );
}

/** The form field `reason`. Its value is the ledger's number for one of `reasons`. */
export function ReasonField({ reasons, initial }: { reasons: Text[]; initial?: number | undefined }): ReactNode {
  const [common, language] = [useMessages(COMMON), useLanguage()];
  const options = reasons.map((text, index) => ({ value: index + 1, label: translate(text, language) }));
  return (
    <Form.Item name="reason" initialValue={initial} label={common("reason")} rules={[{ required: true }]}>
      <Select options={options} />
    </Form.Item>
  );
}

/** Returns a function that words a reason for the journal. It keeps the first language, so that a retry is the same request. */
export function useReasonText(reasons: Text[]): (reason: number) => string {
  const [language] = useState(useLanguage());
  return (reason) => translate(reasons[reason - 1] ?? ["", ""], language);
}
