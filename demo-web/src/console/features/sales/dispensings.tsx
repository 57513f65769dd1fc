import { useMutation, useQuery } from "@tanstack/react-query";
import { Button, Flex, Form } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { downloadFile } from "../../api/files.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { Code } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { MONEY } from "../../components/price_field.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber, formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { batchColumn, quantityColumn } from "../stock/columns.js";
import { PeriodPicker, usePeriod } from "../stock/period.js";
import { MESSAGES } from "./messages.js";

type Sale = Schema<"SaleLine"> & { key: number };

const BLOCK_SIZE = 1000;
const PRODUCT_ID = "sales-product";

/** A period's dispensings and returns with their trace codes, and their export. */
export function Dispensings(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const period = usePeriod();
  const [product, setProduct] = useState<string>();
  const [megabytes, setMegabytes] = useState(0);
  const save = useMutation({
    mutationFn: (format: string) =>
      downloadFile(
        `dispensings-${period.from}-${period.to}.${format}`,
        `/v1/sales/export?${new URLSearchParams({ ...period, format }).toString()}`,
        {},
        (bytes) => setMegabytes(Math.floor(bytes / 1e5) / 10),
      ),
    onSettled: () => setMegabytes(0),
    meta: { skipReload: true },
  });
  return (
    <Flex vertical gap="small">
      <Flex gap="small" align="center" wrap>
        <PeriodPicker period={period} />
        {Object.entries({ xlsx: "Excel", csv: "CSV" }).map(([ending, format]) => (
          <Button
            key={ending}
            loading={save.isPending && save.variables === ending}
            onClick={() => save.mutate(ending)}
          >
            {t("exportAs", { format })}
          </Button>
        ))}
        <span className="secondary">{megabytes > 0 ? t("exported", { megabytes }) : t("exportHint")}</span>
      </Flex>
      <ErrorAlert error={save.error} />
      <Form layout="inline">
        <Form.Item label={common("medicine")} htmlFor={PRODUCT_ID} wrapperCol={{ style: { width: 320 } }}>
          <MedicineSelect id={PRODUCT_ID} allowClear onChange={setProduct} {...(product && { value: product })} />
        </Form.Item>
      </Form>
      <SaleTable key={JSON.stringify([period, product])} selection={{ ...period, ...(product && { product }) }} />
    </Flex>
  );
}

/** The selected lines, in blocks from the newest on. */
function SaleTable({ selection }: { selection: { from: string; to: string; product?: string } }): ReactNode {
  const [t, common, money] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(MONEY)];
  const [offset, setOffset] = useState(0);
  const block = { ...selection, offset: String(offset), most: String(BLOCK_SIZE) };
  const query = useQuery({
    queryKey: ["sales", block, useLanguage()],
    queryFn: () => body(api.GET("/v1/sales", { params: { query: block } })),
  });
  const { code, remarks } = useTraceColumns();
  const blocks = (last: number, total: number): ReactNode => (
    <>
      {t("block", { first: formatNumber(offset + 1), last: formatNumber(last), total: formatNumber(total) })}
      <Button disabled={offset === 0} onClick={() => setOffset(offset - BLOCK_SIZE)}>
        {t("newer")}
      </Button>
      <Button disabled={last >= total} onClick={() => setOffset(offset + BLOCK_SIZE)}>
        {t("older")}
      </Button>
    </>
  );
  return (
    <Loaded query={query}>
      {({ lines, total, currency }) => (
        <DataTable<Sale>
          rows={lines.map((line, key) => ({ ...line, key }))}
          rowKey={({ key }) => key}
          empty={t("noDispensings")}
          toolbar={total > lines.length && blocks(offset + lines.length, total)}
          tableProps={{ size: "small" }}
          columns={[
            { title: common("time"), width: 150, value: (line) => formatTime(line.time_ms) },
            { title: t("kind"), value: ({ kind }) => t(kind) },
            { title: common("medicine"), value: ({ name }) => name },
            batchColumn(common),
            code,
            quantityColumn(common("quantity"), (line: Sale) => line.quantity),
            {
              title: `${money("amount")} (${currency})`,
              align: "right",
              render: ({ amount }) => amount ?? money("missing"),
            },
            remarks,
          ]}
        />
      )}
    </Loaded>
  );
}

/** Returns the columns for a pack's trace code, and for the reasons why it may be reported differently. */
export function useTraceColumns(): Record<
  "code" | "remarks",
  Column<Pick<Sale, "code" | "is_split" | "is_inpatient">>
> {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  return {
    code: { title: t("traceCode"), value: ({ code }) => code, render: ({ code }) => <Code>{code ?? ""}</Code> },
    remarks: {
      title: common("note"),
      value: (row) => [row.is_split && t("split"), row.is_inpatient && t("inpatient")].filter(Boolean).join(" · "),
    },
  };
}
