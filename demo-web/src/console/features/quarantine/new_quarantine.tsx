import { useMutation } from "@tanstack/react-query";
import { Alert, Button, Card, Flex, Form, Input, Radio, Select } from "antd";
import { type ReactNode, useState } from "react";
import { useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { chosenScope, initialScope, ScopeFields, type ScopeValues } from "../recalls/scope_fields.js";
import { MESSAGES as STOCK } from "../stock/messages.js";
import { useGoods } from "../stock/movements/goods.js";
import { MovementPage } from "../stock/movements/movement_page.js";
import { holdPacks, holdQuantities, type HoldValues } from "./api.js";
import { MESSAGES, REASONS } from "./messages.js";

/** The reasons that staff choose from. The node sets the others. */
const CHOICES = [
  "quality",
  "suspected-falsification",
  "damaged",
  "documents",
  "recall-expected",
  "temperature",
  "inspection",
] as const;

/** Puts packs, cases, a quantity, a batch or a medicine on hold. */
export function NewQuarantine(): ReactNode {
  const t = useMessages(MESSAGES);
  const stock = useMessages(STOCK);
  const [params] = useSearchParams();
  const [isWhole, setWhole] = useState(params.has("product"));
  const goods = useGoods("hold", { heldUnits: "included", isPaused: isWhole });
  const parent = useUser().may("get /v1/stock/quarantine") && {
    parent: { path: "/quarantine", label: t("quarantine") },
  };
  const extent = (
    <Radio.Group
      aria-label={t("extent")}
      optionType="button"
      value={isWhole}
      onChange={() => setWhole(!isWhole)}
      options={[
        { value: false, label: t("somePacks") },
        { value: true, label: t("wholeStock") },
      ]}
    />
  );
  return isWhole ? (
    <Page title={stock("hold")} {...parent}>
      {extent}
      <WholeHold />
    </Page>
  ) : (
    <MovementPage<HoldValues>
      kind="hold"
      {...parent}
      goods={goods}
      fields={({ hasCounted }) => <HoldFields hasNote={hasCounted} />}
      sendCounted={holdQuantities}
      sendPacks={holdPacks}
    >
      {extent}
    </MovementPage>
  );
}

function WholeHold(): ReactNode {
  const t = useMessages(MESSAGES);
  const [params] = useSearchParams();
  const [form] = Form.useForm<ScopeValues & HoldValues>();
  const hold = useMutation({
    mutationFn: async (values: ScopeValues & HoldValues) => {
      const scope = chosenScope(values);
      await api.POST("/v1/stock/holds", {
        body: { lines: scope ? [scope] : [], reason: values.reason, note: values.note ?? null },
      });
      return scope;
    },
    onSuccess: () => form.resetFields(["reason", "note"]),
  });
  const nameOf = useMedicineNames(hold.data ? [hold.data.product] : []);
  return (
    <Card style={{ maxWidth: 720 }}>
      <Form
        form={form}
        name="hold"
        layout="vertical"
        initialValues={initialScope(params)}
        onFinish={(values) => hold.mutate(values)}
      >
        <ScopeFields />
        <HoldFields hasNote />
        <Flex vertical gap="small" align="start">
          <span className="secondary">{t("wholeEffect")}</span>
          <Button type="primary" htmlType="submit" loading={hold.isPending}>
            {t("submit")}
          </Button>
          <ErrorAlert error={hold.error} />
          {hold.data && (
            <Alert
              type="success"
              showIcon
              title={t("held", { name: nameOf(hold.data.product), lot: printable(hold.data.lot ?? t("allBatches")) })}
            />
          )}
        </Flex>
      </Form>
    </Card>
  );
}

function HoldFields({ hasNote }: { hasNote: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const reasonOf = useMessages(REASONS);
  return (
    <>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true }]}>
        <Select options={CHOICES.map((value) => ({ value, label: reasonOf(value) }))} />
      </Form.Item>
      {hasNote && (
        <Form.Item name="note" label={common("note")} extra={t("releaseReasonHint")}>
          <Input maxLength={200} />
        </Form.Item>
      )}
    </>
  );
}
