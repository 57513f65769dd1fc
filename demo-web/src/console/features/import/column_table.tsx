import { Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { DataTable } from "../../components/data_table.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import type { RowProblem } from "./requests.js";

type Column = Schema<"ColumnReading">;

interface ColumnTableProps {
  columns: Column[];
  /** The fields that a column can have. */
  options: { value: string; label: string }[];
  /** The user's choices, each as `FIELD=NUMBER`. */
  choices: string[];
  isDisabled?: boolean;
  onChange: (choices: string[]) => void;
}

/** Shows how each column of a list or a temperature log is read, and lets the user change that. */
export function ColumnTable({ columns, options, choices, isDisabled = false, onChange }: ColumnTableProps): ReactNode {
  const t = useMessages(MESSAGES);
  const choose = (number: number, field: string): void =>
    onChange([...choices.filter((choice) => !choice.endsWith(`=${number}`)), `${field}=${number}`]);
  const select = ({ number, name, field, question }: Column): ReactNode => (
    <>
      <Select
        aria-label={t("readColumnAs", { name: printable(name) })}
        style={{ width: 240 }}
        disabled={isDisabled}
        virtual={false}
        options={options}
        value={field ?? null}
        placeholder={t("chooseField")}
        status={field ? "" : "warning"}
        onChange={(chosen: string) => choose(number, chosen)}
      />
      {Boolean(question) && <div className="secondary">{printable((question as RowProblem).title)}</div>}
    </>
  );
  return (
    columns.length > 0 && (
      <DataTable
        rows={columns}
        rowKey={({ number }) => number}
        empty=""
        hasCard={false}
        hasFilter={false}
        pageSize={columns.length}
        columns={[
          { title: t("column"), render: ({ name }) => printable(name) },
          { title: t("examples"), render: ({ examples }) => printable(examples.join(" · ")) },
          { title: t("readAs"), width: 280, render: select },
        ]}
      />
    )
  );
}
