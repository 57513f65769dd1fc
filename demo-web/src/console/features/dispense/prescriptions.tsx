// The current patient's open prescriptions, and the questions that the prescription check raises.

import { Alert, Card, Form, Input, Radio } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { useSettings } from "../../api/queries.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { usePrescriptions } from "../prescriptions/api.js";
import { PrescriptionTable, useLineTexts } from "../prescriptions/line_table.js";
import { MESSAGES as PRESCRIPTION_MESSAGES } from "../prescriptions/messages.js";
import { outstanding } from "./api.js";
import { dispensingOf, type Line, type Round } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { useDesk, useDeskState } from "./provider.js";
import { QuestionForm } from "./question_form.js";

/** Lists what the patient still has to get. A hospital that uses no prescriptions sees nothing. */
export function OpenPrescriptions({ round }: { round: Round }): ReactNode {
  const t = useMessages(PRESCRIPTION_MESSAGES);
  const isChecked = useSettings().data?.checks_prescriptions;
  const checked = useDeskState().lines.flatMap((line) =>
    line.round === round && line.outcome.state !== "checking" ? line : [],
  );
  const revision = checked.map((line) => [line.outcome.state, remainderOf(line)].join()).join(" ");
  const query = usePrescriptions(round.patient.id, false, isChecked ? revision : "");
  if (!isChecked && !query.data?.length) return null;
  return (
    <Card size="small" className="dispense-prescriptions" title={<h2>{t("open")}</h2>}>
      {isChecked === false && <Alert className="spaced" type="info" showIcon title={t("checkOff")} />}
      <Loaded query={query}>{(lines) => <PrescriptionTable lines={lines} />}</Loaded>
    </Card>
  );
}

function remainderOf(line: Line): number {
  const dispensing = dispensingOf(line);
  return dispensing ? outstanding(dispensing) : 0;
}

/** Asks which of several prescriptions a scan fills. */
export function ChoiceQuestion({ line, ids }: { line: Line; ids: string[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const desk = useDesk();
  const query = usePrescriptions(line.round?.patient.id ?? "", true, `question ${line.id}`);
  const texts = useLineTexts(query.data ?? []);
  return (
    <QuestionForm<{ prescription: string }>
      line={line}
      title="askPrescription"
      onFinish={(answer) => desk.answer(line.id, answer)}
    >
      <Loaded query={query}>
        {(lines) => (
          <Form.Item name="prescription" rules={[{ required: true, message: t("choosePrescription") }]}>
            <Radio.Group
              vertical
              aria-label={t("choosePrescription")}
              options={lines
                .filter(({ id }) => ids.includes(id))
                .map((one) => {
                  const left = t("leftUntil", { left: texts.remaining(one), day: one.valid_until });
                  const parts = [one.number, one.prescriber, texts.dosage(one), left];
                  return { value: one.id, label: printable(parts.filter(Boolean).join(" · ")) };
                })}
            />
          </Form.Item>
        )}
      </Loaded>
    </QuestionForm>
  );
}

/** Asks for the reason to dispense although the check has objected. */
export function OverrideQuestion({ line, objection }: { line: Line; objection: string }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const desk = useDesk();
  return (
    <QuestionForm<{ reason: string }>
      line={line}
      title="askOverride"
      values={{ objection: printable(objection) }}
      submitLabel={t("dispenseAnyway")}
      onFinish={({ reason }) => desk.answer(line.id, { overrideReason: reason.trim() })}
    >
      <Form.Item
        name="reason"
        label={common("reason")}
        extra={t("overrideHint")}
        rules={[{ required: true, whitespace: true }]}
      >
        <Input autoFocus autoComplete="off" maxLength={100} />
      </Form.Item>
    </QuestionForm>
  );
}
