// The preview of a logger's file: its questions, its columns, its curve, and what it would put on hold.

import { Alert, Collapse, Flex, Form, Radio, Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { useMessages } from "../../i18n/messages.js";
import { ColumnTable } from "../import/column_table.js";
import type { RowProblem } from "../import/requests.js";
import { Curve } from "./curve.js";
import { Findings } from "./findings.js";
import { ADVICE, FIELDS, MESSAGES } from "./messages.js";

/** The user's answers for one file. */
export type Answers = Pick<Schema<"ReadingsImport">, "columns" | "device" | "hold_unknown">;

interface PreviewProps {
  preview: Schema<"LogPreview">;
  answers: Answers;
  onChange: (answers: Answers) => void;
}

/** Shows how the file is read, and takes the answers to its questions. */
export function Preview({ preview, answers, onChange }: PreviewProps): ReactNode {
  const t = useMessages(MESSAGES);
  const fieldName = useMessages(FIELDS);
  const { columns, devices, curve, result } = preview;
  const question = preview.question as RowProblem | null;
  const table = (
    <ColumnTable
      columns={columns}
      options={(Object.keys(FIELDS) as (keyof typeof FIELDS)[]).map((value) => ({ value, label: fieldName(value) }))}
      choices={answers.columns ?? []}
      onChange={(choices) => onChange({ ...answers, columns: choices })}
    />
  );
  return (
    <Flex vertical gap="small" className="spaced">
      {question && <Question question={question} />}
      {devices.length > 0 && (
        <Select
          aria-label={t("device")}
          placeholder={t("device")}
          value={answers.device ?? null}
          options={devices.map((value) => ({ value, label: printable(value) }))}
          onChange={(device: string) => onChange({ ...answers, device })}
        />
      )}
      {!result || answers.columns
        ? table
        : columns.length > 0 && <Collapse size="small" items={[{ label: t("columns"), children: table }]} />}
      {result && (
        <Curve series={{ readings: curve, limits: result.stock.find(({ limits }) => limits)?.limits ?? null }} />
      )}
      {result && <Findings result={result} isPreview />}
      {hasUnknown(preview) && (
        <Form.Item label={t("unknownQuestion")} required>
          <Radio.Group
            value={answers.hold_unknown}
            options={[
              { value: true, label: t("holdUnknown") },
              { value: false, label: t("alertUnknown") },
            ]}
            onChange={({ target }) => onChange({ ...answers, hold_unknown: target.value === true })}
          />
        </Form.Item>
      )}
    </Flex>
  );
}

/** Returns true if the temperature of some stock is partly unknown. */
export const hasUnknown = ({ result }: Schema<"LogPreview">): boolean =>
  result?.stock.some(({ finding }) => finding === "unknown") ?? false;

/** Shows why a file cannot be imported yet. The node's own advice names the options of its command. */
export function Question({
  question: { type = "", title = "", detail = "", next = "" },
}: {
  question: Partial<RowProblem>;
}): ReactNode {
  const advice = useMessages(ADVICE);
  const kind = type.replace("list.logger-", "");
  const step = Object.hasOwn(ADVICE, kind) ? advice(kind as keyof typeof ADVICE) : next;
  return <Alert type="warning" showIcon title={printable(title)} description={printable(`${detail} ${step}`)} />;
}
