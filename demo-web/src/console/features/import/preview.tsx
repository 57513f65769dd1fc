import { Alert, Flex } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { localName, productCode } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useLocationNames } from "../stock/queries.js";
import { MESSAGES } from "./messages.js";
import { MAX_ROWS, type Preview, type RowProblem } from "./requests.js";

const KINDS = ["products", "lots", "packs", "cases"] as const;
/** The note that the page replaces with a question. */
const ORIGIN_NOTE = "list.note.own-goods";
const TONES = { new: "info", known: "neutral", refused: "error" } as const;

/** Returns true if importing would register or receive anything. */
export const hasNews = (preview: Preview): boolean =>
  KINDS.some((kind) => preview[kind].new > 0) || preview.stock.batches.new > 0 || hasTerms(preview);

const hasTerms = ({ stock }: Preview): boolean => Boolean(stock.prices) || Boolean(stock.own_codes);

/** The totals, problems and rows of a list that is not imported yet. */
export function ListPreview({ preview }: { preview: Preview }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const { rows, refused, refused_rows: refusedRows, notes, stock } = preview;
  const quantities = new Map(stock.rows.map((listed) => [listed.row, listed]));
  // A batch has a further row for each other location.
  const further = stock.rows
    .filter(({ row }) => rows.every((other) => other.row !== row))
    .flatMap(({ row, fate, product, lot }) => {
      const first = rows.find((other) => other.product === product && other.lot === lot);
      return first ? { ...first, row, fate } : [];
    });
  const store = useLocationNames()(null);
  return (
    <Flex vertical gap="middle">
      {!hasNews(preview) && <Alert type="info" showIcon title={t("nothingNew")} />}
      {refusedRows > 0 && (
        <Alert
          type="error"
          showIcon
          title={t("refusedRows", { count: refusedRows })}
          description={refused.length < refusedRows ? t("firstProblems") : undefined}
        />
      )}
      <Problems problems={refused} />
      {notes
        .filter(({ type }) => type !== ORIGIN_NOTE)
        .map(({ title, detail, next }, index) => (
          <Alert
            key={index}
            type="warning"
            showIcon
            title={printable(title)}
            description={printable([detail, consoleAdvice(next, t)].filter(Boolean).join(" "))}
          />
        ))}
      <DataTable
        rows={KINDS.map((kind) => ({ kind, ...preview[kind] })).filter(
          (counts) => counts.kind !== "cases" || counts.new + counts.known > 0,
        )}
        rowKey={({ kind }) => kind}
        empty=""
        hasCard={false}
        hasFilter={false}
        columns={[
          { title: t("kind"), render: ({ kind }) => t(kind) },
          { title: t("new"), align: "right", value: (counts) => counts.new },
          { title: t("known"), align: "right", value: ({ known }) => known },
        ]}
      />
      {stock.packs > 0 && <Alert type="info" showIcon title={t("stock", { count: stock.packs })} />}
      {hasTerms(preview) && (
        <Alert type="info" showIcon title={t("terms", { prices: stock.prices ?? 0, codes: stock.own_codes ?? 0 })} />
      )}
      <DataTable
        rows={[...rows, ...further].toSorted((a, b) => a.row - b.row).map((row, key) => ({ ...row, key }))}
        rowKey={({ key }) => key}
        empty=""
        hasCard={false}
        pageSize={10}
        toolbar={<strong>{rows.length < MAX_ROWS ? t("rows") : t("firstRows", { count: rows.length })}</strong>}
        columns={[
          { title: t("row"), value: ({ row }) => row },
          { title: common("medicine"), value: (row) => localName(row, language) || productCode(row.product) },
          { title: common("batch"), value: ({ lot }) => lot, render: ({ lot }) => <Code>{lot ?? ""}</Code> },
          { title: common("expiry"), value: ({ expiry }) => expiry },
          {
            title: common("serial"),
            value: ({ serial }) => serial,
            render: ({ serial }) => <Code>{serial ?? ""}</Code>,
          },
          quantities.size > 0 && {
            title: common("quantity"),
            align: "right",
            render: ({ row }) => {
              const units = quantities.get(row)?.units;
              return units && <QuantityText quantity={units} />;
            },
          },
          quantities.size > 0 && {
            title: common("location"),
            value: ({ row }) => (quantities.has(row) ? (quantities.get(row)?.location ?? store) : ""),
          },
          ...(["cost", "price"] as const).map(
            (field) =>
              stock.rows.some((listed) => listed[field]) && {
                title: t(`perPack.${field}`),
                value: ({ row }: { row: number }) => quantities.get(row)?.[field],
              },
          ),
          {
            title: t("fate"),
            value: ({ fate }) => t(fate),
            render: ({ fate }) => <StatusTag tone={TONES[fate]}>{t(fate)}</StatusTag>,
          },
        ]}
      />
    </Flex>
  );
}

/** Each row's problem, and how to correct it. */
export function Problems({ problems }: { problems: RowProblem[] }): ReactNode {
  const t = useMessages(MESSAGES);
  if (problems.length === 0) return null;
  const describe = ({ title, detail = "" }: RowProblem): ReactNode => (
    <>
      <strong>{printable(title)}</strong>
      <div>{printable(detail)}</div>
    </>
  );
  return (
    <DataTable
      rows={problems.map((problem, key) => ({ ...problem, key }))}
      rowKey={({ key }) => key}
      empty=""
      hasCard={false}
      hasFilter={problems.length > 10}
      pageSize={10}
      columns={[
        { title: t("row"), width: 80, value: ({ row }) => row },
        { title: t("problem"), value: ({ title, detail = "" }) => `${title} ${detail}`, render: describe },
        { title: t("next"), value: ({ next }) => consoleAdvice(next, t) },
      ]}
    />
  );
}

/** Replaces the node's advice where it names an option of the command line. */
const consoleAdvice = (next: string | undefined, t: (key: "chooseColumn") => string): string | undefined =>
  next?.includes("--column") ? t("chooseColumn") : next;
