// Imports a temperature logger's file.

import { useMutation } from "@tanstack/react-query";
import { Alert, Col, Flex, Form, Input, Row, Select, Tag } from "antd";
import { type ChangeEvent, type ReactNode, useState } from "react";
import { printable } from "../../../shared/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { toBase64 } from "../../api/files.js";
import { useMedicineNames } from "../../api/queries.js";
import { Code } from "../../components/display.js";
import { ErrorAlert, InputError } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import { playSound } from "../../scanner/sounds.js";
import { BatchSelect, type Monitored } from "./batch_select.js";
import { MESSAGES } from "./messages.js";
import { formatRange } from "./series.js";

type Values = { file: File } & Partial<Record<"zone" | "dates" | "unit" | "column" | "since" | "until", string>>;

interface ImportDialogProps {
  /** The first item. */
  item: Monitored;
  onResult: (result: Schema<"ReadingsImportResult">) => void;
  onClose: () => void;
}

/** Asks for the file, further items, and the options for a file that can be read in two ways. */
export function ImportDialog({ item, onResult, onClose }: ImportDialogProps): ReactNode {
  const t = useMessages(MESSAGES);
  const [items, setItems] = useState([item]);
  const include = (added: Monitored): void =>
    setItems((known) => (known.some(({ code }) => code === added.code) ? known : [...known, added]));
  const add = useMutation({
    mutationFn: async (scan: string) => {
      const code = await normaliseCode(scan);
      const [reading, another] = (await parseCode(code)).readings;
      const name = reading?.sscc ?? reading?.serial ?? reading?.lot;
      if (!name || another) throw new InputError(t("notAnItem"));
      include({ code, name });
    },
    meta: { skipReload: true },
    onSettled: (_, error) => playSound(error ? "refusal" : "success"),
  });
  const submit = async ({ file, ...options }: Values): Promise<void> => {
    if (file.size > MAX_FILE_BYTES) throw new InputError(t("tooLarge"));
    const stated = Object.fromEntries(Object.entries(options).filter(([, value]) => value));
    onResult(
      await body(
        api.POST("/v1/readings/import", {
          body: { ...stated, file: await toBase64(file), items: items.map(({ code }) => code) },
        }),
      ),
    );
  };
  return (
    <FormDialog
      title={t("import")}
      submitLabel={t("submit")}
      width={640}
      initialValues={{ zone: Intl.DateTimeFormat().resolvedOptions().timeZone }}
      onSubmit={submit}
      onScan={add.mutate}
      onClose={onClose}
    >
      <Form.Item label={t("items")} extra={t("itemsHint")}>
        <Flex gap="small" wrap>
          {items.map(({ code, name }) => (
            <Tag
              key={code}
              closable={items.length > 1}
              onClose={() => setItems(items.filter((other) => other.code !== code))}
            >
              <Code>{name}</Code>
            </Tag>
          ))}
          <BatchSelect onSelect={include} />
        </Flex>
        <ErrorAlert error={add.error} />
      </Form.Item>
      <Form.Item
        name="file"
        label={t("file")}
        rules={[{ required: true, message: t("chooseFile") }]}
        getValueProps={() => ({})}
        getValueFromEvent={({ target }: ChangeEvent<HTMLInputElement>) => target.files?.[0]}
      >
        <input type="file" />
      </Form.Item>
      <Options />
      <Alert className="spaced" type="warning" showIcon title={t("permanent")} />
    </FormDialog>
  );
}

function Options(): ReactNode {
  const t = useMessages(MESSAGES);
  const fields: [keyof Values, string, ReactNode][] = [
    ["zone", t("zone"), <Input key="zone" placeholder="Asia/Shanghai, +08:00" />],
    [
      "dates",
      t("dates"),
      <Select
        key="dates"
        allowClear
        placeholder={t("detect")}
        options={(["ymd", "dmy", "mdy"] as const).map((value) => ({ value, label: t(value) }))}
      />,
    ],
    [
      "unit",
      t("unit"),
      <Select
        key="unit"
        allowClear
        placeholder={t("detect")}
        options={["C", "F"].map((value) => ({ value, label: `°${value}` }))}
      />,
    ],
    ["column", t("column"), <Input key="column" placeholder={t("detect")} />],
    ["since", t("start"), <Input key="since" placeholder="YYYY-MM-DD HH:mm" />],
    ["until", t("end"), <Input key="until" placeholder="YYYY-MM-DD HH:mm" />],
  ];
  return (
    <Row gutter={16}>
      {fields.map(([name, label, control]) => (
        <Col key={name} xs={24} sm={12}>
          <Form.Item name={name} label={label}>
            {control}
          </Form.Item>
        </Col>
      ))}
    </Row>
  );
}

/** The result of an import. It is green only if the record is complete and nothing went into quarantine. */
export function ImportResult({ result }: { result: Schema<"ReadingsImportResult"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const { recorded, range, quarantined, gaps, gap_minutes: minutes, skipped, skipped_rows: rows } = result;
  const nameOf = useMedicineNames(result.held_batches.map(({ product }) => product));
  const lines = [
    t("importedRange", {
      start: formatTime(range.start_ms),
      end: formatTime(range.end_ms),
      range: formatRange(t, range),
    }),
    quarantined.length > 0 && t("importedQuarantined", { count: quarantined.length }),
    ...new Set(
      result.held_batches.map(({ product, lot }) => t("importedHeld", { name: nameOf(product), lot: printable(lot) })),
    ),
    gaps > 0 && t("importedGaps", { count: gaps, minutes }),
    skipped > 0 &&
      t("importedSkipped", { count: skipped, rows: `${rows.join(", ")}${skipped > rows.length ? " …" : ""}` }),
  ].filter((line) => line !== false);
  return (
    <Alert
      type={lines.length > 1 ? "warning" : "success"}
      showIcon
      title={t("imported", { count: recorded })}
      description={lines.map((line) => (
        <div key={line}>{line}</div>
      ))}
    />
  );
}

const MAX_FILE_BYTES = 8 * 1024 * 1024;
