import { useQuery } from "@tanstack/react-query";
import { Button, Flex } from "antd";
import type { ReactNode } from "react";
import { download } from "../../../shared/download.js";
import { api, body, type Schema } from "../../api/client.js";
import { toCsv } from "../../components/csv.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useBatchColumns } from "./columns.js";
import { MESSAGES } from "./messages.js";
import { type Period, PeriodPicker, useChosenPeriod } from "./period.js";
import { loadAllPages, useLocationNames } from "./queries.js";

type Row = Schema<"BalanceRow">;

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
  const chosen = useChosenPeriod();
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
        <PeriodPicker period={period} />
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
