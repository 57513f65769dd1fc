// The dialogs that change a medicine: its details, its owner and its linked codes.

import { Alert, Col, Form, Input, Row } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { localName, medicineName, productCode } from "../../api/queries.js";
import { Code } from "../../components/display.js";
import { InputError } from "../../components/error_alert.js";
import { MemberSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import { playSound } from "../../scanner/sounds.js";
import { fromLimits, LimitFields, type LimitValues, toLimits } from "../medicines/limit_fields.js";
import { ProductSelect } from "../orders/product_select.js";
import { useDifferenceConfirmation } from "../prescriptions/difference.js";
import { Subject, useAnnounceChange } from "./action_dialog.js";
import { INFO_FIELDS } from "./history.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";

/** The properties of a dialog that acts on a medicine. */
export interface MedicineDialogProps {
  medicine: Schema<"MedicineOverview">;
  onClose: () => void;
}

type Values = Omit<Schema<"MedicineInfo">, "limits"> & LimitValues;

/** Corrects a medicine's details, or takes the medicine over with them. */
export function DetailsDialog({
  medicine: { product, info },
  isTakeOver = false,
  onClose,
}: MedicineDialogProps & { isTakeOver?: boolean }): ReactNode {
  const [t, words] = [useMessages(FORM_MESSAGES), useMessages(MESSAGES)];
  const announce = useAnnounceChange();
  const submit = async ({ hasLimits, limits, ...texts }: Values): Promise<void> => {
    const request = { body: { ...texts, product, limits: toLimits({ hasLimits, limits }) } };
    announce(await body(api.POST(isTakeOver ? "/v1/medicines/take-over" : "/v1/medicines/change", request)));
  };
  return (
    <FormDialog<Values>
      title={t(isTakeOver ? "takeOver" : "change")}
      width={680}
      {...(isTakeOver && { submitLabel: t("takeOver") })}
      initialValues={{ ...info, limits: undefined, ...fromLimits(info?.limits) }}
      onSubmit={submit}
      onClose={onClose}
    >
      <Alert
        className="spaced"
        type={isTakeOver ? "warning" : "info"}
        showIcon
        title={t(isTakeOver ? "takeOverEffect" : "changeEffect")}
      />
      <Row gutter={16}>
        {INFO_FIELDS.map(([field, label]) => (
          <Col key={field} xs={24} sm={12}>
            <Form.Item
              name={field}
              label={words(label)}
              rules={[{ required: field.startsWith("name") && Boolean(info?.[field]) }]}
            >
              <Input />
            </Form.Item>
          </Col>
        ))}
      </Row>
      <LimitFields />
    </FormDialog>
  );
}

/** Gives up a medicine that the hospital registered as its own by mistake. */
export function GiveUpDialog({ medicine: { product }, onClose }: MedicineDialogProps): ReactNode {
  const t = useMessages(FORM_MESSAGES);
  const submit = (): Promise<unknown> => api.POST("/v1/medicines/give-up", { body: { product } });
  return (
    <FormDialog
      title={t("giveUp")}
      submitLabel={t("giveUp")}
      success={t("done")}
      isDangerous
      onSubmit={submit}
      onClose={onClose}
    >
      <p>{t("giveUpEffect")}</p>
    </FormDialog>
  );
}

/** Lets a regulator allow a manufacturer to take a recorded medicine over, or its owner to give it up. */
export function ConsentDialog({ medicine: { product, owner }, onClose }: MedicineDialogProps): ReactNode {
  const t = useMessages(FORM_MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const submit = ({ member }: { member: number }): Promise<unknown> =>
    api.POST("/v1/medicines/consent", { body: { product, member: owner?.member ?? member } });
  return (
    <FormDialog
      title={t("consent")}
      submitLabel={t("giveConsent")}
      success={t("done")}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>{owner ? t("consentGiveUp", { name: localName(owner, language) }) : t("consentTakeOver")}</p>
      {!owner && (
        <Form.Item name="member" label={common("manufacturer")} rules={[{ required: true }]}>
          <MemberSelect filter={({ roles }) => roles.includes("manufacturer")} />
        </Form.Item>
      )}
    </FormDialog>
  );
}

/** Links another code to the medicine, chosen by name or scanned from the box. */
export function LinkDialog({ medicine, onClose }: MedicineDialogProps): ReactNode {
  const t = useMessages(FORM_MESSAGES);
  const language = useLanguage();
  const [form] = Form.useForm<{ other: string }>();
  const other = Form.useWatch("other", form);
  const { product } = medicine;
  const confirmation = useDifferenceConfirmation(other ?? "");
  const takeScan = async (scan: string): Promise<void> => {
    const value = (await parseCode(await normaliseCode(scan))).readings[0]?.products[0];
    playSound(value ? "success" : "refusal");
    form.setFieldValue("other", value);
  };
  const submit = (values: { other: string }): Promise<unknown> => {
    if (values.other === product) throw new InputError(t("sameCode"));
    return confirmation.send((confirm) =>
      api.POST("/v1/medicines/link", { params: { query: { confirm } }, body: { product, ...values, is_same: true } }),
    );
  };
  return (
    <FormDialog
      form={form}
      title={t("link")}
      success={t("linked")}
      onScan={(scan) => void takeScan(scan)}
      onSubmit={submit}
      onClose={onClose}
    >
      <Subject name={medicineName(medicine, language)} id={productCode(product)} />
      <p>{t("linkEffect")}</p>
      <Form.Item
        name="other"
        label={t("otherCode")}
        extra={other ? <Code>{productCode(other)}</Code> : t("otherCodeHint")}
        rules={[{ required: true }]}
      >
        <ProductSelect />
      </Form.Item>
      {confirmation.field}
    </FormDialog>
  );
}

/** Separates a linked code from the medicine. */
export function UnlinkDialog({
  medicine: { product },
  other,
  onClose,
}: MedicineDialogProps & { other: string }): ReactNode {
  const t = useMessages(FORM_MESSAGES);
  const submit = (): Promise<unknown> => api.POST("/v1/medicines/link", { body: { product, other, is_same: false } });
  return (
    <FormDialog title={t("unlink")} submitLabel={t("unlink")} isDangerous onSubmit={submit} onClose={onClose}>
      <p>{t("unlinkEffect", { code: productCode(other) })}</p>
    </FormDialog>
  );
}
