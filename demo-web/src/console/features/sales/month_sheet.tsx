import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { MONEY } from "../../components/price_field.js";
import { Sheet, type SheetColumn } from "../../components/printout.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber, formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

type Row = Schema<"ValueRow">;
export type Figure = keyof Row["figures"];

export const FIGURES: Figure[] = [
  "opening",
  "purchases",
  "returns",
  "sales",
  "losses",
  "corrections",
  "closing",
  "revenue",
];

export const labelOf = (figure: Figure): keyof typeof MESSAGES => (figure === "sales" ? "costOfSales" : figure);

/** The month-end report on paper. */
export function MonthSheet({
  report: { from, to, currency, closed, sum, rows },
}: {
  report: Schema<"StockValue">;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const money = useMessages(MONEY);
  const language = useLanguage();
  const column = (figure: Figure): SheetColumn<Row> => ({
    title: t(labelOf(figure)),
    kind: "number",
    text: ({ figures }) => [formatNumber(figures[figure].units), figures[figure].amount ?? money("missing")],
  });
  const total = (figure: Figure): string =>
    `${t(labelOf(figure))} ${sum[figure].amount ?? `${sum[figure].known} ${t("sumMissing", { count: sum[figure].missing })}`}`;
  return (
    <Sheet
      title={t("monthEnd")}
      isLandscape
      facts={[
        [t("period"), `${from} – ${to}`],
        [
          common("status"),
          closed ? t("closedBy", { name: closed.staff, time: formatTime(closed.time_ms) }) : t("notClosed"),
        ],
      ]}
      rows={rows}
      columns={[
        { title: common("medicine"), text: ({ name }) => name },
        { title: common("batch"), kind: "whole", text: ({ lot }) => lot },
        { title: t("unit"), kind: "whole", text: ({ contents }) => unitName(contents.unit, language) },
        ...FIGURES.map(column),
      ]}
      notes={[t("sum", { currency }), FIGURES.map(total).join(" · ")]}
      signatures={[t("signPrepared"), t("signApproved")]}
    />
  );
}
