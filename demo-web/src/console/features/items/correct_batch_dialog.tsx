import { Form, Input } from "antd";
import type { ReactNode } from "react";
import { api } from "../../api/client.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { Subject } from "./action_dialog.js";
import { FORM_MESSAGES } from "./messages.js";

interface Props {
  code: string;
  serial: string;
  bookedLot: string;
  name: string;
  onClose: () => void;
}

/** Corrects the batch that staff chose for a box whose code names none. */
export function CorrectBatchDialog({ code, serial, bookedLot, name, onClose }: Props): ReactNode {
  const t = useMessages(FORM_MESSAGES);
  const common = useMessages(COMMON);
  const submit = ({ lot, expiry }: { lot: string; expiry?: string }): Promise<unknown> =>
    api.POST("/v1/packs/correct-batch", { body: { code, lot: lot.trim(), ...(expiry && { expiry }) } });
  return (
    <FormDialog title={t("correctBatch")} success={t("done")} onSubmit={submit} onClose={onClose}>
      <Subject name={name} id={serial} />
      <p>{t("correctBatchEffect", { lot: bookedLot })}</p>
      <Form.Item name="lot" label={t("printedBatch")} rules={[{ required: true, whitespace: true }]}>
        <Input autoComplete="off" />
      </Form.Item>
      <Form.Item
        name="expiry"
        label={common("expiry")}
        extra={t("newBatchOnly")}
        rules={[{ pattern: /^\d{4}-\d{2}-\d{2}$/, message: t("dateFormat") }]}
      >
        <Input autoComplete="off" />
      </Form.Item>
    </FormDialog>
  );
}
