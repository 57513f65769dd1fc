// The end of the work on a recall: each holder declares it complete, and the regulator closes it.

import { Alert, Button, Checkbox, Form } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, Refusal, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatTime } from "../../i18n/format.js";
import { defineMessages, useMessages } from "../../i18n/messages.js";
import { countOutside, isAffected, summarise } from "./counts.js";

interface Props {
  progress: Schema<"RecallProgress">;
}

/** The steps that the user can take to end the work. */
export function ClosingButtons({ progress }: Props): ReactNode {
  const user = useUser();
  const own = progress.holders.find(({ member }) => member === user.member);
  const hasWork = own && isAffected(summarise([own]));
  if (!progress.is_ordered || progress.closed_ms) return null;
  return (
    <>
      {hasWork && !own.completed_ms && <StepButton step="complete" progress={progress} />}
      <StepButton step="close" progress={progress} />
    </>
  );
}

/** Says that the recall is closed or the member's work is complete, and names the goods that no member's figures have. */
export function ClosingNotice({ progress: { holders, closed_ms: closed } }: Props): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const time = closed ?? holders.find(({ member }) => member === user.member)?.completed_ms;
  const outside = countOutside(holders);
  const disputed = printable([...new Set(holders.flatMap(({ disputed_lots: lots }) => lots ?? []))].join(", "));
  return (
    <>
      {time && <Alert type="info" showIcon title={t(closed ? "closed" : "completed", { time: formatTime(time) })} />}
      {outside > 0 && <Alert type="warning" showIcon title={t("outside", { count: outside })} />}
      {disputed && <Alert type="warning" showIcon title={t("disputed", { lots: disputed })} />}
    </>
  );
}

function StepButton({ step, progress: { product, lot } }: Props & { step: "complete" | "close" }): ReactNode {
  const t = useMessages(MESSAGES);
  const [state, setState] = useState<"open" | "asking">();
  if (!useUser().may(`post /v1/recalls/${step}`)) return null;
  const submit = async ({ confirmed = false }: { confirmed?: boolean }): Promise<void> => {
    try {
      await api.POST(`/v1/recalls/${step}`, { body: { product, lot: lot ?? null, confirmed } });
    } catch (error) {
      if (error instanceof Refusal && error.told.isConfirmable) setState("asking");
      throw error;
    }
  };
  return (
    <>
      <Button onClick={() => setState("open")}>{t(step)}</Button>
      {state && (
        <FormDialog title={t(step)} submitLabel={t(step)} onSubmit={submit} onClose={() => setState(undefined)}>
          <p>{t(`${step}Effect`)}</p>
          {state === "asking" && (
            <Form.Item name="confirmed" valuePropName="checked">
              <Checkbox>{t("anyway")}</Checkbox>
            </Form.Item>
          )}
        </FormDialog>
      )}
    </>
  );
}

const MESSAGES = defineMessages({
  complete: ["Declare complete", "上报完成"],
  completeEffect: [
    "The issuer and the regulator will see that your work is complete. They get your totals, and no patient's details.",
    "登记企业和监管部门将看到本单位已完成召回。上报内容仅为汇总数量，不含患者信息。",
  ],
  close: ["Close the recall", "召回结案"],
  closeEffect: [
    "Every member will see that it is closed. The goods stay blocked.",
    "各单位都将看到该召回已结案，药品仍不得使用。",
  ],
  outside: [
    "Packs outside the network: {count}. No member has received them; their senders must contact their customers.",
    "在非成员单位的药品：{count}。尚无成员单位收货，须由发货单位联系购货单位追回。",
  ],
  disputed: [
    "Stock under batch {lots} may be these goods: the two batches are mixed, or the parties of an order disagree about the number. Read the boxes, and settle the task on the stock page.",
    "批号 {lots} 的库存可能属于本次召回：两个批号混放，或订单双方记录的批号不符。请核对实物，并处理库存页面中的待办事项。",
  ],
  anyway: ["End the work anyway", "已知悉，仍予结束"],
  completed: ["Your organisation declared its work complete on {time}", "本单位已于 {time} 上报完成"],
  closed: [
    "The regulator closed this recall on {time}. The goods stay blocked.",
    "监管部门已于 {time} 结案，药品仍不得使用。",
  ],
});
