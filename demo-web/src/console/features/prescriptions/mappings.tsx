// The mapping from the codes in prescriptions to the medicines that fill them.

import { Button, Form, Input, InputNumber } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { MedicinesSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { useMappings } from "./api.js";
import { useDifferenceConfirmation } from "./difference.js";
import { MESSAGES } from "./messages.js";

type Code = Pick<Schema<"CodeMapping">, "system" | "code">;

interface Values {
  system: string;
  code: string;
  unit: string;
  products: string[];
  perPack: Record<string, number | null>;
}

/** All mappings. */
export function Mappings(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const query = useMappings();
  const nameOf = useMedicineNames(query.data?.flatMap(({ products }) => products.map(({ product }) => product)) ?? []);
  const [edited, setEdited] = useState<{ code?: Code }>();
  const medicines = ({ products, unit }: Schema<"CodeMapping">): string =>
    products.map(({ product, per_pack: size }) => nameOf(product) + (unit ? ` (${size} ${unit})` : "")).join(" / ");
  return (
    <>
      <Loaded query={query}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ system, code }) => `${system}\n${code}`}
            empty={t("noCodes")}
            toolbar={<Button onClick={() => setEdited({})}>{t("map")}</Button>}
            columns={[
              { title: t("code"), value: ({ code }) => code },
              { title: t("system"), value: ({ system }) => system },
              { title: t("medicines"), value: medicines },
              {
                title: common("actions"),
                render: (code) => (
                  <Button type="link" size="small" onClick={() => setEdited({ code })}>
                    {t("change")}
                  </Button>
                ),
              },
            ]}
          />
        )}
      </Loaded>
      {edited && <MappingDialog code={edited.code} onClose={() => setEdited(undefined)} />}
    </>
  );
}

interface MappingDialogProps {
  /** Absent for a code that the user types. */
  code: Code | undefined;
  /** The medicine's name on a prescription with this code. */
  name?: string | null | undefined;
  onClose: () => void;
}

/** Adds, changes or removes the mapping of one code. */
export function MappingDialog(props: MappingDialogProps): ReactNode {
  const { code } = props;
  return (
    <Loaded query={useMappings()}>
      {(all) => (
        <MappingForm {...props} old={all.find((other) => other.code === code?.code && other.system === code.system)} />
      )}
    </Loaded>
  );
}

function MappingForm({
  code,
  name,
  old,
  onClose,
}: MappingDialogProps & { old: Schema<"CodeMapping"> | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  const [form] = Form.useForm<Values>();
  const chosen = Form.useWatch("products", form) ?? [];
  const ownUnit = Form.useWatch("unit", form)?.trim();
  const nameOf = useMedicineNames(chosen);
  const confirmation = useDifferenceConfirmation(chosen.join());
  const initialValues = {
    system: code?.system ?? "",
    code: code?.code ?? "",
    unit: old?.unit ?? "",
    products: old?.products.map(({ product }) => product) ?? [],
    perPack: Object.fromEntries(old?.products.map(({ product, per_pack: size }) => [product, size ?? null]) ?? []),
  };
  const submit = ({ unit, products, perPack, ...values }: Values): Promise<unknown> => {
    const mapped = products.map((product) => ({ product, per_pack: unit.trim() ? (perPack[product] ?? null) : null }));
    const body = { ...values, unit: unit.trim() || null, products: mapped };
    return confirmation.send((confirm) =>
      api.POST("/v1/prescription-codes", { params: { query: { confirm, ...(name && { name }) } }, body }),
    );
  };
  return (
    <FormDialog
      title={t("map")}
      success={t("mapped")}
      form={form}
      initialValues={initialValues}
      onSubmit={submit}
      onClose={onClose}
    >
      {name && (
        <p>
          <strong>{t("onPrescription", { name: printable(name) })}</strong>
        </p>
      )}
      <Form.Item name="code" label={t("code")} rules={[{ required: true, whitespace: true }]}>
        <Input readOnly={code !== undefined} autoComplete="off" />
      </Form.Item>
      <Form.Item name="system" label={t("system")}>
        <Input readOnly={code !== undefined} autoComplete="off" />
      </Form.Item>
      <Form.Item name="products" label={t("medicines")} extra={t("mapHint")} rules={[{ required: old === undefined }]}>
        <MedicinesSelect />
      </Form.Item>
      <Form.Item name="unit" label={t("ownUnit")} extra={t("ownUnitHint")}>
        <Input autoComplete="off" />
      </Form.Item>
      {ownUnit &&
        chosen.map((product) => (
          <Form.Item
            key={product}
            name={["perPack", product]}
            label={t("perPack", { name: nameOf(product) })}
            rules={[{ required: true }]}
          >
            <InputNumber suffix={printable(ownUnit)} controls={false} />
          </Form.Item>
        ))}
      {confirmation.field}
    </FormDialog>
  );
}
