// The page that moves, write-offs and returns share: collect the goods, then confirm in a dialog.

import { Alert, Button, Card, Flex, Form, Select } from "antd";
import { type ReactNode, useState } from "react";
import type { Answered } from "../../../../shared/hospital/node.js";
import type { Schema } from "../../../api/client.js";
import { useUser } from "../../../auth/user.js";
import { FormDialog } from "../../../components/form_dialog.js";
import { acceptedCodes, actOnItems, type ItemOutcome, ItemOutcomes } from "../../../components/item_outcomes.js";
import { LeaveGuard } from "../../../components/leave_guard.js";
import { Page } from "../../../components/page.js";
import { ScanList, type ScannedItem, useScanList } from "../../../components/scan_list.js";
import { COMMON } from "../../../i18n/common.js";
import { useLanguage } from "../../../i18n/language.js";
import { type Text, translate, useMessages } from "../../../i18n/messages.js";
import { MESSAGES as STOCK } from "../messages.js";
import { CountedLines, useCountedLines } from "./counted_lines.js";
import { MESSAGES } from "./messages.js";

interface MovementPageProps<Values> {
  kind: "move" | "writeOff" | "return";
  /** Renders the dialog's fields. */
  fields: (goods: { hasPacks: boolean; hasCounted: boolean; items: readonly ScannedItem[] }) => ReactNode;
  /** Books stock without serials from one location, all or none. */
  sendCounted: (values: Values, location: string, lines: Schema<"CountedLine">[]) => Promise<unknown>;
  sendPacks: (values: Values, codes: string[]) => Promise<{ items: Answered[] }>;
}

/** Collects packs, cases and stock without serials, and books them. Whatever the node refuses stays on the page. */
export function MovementPage<Values extends object>({
  kind,
  fields,
  sendCounted,
  sendPacks,
}: MovementPageProps<Values>): ReactNode {
  const [t, stock] = [useMessages(MESSAGES), useMessages(STOCK)];
  const counted = useCountedLines();
  const list = useScanList(`stock-${kind}`, { isLookup: kind !== "move", onUnserialised: counted.addScan });
  const [isConfirming, setConfirming] = useState(false);
  const [result, setResult] = useState(NO_RESULT);
  const { lines } = counted;
  const [hasPacks, hasCounted] = [list.items.length > 0, lines.length > 0];
  const isValid = lines.every(({ quantity }) => Number.isSafeInteger(quantity) && Number(quantity) > 0);
  const submit = async (values: Values): Promise<void> => {
    for (const site of new Set(lines.map((line) => line.site))) {
      const group = lines.filter((line) => line.site === site);
      await sendCounted(
        values,
        String(site),
        group.map(({ product, lot, quantity }) => ({ product, lot, quantity: quantity ?? 0 })),
      );
      counted.remove(group);
      setResult((before) => ({ ...before, countedPacks: before.countedPacks + sumQuantities(group) }));
    }
    if (!hasPacks) return;
    const outcomes = await actOnItems(list.ordered, (codes) => sendPacks(values, codes));
    list.remove(acceptedCodes(outcomes));
    setResult((before) => ({ ...before, outcomes }));
  };
  const confirm = (): void => {
    setResult(NO_RESULT);
    setConfirming(true);
  };
  const parent = useUser().may("get /v1/stock") && { parent: { path: "/stock", label: stock("stock") } };
  return (
    <Page
      title={stock(kind)}
      {...parent}
      actions={
        <Button type="primary" disabled={!(hasPacks || hasCounted) || !isValid} onClick={confirm}>
          {t(`${kind}Next`)}
        </Button>
      }
    >
      <span className="secondary">{t(`${kind}Intro`)}</span>
      {result !== NO_RESULT && <ResultCard title={stock(kind)} {...result} />}
      <Card size="small" title={<h2>{t("withSerials")}</h2>}>
        <ScanList list={list} isGuarded={false} />
      </Card>
      <Card size="small" title={<h2>{t("withoutSerials")}</h2>}>
        <CountedLines counted={counted} />
      </Card>
      {!isValid && <Alert type="warning" showIcon title={t("badQuantity")} />}
      {(hasPacks || hasCounted) && <LeaveGuard onDiscard={list.clear} />}
      {isConfirming && (
        <FormDialog<Values>
          title={stock(kind)}
          submitLabel={t(`${kind}Submit`)}
          isDangerous={kind === "writeOff"}
          onSubmit={submit}
          onClose={() => setConfirming(false)}
        >
          <ul>
            {hasPacks && <li>{t("scannedSummary", { count: list.items.length })}</li>}
            {hasCounted && <li>{t("countedSummary", { count: sumQuantities(lines) })}</li>}
          </ul>
          {fields({ hasPacks, hasCounted, items: list.items })}
        </FormDialog>
      )}
    </Page>
  );
}

const NO_RESULT: { outcomes: ItemOutcome[]; countedPacks: number } = { outcomes: [], countedPacks: 0 };

const sumQuantities = (lines: { quantity: number | null }[]): number =>
  lines.reduce((sum, { quantity }) => sum + (quantity ?? 0), 0);

function ResultCard({ title, outcomes, countedPacks }: typeof NO_RESULT & { title: string }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Card size="small" title={<h2>{t("result")}</h2>}>
      <Flex vertical gap="small">
        {countedPacks > 0 && <Alert type="success" showIcon title={t("countedDone", { title, count: countedPacks })} />}
        <ItemOutcomes title={title} outcomes={outcomes} />
      </Flex>
    </Card>
  );
}

/** The form field `reason`. Its value is the ledger's number for one of `reasons`. */
export function ReasonField({ reasons }: { reasons: Text[] }): ReactNode {
  const [common, language] = [useMessages(COMMON), useLanguage()];
  const options = reasons.map((text, index) => ({ value: index + 1, label: translate(text, language) }));
  return (
    <Form.Item name="reason" label={common("reason")} rules={[{ required: true }]}>
      <Select options={options} />
    </Form.Item>
  );
}

/** Returns a function that words a reason for the journal. It keeps the first language, so that a retry is the same request. */
export function useReasonText(reasons: Text[]): (reason: number) => string {
  const [language] = useState(useLanguage());
  return (reason) => translate(reasons[reason - 1] ?? ["", ""], language);
}
