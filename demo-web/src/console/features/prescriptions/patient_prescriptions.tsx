import { Button, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api } from "../../api/client.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { type LineChange, type PrescriptionLine, usePrescriptions } from "./api.js";
import { EntryDialog } from "./entry_dialog.js";
import { Directions, PrescriptionTable, useLineTexts } from "./line_table.js";
import { MESSAGES } from "./messages.js";

interface Selection {
  line: PrescriptionLine;
  change: LineChange;
}

/** A patient's prescriptions, with the ways to enter, void, stop and resume them. */
export function PatientPrescriptions({ patientId }: { patientId: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const [isEntering, setEntering] = useState(false);
  const [selected, setSelected] = useState<Selection>();
  const toolbar = <Button onClick={() => setEntering(true)}>{t("enter")}</Button>;
  return (
    <>
      <Loaded query={usePrescriptions(patientId, true)}>
        {(lines) => (
          <PrescriptionTable
            lines={lines}
            toolbar={toolbar}
            onChange={(line, change) => setSelected({ line, change })}
          />
        )}
      </Loaded>
      {isEntering && <EntryDialog patientId={patientId} onClose={() => setEntering(false)} />}
      {selected && <ChangeDialog {...selected} onClose={() => setSelected(undefined)} />}
    </>
  );
}

function ChangeDialog({ line, change, onClose }: Selection & { onClose: () => void }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const texts = useLineTexts([line]);
  const path = { id: line.id };
  const query = { typing_error: String(change === "void") };
  return (
    <FormDialog<{ reason: string }>
      title={t(`${change}Title`)}
      submitLabel={t(change)}
      success={t(`${change}Done`)}
      isDangerous
      onSubmit={(body) =>
        change === "resume"
          ? api.POST("/v1/prescriptions/{id}/resume", { params: { path }, body })
          : api.POST("/v1/prescriptions/{id}/stop", { params: { path, query }, body })
      }
      onClose={onClose}
    >
      <p>
        <strong>
          {texts.medicine(line)} · {texts.prescribed(line)}
        </strong>
        {line.number && ` · ${printable(line.number)}`}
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
