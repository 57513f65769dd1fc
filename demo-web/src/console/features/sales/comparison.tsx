import { useMutation } from "@tanstack/react-query";
import { Alert, Button, Flex, Progress } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { uploadWithProgress } from "../../api/files.js";
import { useMedicineNames } from "../../api/queries.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { FileField } from "../../components/file_field.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { ColumnTable } from "../import/column_table.js";
import { PeriodPicker, usePeriod } from "../stock/period.js";
import { useTraceColumns } from "./dispensings.js";
import { FINDINGS, MESSAGES, UPLOAD_FIELDS } from "./messages.js";

type Result = Schema<"TraceCodeComparison">;

/** Compares a period's dispensings with the list of codes that the hospital's system has uploaded. */
export function Comparison(): ReactNode {
  const t = useMessages(MESSAGES);
  const period = usePeriod();
  const [file, setFile] = useState<File>();
  const [percent, setPercent] = useState(0);
  const compare = useMutation({
    mutationFn: ({ list, choices }: { list: File; choices: string[] }) =>
      uploadWithProgress<Result>(
        `/v1/sales/compare?${new URLSearchParams({ ...period, columns: choices.join("\n"), progress: "true" }).toString()}`,
        list,
        setPercent,
      ),
    onSettled: () => setPercent(0),
    meta: { skipReload: true },
  });
  return (
    <Flex vertical gap="small">
      <span className="secondary">{t("comparisonHint")}</span>
      <Flex gap="small" align="center" wrap>
        <PeriodPicker period={period} />
        <label>
          {t("list")}{" "}
          <FileField accept=".xlsx,.xls,.csv,.txt" onChange={(chosen) => (setFile(chosen), compare.reset())} />
        </label>
        <Button
          type="primary"
          disabled={!file}
          loading={compare.isPending}
          onClick={() =>
            file && compare.mutate({ list: file, choices: compare.isSuccess ? compare.variables.choices : [] })
          }
        >
          {t("compare")}
        </Button>
      </Flex>
      {compare.isPending && <Progress percent={percent} aria-label={t("comparison")} />}
      <ErrorAlert error={compare.error} />
      {compare.isSuccess && (
        <>
          <Findings result={compare.data} />
          <Columns
            result={compare.data}
            onChoice={(choice) =>
              compare.mutate({ ...compare.variables, choices: [...compare.variables.choices, choice] })
            }
          />
        </>
      )}
    </Flex>
  );
}

/** Shows how the columns were read. A choice names its heading, because the sheets may differ in their order. */
function Columns({ result: { columns }, onChoice }: { result: Result; onChoice: (choice: string) => void }): ReactNode {
  const fields = useMessages(UPLOAD_FIELDS);
  const options = (Object.keys(UPLOAD_FIELDS) as (keyof typeof UPLOAD_FIELDS)[]).map((value) => ({
    value,
    label: fields(value),
  }));
  const choose = ([choice = ""]: string[]): void =>
    onChoice(choice.replace(/\d+$/, (number) => columns[Number(number) - 1]?.name ?? number));
  return <ColumnTable columns={columns} options={options} choices={[]} onChange={choose} />;
}

function Findings({ result }: { result: Result }): ReactNode {
  const [t, common, kinds] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(FINDINGS)];
  const { from, to, listed, matched, without_code: other, findings } = result;
  const nameOf = useMedicineNames(findings.flatMap(({ product }) => product ?? []));
  const { code, remarks } = useTraceColumns();
  const count = Object.values(result.counts).reduce((sum, one) => sum + one, 0);
  const rows = findings.map((finding, key) => ({ ...finding, key }));
  const columns: Column<(typeof rows)[number]>[] = [
    { title: t("finding"), value: ({ kind }) => kinds(kind) },
    code,
    { title: common("medicine"), value: ({ product }) => product && nameOf(product) },
    {
      title: t("rows"),
      value: ({ rows: numbers, sheets }) =>
        numbers.map((row, at) => (sheets ? `${sheets[at]}!${row}` : row)).join(", "),
    },
    { title: t("dispensedAt"), value: ({ time_ms: time }) => (time ? formatTime(time) : "") },
    remarks,
  ];
  const [type, title] =
    count > 0
      ? (["warning", "differs"] as const)
      : matched > 0
        ? (["success", "agrees"] as const)
        : (["info", "nothingCompared"] as const);
  const toolbar = count > rows.length && t("firstShown", { count: rows.length });
  return (
    <>
      <Alert
        type={type}
        showIcon
        title={t(title, { count })}
        description={t("summary", { from, to, listed, matched, other })}
      />
      {result.unread_sheets && (
        <Alert type="info" showIcon title={t("unreadSheets", { names: printable(result.unread_sheets.join(", ")) })} />
      )}
      {count > 0 && (
        <DataTable
          rows={rows}
          rowKey={({ key }) => key}
          empty=""
          toolbar={toolbar}
          columns={columns}
          tableProps={{ size: "small" }}
        />
      )}
    </>
  );
}
