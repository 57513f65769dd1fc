import { Button, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { api } from "../../api/client.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { type PrescriptionLine, usePrescriptions } from "./api.js";
import { EntryDialog } from "./entry_dialog.js";
import { PrescriptionTable, useLineTexts } from "./line_table.js";
import { MESSAGES } from "./messages.js";

/** A patient's prescriptions, with the ways to enter and stop them. */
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
  return (
    <FormDialog<{ reason: string }>
      title={t("stopTitle")}
      submitLabel={t("stop")}
      success={t("stopped")}
      isDangerous
      onSubmit={({ reason }) =>
        api.POST("/v1/prescriptions/{id}/stop", { params: { path: { id: line.id } }, body: { reason } })
      }
      onClose={onClose}
    >
      <p>
        <strong>
          {texts.medicine(line)} · {texts.prescribed(line)}
        </strong>
      </p>
      <p>{t("stopHint")}</p>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true, whitespace: true }]}>
        <Input autoFocus autoComplete="off" />
      </Form.Item>
    </FormDialog>
  );
}
