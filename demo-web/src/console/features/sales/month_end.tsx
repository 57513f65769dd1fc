import { useQuery } from "@tanstack/react-query";
import { Button, Card, Descriptions, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { download } from "../../../shared/download.js";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { toCsv } from "../../components/csv.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { MONEY } from "../../components/price_field.js";
import { PrintButton } from "../../components/printout.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { batchColumn } from "../stock/columns.js";
import { type Period, PeriodPicker, useChosenPeriod } from "../stock/period.js";
import { loadAllPages } from "../stock/queries.js";
import { MESSAGES } from "./messages.js";
import { MonthClose } from "./month_close.js";
import { type Figure, FIGURES, labelOf, MonthSheet } from "./month_sheet.js";
import { CostDialog } from "./prices.js";

type Report = Schema<"StockValue">;
type Row = Schema<"ValueRow">;

/** Each batch's opening stock, purchases, sales, losses and closing stock, in units and money. */
export function MonthEnd(): ReactNode {
  const [t, common, money] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(MONEY)];
  const language = useLanguage();
  const mayEnter = useUser().may("post /v1/stock/costs");
  const chosen = useChosenPeriod();
  const query = useQuery({ queryKey: ["stock", "value", chosen, language], queryFn: () => loadReport(chosen) });
  const report = query.data;
  const [isEntering, setEntering] = useState(false);
  const labels: Column<Row>[] = [
    { title: common("medicine"), value: ({ name }) => name },
    batchColumn(common),
    { title: t("unit"), value: ({ contents }) => unitName(contents.unit, language) },
  ];
  const figureColumn = (figure: Figure): Column<Row> => ({
    title: t(labelOf(figure)),
    align: "right",
    value: ({ figures }) => Number(figures[figure].amount),
    render: ({
      figures: {
        [figure]: { units, amount },
      },
    }) => (
      <>
        <div className="secondary">{formatNumber(units)}</div>
        <span className="quantity">{amount ?? <StatusTag tone="warning">{money("missing")}</StatusTag>}</span>
      </>
    ),
  });
  const save = ({ from, to, currency, rows }: Report): void => {
    const figures = FIGURES.flatMap((figure): Column<Row>[] => {
      const column = t(labelOf(figure));
      return [
        { title: t("unitsOf", { column }), value: (row) => row.figures[figure].units },
        { title: t("amountOf", { column, currency }), value: (row) => row.figures[figure].amount ?? money("missing") },
      ];
    });
    download(`stock-value-${from}-${to}.csv`, "text/csv", toCsv(rows, [...labels, ...figures]));
  };
  return (
    <Flex vertical gap="small">
      <Flex gap="small" align="center" wrap>
        <PeriodPicker period={report ? { from: report.from, to: report.to } : chosen} />
        {report && <MonthClose report={report} />}
        <PrintButton disabled={!query.isSuccess}>{report && <MonthSheet report={report} />}</PrintButton>
        <Button disabled={!query.isSuccess} onClick={() => report && save(report)}>
          {t("saveReport")}
        </Button>
        {mayEnter && <Button onClick={() => setEntering(true)}>{t("enterCost")}</Button>}
        <span className="secondary">{t("valueHint")}</span>
      </Flex>
      <Loaded query={query}>
        {(loaded) => (
          <>
            <Totals report={loaded} />
            <DataTable
              rows={loaded.rows}
              rowKey={({ product, lot, contents }) => [product, lot, contents.unit, contents.per_pack].join("\n")}
              empty={t("noRows")}
              columns={[...labels, ...FIGURES.map(figureColumn)]}
              tableProps={{ size: "small", className: "balance" }}
            />
          </>
        )}
      </Loaded>
      {isEntering && <CostDialog onClose={() => setEntering(false)} />}
    </Flex>
  );
}

function Totals({ report: { sum, currency } }: { report: Report }): ReactNode {
  const t = useMessages(MESSAGES);
  const items = FIGURES.map((figure) => ({
    key: figure,
    label: t(labelOf(figure)),
    children: (
      <Flex gap="small" wrap>
        <strong>{sum[figure].known}</strong>
        {sum[figure].missing > 0 && (
          <StatusTag tone="warning">{t("sumMissing", { count: sum[figure].missing })}</StatusTag>
        )}
      </Flex>
    ),
  }));
  return (
    <Card size="small" title={<h2>{t("sum", { currency })}</h2>}>
      <Descriptions
        size="small"
        layout="vertical"
        colon={false}
        column={{ xs: 2, sm: 2, md: 4, lg: 4, xl: 4, xxl: 8 }}
        items={items}
      />
    </Card>
  );
}

/** Loads all rows. The node fills in missing days, in its own time zone. */
async function loadReport(period: Period): Promise<Report> {
  const pages: Report[] = [];
  const rows = await loadAllPages(async (paging) => {
    const page = await body(api.GET("/v1/stock/value", { params: { query: { ...period, ...paging } } }));
    pages.push(page);
    return page;
  });
  return { ...(pages[0] as Report), rows };
}
