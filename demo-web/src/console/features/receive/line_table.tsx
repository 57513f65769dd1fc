import { Flex, Grid } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { medicineName, useMedicineNames } from "../../api/queries.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { formatUnits, toBaseUnits } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { type CheckedLine, FINDINGS } from "./check.js";
import { isCounted } from "./draft.js";
import { MESSAGES } from "./messages.js";

/** A line, with its check once the node has answered. */
export type Row = Pick<CheckedLine, "line"> & Partial<CheckedLine>;

/** The lines of a delivery with their findings. A phone shows each line in one cell. */
export function LineTable({
  rows,
  toolbar,
  actions,
}: {
  rows: Row[];
  toolbar?: ReactNode;
  actions?: (row: Row) => ReactNode;
}): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [language, { md: isWide }] = [useLanguage(), Grid.useBreakpoint()];
  const nameOf = useMedicineNames(rows.flatMap(({ line }) => line.reading.products.slice(0, 1)));
  const name = ({ line: { reading }, preview }: Row): string => {
    if (reading.sscc !== null) return t("case");
    return preview?.medicine
      ? medicineName({ product: "", info: preview.medicine }, language)
      : nameOf(reading.products[0] ?? "");
  };
  const lot = ({ line, preview }: Row): string => line.reading.lot ?? line.lot ?? preview?.lot ?? "";
  const expiry = ({ line, preview }: Row): string => preview?.expiry ?? line.expiry ?? dayText(line.reading.expiry_day);
  const serial = ({ line, preview }: Row): string => {
    if (!isCounted(line)) return line.reading.serial ?? line.reading.sscc ?? "";
    if (!preview || !(line.quantity || line.looseUnits)) return t("noSerial");
    const units = toBaseUnits(
      { quantity: line.quantity ?? null, loose_units: line.looseUnits ?? null },
      preview.contents,
    );
    return formatUnits(units, preview.contents, language);
  };
  const showSerial = (row: Row): ReactNode => (
    <>
      {isCounted(row.line) ? serial(row) : <Code>{serial(row)}</Code>}
      {row.line.case && <div className="secondary">{t("inCase", { sscc: row.line.case })}</div>}
    </>
  );
  const wide: (Column<Row> | false)[] = [
    { title: common("medicine"), value: name },
    { title: common("batch"), value: lot, render: (row) => <Code>{lot(row)}</Code> },
    { title: common("expiry"), width: 128, value: expiry },
    { title: t("serialOrQuantity"), value: serial, render: showSerial },
    {
      title: t("check"),
      width: 260,
      value: ({ finding }) => finding && t(`finding.${finding}`),
      render: (row) => <FindingCell row={row} />,
    },
    actions !== undefined && { title: common("actions"), render: actions },
  ];
  const narrow: Column<Row> = {
    title: common("medicine"),
    value: (row) => `${name(row)} ${lot(row)} ${serial(row)}`,
    render: (row) => (
      <Flex vertical gap={4}>
        <strong>{name(row)}</strong>
        <div className="secondary">
          {[printable(lot(row)), expiry(row)].filter(Boolean).map((text) => `${text} · `)}
          {showSerial(row)}
        </div>
        <Flex justify="space-between" gap={4} wrap>
          <FindingCell row={row} />
          {actions?.(row)}
        </Flex>
      </Flex>
    ),
  };
  return (
    <DataTable
      rows={rows}
      rowKey={({ line }) => line.id}
      empty={t("nothingScanned")}
      toolbar={toolbar}
      hasCard={false}
      hasFilter={rows.length > PAGE_SIZE}
      pageSize={PAGE_SIZE}
      columns={isWide ? wide : [narrow]}
      tableProps={{ showHeader: isWide === true }}
    />
  );
}

function FindingCell({ row: { finding, problem, difference, preview } }: { row: Row }): ReactNode {
  const t = useMessages(MESSAGES);
  if (!finding) return <span className="secondary">{t("notChecked")}</span>;
  const { tone, effect } = FINDINGS[finding];
  const hint =
    finding === "needsCase" || finding === "emptyCase" || finding === "otherOrder" || finding === "lookalike"
      ? t(`hint.${finding}`)
      : undefined;
  // The comparison with a despatch gives the printed and the registered values beside its text, not in it.
  const printed =
    difference && problem === difference
      ? [difference.lot_printed, difference.expiry_printed].filter(Boolean).join(" · ")
      : undefined;
  const detail =
    printed || (finding === "suspect" ? t("hint.suspect") : problem?.detail?.includes("{") ? "" : problem?.detail);
  return (
    <div>
      <StatusTag tone={tone}>{t(`finding.${finding}`)}</StatusTag>
      {hint && <div className="secondary">{hint}</div>}
      {effect === "receive" && warningTexts(preview?.warnings, t).map((text) => <div key={text}>{text}</div>)}
      {finding === "quarantine" && <div>{printable(preview?.quarantine ?? "")}</div>}
      {effect === "reject" && (
        <>
          <div>
            {finding === "doubtful"
              ? t(problem?.type?.startsWith("node.stock.similar-") ? "hint.possibleRecall" : "hint.doubtful")
              : printable(problem?.title ?? "")}
          </div>
          <div className="secondary">{printable(detail ?? "")}</div>
        </>
      )}
    </div>
  );
}

/** Puts the node's warnings about a line or a receipt into words. A contract's quarantine has its own place. */
export function warningTexts(
  warnings: Schema<"RequestWarning">[] | undefined,
  t: Translate<keyof typeof MESSAGES>,
): string[] {
  return WARNINGS.filter((warning) => warnings?.includes(warning)).map((warning) => t(`warning.${warning}`));
}

/** Formats days since 1970. */
const dayText = (day: number | null): string =>
  day === null ? "" : new Date(day * 86_400_000).toISOString().slice(0, 10);

const PAGE_SIZE = 10;
const WARNINGS = [
  "partly-received",
  "blocked-return",
  "suspect-pack",
  "recall-reported",
  "custody-gap",
  "possibly-recalled",
  "unidentified-medicine",
  "details-disputed",
  "details-not-saved",
  "open-order",
  "repeated-entry",
] as const;
