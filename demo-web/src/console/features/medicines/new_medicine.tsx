import { Alert, Checkbox, Col, Form, Input, InputNumber, Row } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useMessages } from "../../i18n/messages.js";
import { parseCode } from "../../scanner/codes.js";
import { fromLimits, LimitFields, type LimitValues, toLimits } from "./limit_fields.js";
import { MESSAGES } from "./messages.js";

interface Values
  extends LimitValues, Pick<Schema<"NewMedicine">, "product" | "name_zh" | "name_en" | "holder" | "form" | "strength"> {
  approval_number?: string;
  atc?: string;
  packSize: number;
  hasRandomSerials: boolean;
}

const TEXT_FIELDS = [
  ["name_zh", "nameZh"],
  ["name_en", "nameEn"],
  ["form", "form"],
  ["strength", "strength"],
  ["holder", "holder"],
] as const;

/** Registers a medicine that the user's organisation makes. */
export function NewMedicineDialog({
  onRegistered,
  onClose,
}: {
  onRegistered: (product: string) => void;
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, memberName] = [useUser(), useMemberNames()];
  const [form] = Form.useForm<Values>();
  const takeScan = async (scan: string): Promise<void> => {
    const product = (await parseCode(scan)).readings[0]?.products[0];
    form.setFields([
      product
        ? { name: "product", value: product.replace(/^1:/, ""), errors: [] }
        : { name: "product", errors: [t("noProduct")] },
    ]);
  };
  const initialValues = {
    holder: memberName(user.member),
    hasRandomSerials: true,
    ...fromLimits(null),
  };
  return (
    <FormDialog<Values>
      form={form}
      title={t("register")}
      width={680}
      initialValues={initialValues}
      success={t("registered")}
      onSubmit={async (values) => onRegistered(await register(values))}
      onScan={(scan) => void takeScan(scan)}
      onClose={onClose}
    >
      {user.member_roles.includes("hospital") && (
        <Alert className="spaced" type="info" showIcon title={t("registerHint")} />
      )}
      <Form.Item
        name="product"
        label={t("productCode")}
        extra={t("productCodeHint")}
        rules={[{ required: true, whitespace: true }]}
      >
        <Input />
      </Form.Item>
      <Row gutter={16}>
        {TEXT_FIELDS.map(([name, label]) => (
          <Col key={name} xs={24} sm={12}>
            <Form.Item name={name} label={t(label)} rules={[{ required: true, whitespace: true }]}>
              <Input />
            </Form.Item>
          </Col>
        ))}
        <Col xs={24} sm={12}>
          <Form.Item name="packSize" label={t("packSize")} rules={[{ required: true, type: "integer", min: 1 }]}>
            <InputNumber />
          </Form.Item>
        </Col>
        <Col xs={24} sm={12}>
          <Form.Item name="approval_number" label={t("approvalNumber")}>
            <Input />
          </Form.Item>
        </Col>
        <Col xs={24} sm={12}>
          <Form.Item name="atc" label={t("atc")} extra={t("atcHint")}>
            <Input />
          </Form.Item>
        </Col>
      </Row>
      <Form.Item name="hasRandomSerials" valuePropName="checked">
        <Checkbox>{t("randomSerials")}</Checkbox>
      </Form.Item>
      <LimitFields />
    </FormDialog>
  );
}

/** Registers the medicine and returns its product code with the scheme. */
async function register({
  product: typed,
  packSize,
  hasRandomSerials,
  hasLimits,
  limits,
  ...texts
}: Values): Promise<string> {
  const code = typed.normalize("NFKC").replace(/\s/g, "");
  const product = /^(\d{8}|\d{12,14})$/.test(code) ? `1:${code.padStart(14, "0")}` : code;
  const storage = toLimits({ hasLimits, limits });
  await body(
    api.POST("/v1/medicines", {
      body: { ...texts, product, pack_size: String(packSize), random_serials: hasRandomSerials, limits: storage },
    }),
  );
  return product;
}
