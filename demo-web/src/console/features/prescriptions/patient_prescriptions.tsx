import { Button, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { api } from "../../api/client.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { changeOf, type PrescriptionLine, usePrescriptions } from "./api.js";
import { EntryDialog } from "./entry_dialog.js";
import { Directions, PrescriptionTable, useLineTexts } from "./line_table.js";
import { MESSAGES } from "./messages.js";

/** A patient's prescriptions, with the ways to enter, stop and resume them. */
export function PatientPrescriptions({ patientId }: { patientId: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const [isEntering, setEntering] = useState(false);
  const [stopped, setStopped] = useState<PrescriptionLine>();
  const toolbar = <Button onClick={() => setEntering(true)}>{t("enter")}</Button>;
  return (
    <>
      <Loaded query={usePrescriptions(patientId, true)}>
        {(lines) => <PrescriptionTable lines={lines} toolbar={toolbar} onStop={setStopped} />}
      </Loaded>
      {isEntering && <EntryDialog patientId={patientId} onClose={() => setEntering(false)} />}
      {stopped && <StopDialog line={stopped} onClose={() => setStopped(undefined)} />}
    </>
  );
}

function StopDialog({ line, onClose }: { line: PrescriptionLine; onClose: () => void }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const texts = useLineTexts([line]);
  const change = changeOf(line) ?? "stop";
  const path = change === "resume" ? "/v1/prescriptions/{id}/resume" : "/v1/prescriptions/{id}/stop";
  return (
    <FormDialog<{ reason: string }>
      title={t(`${change}Title`)}
      submitLabel={t(change)}
      success={t(`${change}Done`)}
      isDangerous
      onSubmit={({ reason }) => api.POST(path, { params: { path: { id: line.id } }, body: { reason } })}
      onClose={onClose}
    >
      <p>
        <strong>
          {texts.medicine(line)} · {texts.prescribed(line)}
        </strong>
      </p>
      <div className="spaced">
        <Directions line={line} />
      </div>
      <p>{t(`${change}Hint`)}</p>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true, whitespace: true }]}>
        <Input autoFocus autoComplete="off" />
      </Form.Item>
    </FormDialog>
  );
}
