import { useMutation } from "@tanstack/react-query";
import { Alert, App, Button, Card, Checkbox, Flex, Form, Input, InputNumber } from "antd";
import type { ReactNode } from "react";
import { api, type Schema } from "../../api/client.js";
import { useSettings } from "../../api/queries.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The organisation's choices about prescriptions, controlled medicines and money. */
export function PharmacySettings(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const { message } = App.useApp();
  const save = useMutation({
    mutationFn: (body: Schema<"SettingsChange">) => api.POST("/v1/settings", { body }),
    onSuccess: () => void message.success(t("settingsSaved")),
  });
  return (
    <Loaded query={useSettings()}>
      {(settings) => (
        <Card size="small">
          <Form<Schema<"SettingsChange">>
            key={JSON.stringify(settings)}
            name="pharmacy"
            layout="vertical"
            initialValues={{
              ...settings,
              prescription_days: settings.is_validity_chosen ? settings.prescription_days : null,
            }}
            onFinish={(values) => save.mutate(values)}
          >
            <Form.Item name="checks_prescriptions" valuePropName="checked" extra={t("checkHint")}>
              <Checkbox>{t("checkPrescriptions")}</Checkbox>
            </Form.Item>
            <ValidityQuestion />
            <Form.Item
              name="prescription_days"
              label={t("prescriptionDays")}
              extra={t("daysHint")}
              rules={[{ required: settings.is_validity_chosen ?? false, type: "integer", min: 1, max: 3650 }]}
            >
              <InputNumber />
            </Form.Item>
            <Form.Item name="requires_countersigner" valuePropName="checked" extra={t("countersignerHint")}>
              <Checkbox>{t("requireCountersigner")}</Checkbox>
            </Form.Item>
            <Form.Item name="currency" label={t("currency")} extra={t("currencyHint")} rules={[{ required: true }]}>
              <Input htmlSize={4} style={{ width: "auto" }} maxLength={3} autoComplete="off" />
            </Form.Item>
            <Flex vertical gap="small" align="start">
              <ErrorAlert error={save.error} />
              <Button type="primary" htmlType="submit" loading={save.isPending}>
                {common("save")}
              </Button>
            </Flex>
          </Form>
        </Card>
      )}
    </Loaded>
  );
}

/** Asks for the validity while the check is on without one. */
function ValidityQuestion(): ReactNode {
  const t = useMessages(MESSAGES);
  const form = Form.useFormInstance();
  const isOpen = Form.useWatch(
    (values: Schema<"SettingsChange">) => values.checks_prescriptions && !values.prescription_days,
  );
  const action = <Button onClick={() => form.setFieldsValue({ prescription_days: 3 })}>{t("threeDays")}</Button>;
  return isOpen && <Alert className="spaced" type="warning" showIcon title={t("askDays")} action={action} />;
}
