import { Checkbox, Form, Input } from "antd";
import dayjs from "dayjs";
import { type ReactNode, useState } from "react";
import { useUser } from "../auth/user.js";
import { defineMessages, useMessages } from "../i18n/messages.js";

/** The values of `LateFields`, which are also the request's query. */
export interface LateValues {
  happened_at?: string;
  late_reason?: string;
}

/** Asks for the real time and the reason of a late entry. */
export function LateFields(): ReactNode {
  const t = useMessages(LATE);
  return (
    <>
      <Form.Item name="happened_at" label={t("time")} extra={t("timeHint")} rules={[{ required: true }]}>
        <Input type="datetime-local" />
      </Form.Item>
      <Form.Item name="late_reason" label={t("reason")} rules={[{ required: true, whitespace: true }]}>
        <Input autoComplete="off" maxLength={100} />
      </Form.Item>
    </>
  );
}

/** Lets a pharmacist make a form a late entry. */
export function LateChoice({ label = "happenedEarlier" }: { label?: keyof typeof LATE }): ReactNode {
  const t = useMessages(LATE);
  const [isLate, setLate] = useState(false);
  if (!useUser().roles.includes("pharmacist")) return null;
  return (
    <>
      <Checkbox className="spaced" checked={isLate} onChange={({ target }) => setLate(target.checked)}>
        {t(label)}
      </Checkbox>
      {isLate && <LateFields />}
    </>
  );
}

/** Builds the query. The time is in the browser's zone, like every time on screen. */
export const lateQuery = ({ happened_at: time, late_reason: reason = "" }: LateValues): LateValues =>
  time ? { happened_at: dayjs(time).format(), late_reason: reason } : {};

export const LATE = defineMessages({
  late: ["Late entry", "补录"],
  otherPatient: ["Enter for another patient", "改记其他患者"],
  again: ["Enter again", "重新录入"],
  arrivedEarlier: ["Late entry: the goods arrived earlier", "补录：药品此前已到货"],
  happenedEarlier: ["Late entry: this happened earlier", "补录：此前已实际发生"],
  time: ["Real time", "实际发生时间"],
  timeHint: [
    "The time of day tells whether a stocktake has already seen it.",
    "请填准时间，以便判断是否发生在盘点之前。",
  ],
  reason: ["Reason for the late entry", "补录原因"],
});
