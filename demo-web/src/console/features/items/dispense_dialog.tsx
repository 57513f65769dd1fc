import { Button, Checkbox, Flex, Form, InputNumber } from "antd";
import { type ReactNode, useRef, useState } from "react";
import { api, body } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { Code } from "../../components/display.js";
import { ErrorAlert, InputError } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { unitName } from "../../components/quantity.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { playSound } from "../../scanner/sounds.js";
import { warningsOf } from "../dispense/wording.js";
import { findByWristband, type Patient, patientName, patientNumber } from "../patients/api.js";
import { PatientSearch } from "../patients/patient_search.js";
import { type ItemDialogProps, Subject, useAnnounce } from "./action_dialog.js";
import { ACTIONS } from "./labels.js";
import { FORM_MESSAGES } from "./messages.js";

/** Dispenses all or part of one pack, to a patient who is chosen by name or by wristband. */
export function DispenseDialog({ item, code, name, onClose }: ItemDialogProps): ReactNode {
  const [t, user, announce] = [useMessages(FORM_MESSAGES), useUser(), useAnnounce()];
  const language = useLanguage();
  const label = translate(ACTIONS.dispense[0], language);
  const [patient, setPatient] = useState<Patient>();
  const [scanError, setScanError] = useState<unknown>();
  const hasRecords = user.may("post /v1/dispensings");
  const [isAnonymous, setAnonymous] = useState(!hasRecords);
  const { value: left = 1, unit = "pack" } = item.quantity_left ?? {};
  const latestScan = useRef(0);
  const choose = (chosen: Patient | undefined): void => {
    latestScan.current += 1;
    setPatient(chosen);
    setScanError(undefined);
  };
  // Clear the patient first, so that an unknown wristband never leaves the previous patient selected.
  const takeWristband = async (scan: string): Promise<void> => {
    choose(undefined);
    setAnonymous(false);
    const turn = latestScan.current;
    const outcome = await findByWristband(scan).then(
      (found) => ({ found, error: found ? undefined : new InputError(t("patientNotFound")) }),
      (error: unknown) => ({ found: undefined, error }),
    );
    if (turn !== latestScan.current) return;
    playSound(outcome.found ? "success" : "refusal");
    setPatient(outcome.found);
    setScanError(outcome.error);
  };
  const submit = async ({ amount = left }: { amount?: number }): Promise<void> => {
    if (isAnonymous)
      return announce(
        await body(
          api.POST(amount < left ? "/v1/packs/dispense-partly" : "/v1/packs/dispense", { body: [{ code, amount }] }),
        ),
      );
    if (!patient) throw new InputError(t("choosePatient"));
    const done = await body(
      api.POST("/v1/dispensings", { body: { code, patient: patient.id, quantity: { value: amount, unit } } }),
    );
    announce({ ...done, notes: warningsOf(done, language) });
  };
  return (
    <FormDialog<{ amount?: number }>
      title={label}
      submitLabel={label}
      width={720}
      initialValues={{ amount: left }}
      onSubmit={submit}
      onClose={onClose}
      {...(hasRecords && { onScan: (scan: string) => void takeWristband(scan) })}
    >
      <Subject name={name} id={item.serial ?? ""} />
      <Flex vertical gap="small" className="spaced">
        <ErrorAlert error={scanError} />
        {!isAnonymous &&
          (!patient ? (
            <PatientSearch onSelect={choose} />
          ) : (
            <Flex gap="middle" align="center" wrap>
              <h2>{patientName(patient)}</h2>
              <Code>{patientNumber(patient)}</Code>
              {patient.birthDate}
              <Button size="small" onClick={() => choose(undefined)}>
                {t("otherPatient")}
              </Button>
            </Flex>
          ))}
        {hasRecords && !patient && (
          <Checkbox checked={isAnonymous} onChange={({ target }) => (choose(undefined), setAnonymous(target.checked))}>
            {t("withoutPatient")}
          </Checkbox>
        )}
        {isAnonymous && <span className="secondary">{t("withoutPatientHint")}</span>}
      </Flex>
      {left > 1 && (
        <Form.Item name="amount" label={t("amount")} rules={[{ required: true, type: "integer", min: 1, max: left }]}>
          <InputNumber className="quantity-input" controls={false} suffix={unitName(unit, language)} />
        </Form.Item>
      )}
    </FormDialog>
  );
}
