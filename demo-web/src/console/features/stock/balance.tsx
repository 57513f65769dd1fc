import { useQuery } from "@tanstack/react-query";
import { Button, DatePicker, Flex } from "antd";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { download } from "../../../shared/download.js";
import { api, body, type Schema } from "../../api/client.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useBatchColumns } from "./columns.js";
import { MESSAGES } from "./messages.js";
import { loadAllPages, useLocationNames } from "./queries.js";

type Row = Schema<"BalanceRow">;
type Period = Partial<Record<"from" | "to", string>>;

/** The columns of the balance, which also name the kinds of movement. */
export const FIGURES = [
  "opening",
  "received",
  "moved_in",
  "moved_out",
  "dispensed",
  "written_off",
  "returned",
  "adjusted",
  "on_hand",
] as const;

/** Opening stock, movements and closing stock for a period; by default the current month. */
export function Balance(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [params, setParams] = useSearchParams();
  const dayIn = (name: string): string | undefined =>
    dayjs(params.get(name)).isValid() ? dayjs(params.get(name)).format("YYYY-MM-DD") : undefined;
  const from = dayIn("from");
  const to = dayIn("to");
  const chosen = { ...(from && { from }), ...(to && { to }) };
  const report = useQuery({ queryKey: ["stock", "balance", chosen], queryFn: () => loadBalance(chosen) });
  const period = report.data?.period ?? chosen;
  const language = useLanguage();
  const locationOf = useLocationNames();
  const { medicine, batch } = useBatchColumns(report.data?.rows ?? []);
  const columns: Column<Row>[] = [
    medicine,
    batch,
    { title: common("location"), value: ({ ward }) => locationOf(ward) },
    { title: t("unit"), value: ({ contents }) => unitName(contents.unit, language) },
    ...FIGURES.map((figure): Column<Row> => ({
      title: t(figure),
      align: "right",
      value: ({ units }) => units[figure],
    })),
  ];
  const save = (): void =>
    download(`stock-balance-${period.from}-${period.to}.csv`, "text/csv", toCsv(report.data?.rows ?? [], columns));
  return (
    <Flex vertical gap="small">
      <Flex gap="small" align="center" wrap>
        {(["from", "to"] as const).map((end) => (
          <label key={end}>
            {t(end)}{" "}
            <DatePicker
              allowClear={false}
              value={period[end] ? dayjs(period[end]) : null}
              onChange={(day) => day && setParams({ tab: "balance", ...period, [end]: day.format("YYYY-MM-DD") })}
            />
          </label>
        ))}
        <Button disabled={!report.isSuccess} onClick={save}>
          {t("saveReport")}
        </Button>
        <span className="secondary">{t("balanceHint")}</span>
      </Flex>
      <Loaded query={report}>
        {({ rows }) => (
          <DataTable
            rows={rows}
            rowKey={keyOf}
            empty={t("noMovements")}
            columns={columns}
            tableProps={{ size: "small", className: "balance" }}
          />
        )}
      </Loaded>
    </Flex>
  );
}

const keyOf = ({ product, lot, ward, contents }: Row): string => [product, lot, ward, contents.unit].join("\n");

/** Loads one row for each batch and location. The node fills in missing days, in its own time zone. */
async function loadBalance(chosen: Period): Promise<{ period: Period; rows: Row[] }> {
  let period = chosen;
  const parts = await loadAllPages(async (paging) => {
    const page = await body(api.GET("/v1/stock/balance", { params: { query: { ...period, ...paging } } }));
    period = { from: page.from, to: page.to };
    return page;
  });
  const rows = new Map<string, Row>();
  for (const part of parts) {
    const row = rows.get(keyOf(part));
    if (row) for (const figure of FIGURES) row.units[figure] += part.units[figure];
    else rows.set(keyOf(part), part);
  }
  return { period, rows: [...rows.values()] };
}

/** Writes a table for Excel, which needs the byte order mark and would run text that starts like a formula. */
function toCsv(rows: Row[], columns: Column<Row>[]): string {
  const quote = (cell: string | number): string =>
    typeof cell === "number" ? String(cell) : `"${cell.replace(/^[=+\-@\t\r]/, "'$&").replaceAll('"', '""')}"`;
  const lines = [
    columns.map(({ title }) => title),
    ...rows.map((row) => columns.map(({ value }) => value?.(row) ?? "")),
  ];
  return `\ufeff${lines.map((cells) => cells.map(quote).join(",")).join("\r\n")}\r\n`;
}
