import { useQuery } from "@tanstack/react-query";
import { Button, DatePicker, Flex, Table } from "antd";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { download } from "../../../shared/download.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { BatchLink } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { loadAllPages, useLocationNames } from "./queries.js";

type Row = Schema<"BalanceRow">;

const FIGURES = [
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
  const to = dayIn("to") ?? new Date().toISOString().slice(0, "YYYY-MM-DD".length);
  const period = { from: dayIn("from") ?? dayjs(to).format("YYYY-MM-01"), to };
  const report = useQuery({
    queryKey: ["stock", "balance", period],
    queryFn: () =>
      loadAllPages((paging) => body(api.GET("/v1/stock/balance", { params: { query: { ...period, ...paging } } }))),
  });
  const [nameOf, locationOf] = [useMedicineNames(report.data?.map(({ product }) => product) ?? []), useLocationNames()];
  const columns: Column<Row>[] = [
    { title: common("medicine"), value: ({ product }) => nameOf(product) },
    {
      title: common("batch"),
      value: ({ lot }) => lot,
      render: ({ product, lot }) => <BatchLink product={product} lot={lot} />,
    },
    { title: common("location"), value: ({ ward }) => locationOf(ward) },
    ...FIGURES.map((figure): Column<Row> => ({ title: t(figure), align: "right", value: (row) => row[figure] })),
  ];
  const save = (): void =>
    download(`stock-balance-${period.from}-${to}.csv`, "text/csv", toCsv(report.data ?? [], columns));
  return (
    <Flex vertical gap="small">
      <Flex gap="small" align="center" wrap>
        {(["from", "to"] as const).map((end) => (
          <label key={end}>
            {t(end)}{" "}
            <DatePicker
              allowClear={false}
              value={dayjs(period[end])}
              onChange={(day) => day && setParams({ tab: "balance", ...period, [end]: day.format("YYYY-MM-DD") })}
            />
          </label>
        ))}
        <Button disabled={!report.isSuccess} onClick={save}>
          {t("saveReport")}
        </Button>
        <span className="secondary">{t("utcDays")}</span>
      </Flex>
      <Loaded query={report}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ product, lot, ward, serialised }) => [product, lot, ward, serialised].join("\n")}
            empty={t("noMovements")}
            columns={columns}
            tableProps={{
              size: "small",
              className: "balance",
              summary: () => rows.length > 0 && <Totals rows={rows} />,
            }}
          />
        )}
      </Loaded>
    </Flex>
  );
}

function Totals({ rows }: { rows: Row[] }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Table.Summary.Row>
      <Table.Summary.Cell index={0} colSpan={3}>
        <strong>{t("totalOfAll")}</strong>
      </Table.Summary.Cell>
      {FIGURES.map((figure, index) => (
        <Table.Summary.Cell key={figure} index={index + 3} align="right">
          <strong>{formatNumber(rows.reduce((sum, row) => sum + row[figure], 0))}</strong>
        </Table.Summary.Cell>
      ))}
    </Table.Summary.Row>
  );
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
