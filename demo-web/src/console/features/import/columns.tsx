import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { Alert, Button, Flex, Form, Input, InputNumber, Select } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useMessages } from "../../i18n/messages.js";
import { ColumnTable } from "./column_table.js";
import { FIELDS, MESSAGES } from "./messages.js";
import type { Choices } from "./requests.js";

type Field = keyof typeof FIELDS;

interface ChoicesProps {
  choices: Choices;
  /** The columns of the last preview, if the file could be opened. */
  layout: Schema<"ListLayout"> | undefined;
  isDisabled: boolean;
  onChange: (choices: Choices) => void;
}

const MAPPINGS_KEY = ["import-mappings"];

/** Shows how each column is read, and lets the user change that and save it for a supplier. */
export function ColumnChoices(props: ChoicesProps): ReactNode {
  const { choices, layout, isDisabled, onChange } = props;
  const [t, fieldName] = [useMessages(MESSAGES), useMessages(FIELDS)];
  const options = (Object.keys(FIELDS) as Field[]).map((value) => ({ value, label: fieldName(value) }));
  return (
    <Flex vertical gap="small">
      <Flex gap="middle" align="center" wrap>
        <SavedMappings {...props} />
        <label>
          {t("headingRow")}{" "}
          <InputNumber
            min={0}
            precision={0}
            disabled={isDisabled}
            value={choices.headingRow ?? layout?.heading_row ?? null}
            onChange={(row) => onChange({ ...choices, headingRow: row ?? undefined })}
          />
        </label>
      </Flex>
      {layout && (
        <ColumnTable
          columns={layout.columns}
          options={options}
          choices={choices.columns}
          isDisabled={isDisabled}
          onChange={(columns) => onChange({ ...choices, columns })}
        />
      )}
    </Flex>
  );
}

function SavedMappings({ choices, layout, isDisabled, onChange }: ChoicesProps): ReactNode {
  const [t, client] = [useMessages(MESSAGES), useQueryClient()];
  const saved = useQuery({ queryKey: MAPPINGS_KEY, queryFn: () => body(api.GET("/v1/import/mappings")) });
  const [isSaving, setSaving] = useState(false);
  const [savedFor, setSavedFor] = useState<string>();
  const save = async ({ supplier }: { supplier: string }): Promise<void> => {
    await api.POST("/v1/import/mappings", { body: { supplier, mapping: layout?.mapping ?? { columns: [] } } });
    await client.invalidateQueries({ queryKey: MAPPINGS_KEY });
    setSavedFor(supplier);
  };
  const remove = useMutation({
    mutationFn: (supplier: string) => api.POST("/v1/import/mappings/remove", { body: { supplier } }),
    onSuccess: async () => {
      onChange({ ...choices, supplier: undefined });
      setSavedFor(undefined);
      await client.invalidateQueries({ queryKey: MAPPINGS_KEY });
    },
  });
  const { supplier } = choices;
  const options = (saved.data?.mappings ?? []).map((mapping) => ({
    value: mapping.supplier,
    label: printable(mapping.supplier),
  }));
  return (
    <>
      {options.length > 0 && (
        <Select
          aria-label={t("savedColumns")}
          placeholder={t("savedColumns")}
          style={{ width: 260 }}
          allowClear
          showSearch
          disabled={isDisabled}
          options={options}
          value={supplier ?? null}
          onChange={(chosen: string | undefined) => onChange({ columns: [], supplier: chosen })}
        />
      )}
      <Button disabled={isDisabled || !layout} onClick={() => setSaving(true)}>
        {t("saveColumns")}
      </Button>
      {supplier !== undefined && (
        <Button disabled={isDisabled} loading={remove.isPending} onClick={() => remove.mutate(supplier)}>
          {t("removeColumns")}
        </Button>
      )}
      {savedFor !== undefined && <Alert type="success" showIcon title={t("savedFor", { name: printable(savedFor) })} />}
      <ErrorAlert error={saved.error ?? remove.error} />
      {isSaving && (
        <FormDialog
          title={t("saveColumns")}
          submitLabel={t("save")}
          initialValues={{ supplier: supplier ?? "" }}
          onSubmit={save}
          onClose={() => setSaving(false)}
        >
          <Form.Item
            name="supplier"
            label={t("supplier")}
            extra={t("supplierHint")}
            rules={[{ required: true, whitespace: true }]}
          >
            <Input autoFocus maxLength={100} />
          </Form.Item>
        </FormDialog>
      )}
    </>
  );
}
