import { Button, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, type Schema } from "../../api/client.js";
import { FormDialog } from "../../components/form_dialog.js";
import { type PacksAndUnits, QuantityInput, QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { defineMessages, useMessages } from "../../i18n/messages.js";

/** Reverses the write-off or the return with this journal number, or corrects its quantity. */
export function ReverseButton({ number, entry }: { number: number; entry: Schema<"StockCardEntry"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const [isOpen, setOpen] = useState(false);
  const amountLabel = t(entry.change.value > 0 ? "returned" : "amount");
  const submit = ({ reason, amount }: { reason: string; amount?: PacksAndUnits }): Promise<unknown> =>
    api.POST("/v1/stock/reverse", { body: { entry: number, reason, ...amount } });
  return (
    <>
      <Button type="link" size="small" onClick={() => setOpen(true)}>
        {t("reverse")}
      </Button>
      {isOpen && (
        <FormDialog title={t("reverse")} success={t("done")} onSubmit={submit} onClose={() => setOpen(false)}>
          <p>
            <strong>
              #{number} · {formatTime(entry.time_ms)} · {printable(entry.lot)} ·{" "}
              <QuantityText quantity={entry.change} />
            </strong>
          </p>
          {entry.document && <p className="secondary">{printable(entry.document)}</p>}
          {entry.reversal && <p>{t("returnEffect")}</p>}
          {entry.change.value < 0 && <p>{t("effect")}</p>}
          <Form.Item name="amount" label={amountLabel} extra={t("amountHint")}>
            <QuantityInput label={amountLabel} contents={entry.change} />
          </Form.Item>
          <Form.Item name="reason" label={common("reason")} rules={[{ required: true, whitespace: true }]}>
            <Input autoComplete="off" />
          </Form.Item>
        </FormDialog>
      )}
    </>
  );
}

const MESSAGES = defineMessages({
  reverse: ["Reverse", "冲红"],
  effect: [
    "Goods that never left come back on hold, until quality assurance releases them.",
    "实际未出库的药品恢复库存并先行隔离，由质量管理人员放行。",
  ],
  amount: ["Quantity that really left", "实际出库数量"],
  returnEffect: [
    "The stock, the patient's record and the prescription follow the right quantity.",
    "库存、患者用药记录和处方余量按实际退药数量更正。",
  ],
  returned: ["Quantity that really came back", "实际退回数量"],
  amountHint: [
    "The right total of the original entry, whatever was corrected since. Leave it empty to reverse all of it.",
    "请填写原记录的正确总数，不是差额；整笔冲红的不必填写。",
  ],
  done: ["The entry is corrected", "已更正"],
});
