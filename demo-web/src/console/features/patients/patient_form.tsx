import { App, Button, Card, Checkbox, Col, Flex, Form, type FormInstance, Input, Radio, Row } from "antd";
import dayjs from "dayjs";
import { type ReactNode, useState } from "react";
import { resources } from "../../../shared/hospital/fhir.js";
import { InputError } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatDate } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { playSound } from "../../scanner/sounds.js";
import {
  escapeValue,
  findIgnoringCase,
  isPackScan,
  normaliseDate,
  type Patient,
  queryPatients,
  wristbandNumber,
} from "./api.js";
import { createPatient, updateResource } from "./changes.js";
import { BLANK_PATIENT, type Details, detailsOf, withDetails } from "./details.js";
import { GENDERS, MESSAGES } from "./messages.js";
import { PatientTable } from "./patient_search.js";

interface NewPatientProps {
  /** The number of a wristband that was just scanned. */
  number?: string;
  /** Takes the new patient, or the existing one that the user chose instead. */
  onDone: (patient: Patient) => void;
  onClose: () => void;
}

/** Registers a patient, after checking that they are not registered yet. */
export function NewPatientDialog({ number = "", onDone, onClose }: NewPatientProps): ReactNode {
  const t = useMessages(MESSAGES);
  const [form] = Form.useForm<Details>();
  const [similar, setSimilar] = useState<{ patients: Patient[]; hasNumber: boolean }>();
  const [isDifferent, setDifferent] = useState(false);
  const submit = async (details: Details): Promise<void> => {
    const owners = await findOwners(numbersOf(details));
    const patients = owners.length > 0 ? owners : await findSimilar(details);
    // The confirmation holds only for the patients that the user has seen.
    const isConfirmed =
      isDifferent &&
      owners.length === 0 &&
      patients.every(({ id }) => similar?.patients.some((shown) => shown.id === id));
    if (patients.length === 0 || isConfirmed) return onDone(await createPatient(withDetails(BLANK_PATIENT, details)));
    setSimilar({ patients, hasNumber: owners.length > 0 });
    setDifferent(false);
    throw new InputError(t(owners.length > 0 ? "numberTaken" : "maybeDuplicate"));
  };
  return (
    <FormDialog
      title={t("newPatient")}
      submitLabel={t("register")}
      success={t("registered")}
      width={720}
      form={form}
      initialValues={{ ...detailsOf(BLANK_PATIENT), number }}
      onSubmit={submit}
      onScan={useWristbandField(form)}
      onClose={onClose}
    >
      <DetailFields />
      {similar && (
        <Card size="small" className="spaced" title={t("existing")}>
          <Flex vertical gap="small">
            <PatientTable patients={similar.patients} onSelect={(patient) => (onDone(patient), onClose())} />
            {!similar.hasNumber && (
              <Checkbox checked={isDifferent} onChange={({ target }) => setDifferent(target.checked)}>
                {t("differentPerson")}
              </Checkbox>
            )}
          </Flex>
        </Card>
      )}
    </FormDialog>
  );
}

/** Corrects a patient's details. */
export function EditPatientDialog({ patient, onClose }: { patient: Patient; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const [form] = Form.useForm<Details & { active: boolean }>();
  // Keep the version that filled the form, so that a retry cannot overwrite a colleague's change.
  const [original] = useState(patient);
  const wasActive = original.active !== false;
  const submit = async ({ active, ...details }: Details & { active: boolean }): Promise<void> => {
    const known = numbersOf(detailsOf(original));
    const owners = await findOwners(numbersOf(details).filter((number) => !known.includes(number)));
    if (owners.some(({ id }) => id !== original.id)) throw new InputError(t("numberTaken"));
    await updateResource({ ...withDetails(original, details), ...(active !== wasActive && { active }) });
  };
  return (
    <FormDialog
      title={t("edit")}
      success={t("saved")}
      width={720}
      form={form}
      initialValues={{ ...detailsOf(original), active: wasActive }}
      onSubmit={submit}
      onScan={useWristbandField(form)}
      onClose={onClose}
    >
      <DetailFields />
      <Form.Item name="active" valuePropName="checked">
        <Checkbox>{t("active")}</Checkbox>
      </Form.Item>
      <p className="secondary">{t("editHint")}</p>
    </FormDialog>
  );
}

function DetailFields(): ReactNode {
  const [t, gender] = [useMessages(MESSAGES), useMessages(GENDERS)];
  const form = Form.useFormInstance<Details>();
  const requireIdentity = (): Promise<void> => {
    const { family, given, number } = form.getFieldsValue();
    return `${family}${given}${number}`.trim() ? Promise.resolve() : Promise.reject(new Error(t("nameMissing")));
  };
  const checkDate = (_: unknown, typed: string): Promise<void> => {
    const problem = birthDateProblem(normaliseDate(typed));
    return problem ? Promise.reject(new Error(t(problem))) : Promise.resolve();
  };
  const fields = [
    <Form.Item
      key="family"
      name="family"
      label={t("family")}
      dependencies={["given", "number"]}
      rules={[{ validator: requireIdentity }]}
    >
      <Input autoFocus autoComplete="off" />
    </Form.Item>,
    <Form.Item key="given" name="given" label={t("given")}>
      <Input autoComplete="off" />
    </Form.Item>,
    <Form.Item key="number" name="number" label={t("number")} extra={t("numberHint")}>
      <Input autoComplete="off" />
    </Form.Item>,
    <Form.Item
      key="birthDate"
      name="birthDate"
      label={t("birthDate")}
      validateTrigger="onBlur"
      rules={[{ validator: checkDate }]}
    >
      <Input autoComplete="off" placeholder="YYYY-MM-DD" />
    </Form.Item>,
    <Form.Item key="phone" name="phone" label={t("phone")}>
      <Input type="tel" autoComplete="off" />
    </Form.Item>,
    <Form.Item key="gender" name="gender" label={t("gender")}>
      <Radio.Group
        aria-label={t("gender")}
        optionType="button"
        options={(["female", "male", "other", "unknown"] as const).map((value) => ({ value, label: gender(value) }))}
      />
    </Form.Item>,
    ...(["ward", "bed"] as const).map((part) => (
      <Form.Item key={part} name={part} label={t(part)}>
        <Input autoComplete="off" maxLength={100} />
      </Form.Item>
    )),
    <OtherNumbers key="otherNumbers" />,
  ];
  return (
    <Row gutter={16}>
      {fields.map((field) => (
        <Col key={field.key} xs={24} sm={12}>
          {field}
        </Col>
      ))}
    </Row>
  );
}

function OtherNumbers(): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Form.List name="otherNumbers">
      {(fields, { add }) => (
        <>
          {fields.map(({ key, name }) => (
            <Form.Item key={key} name={name} label={t("otherNumber", { position: name + 1 })}>
              <Input autoComplete="off" />
            </Form.Item>
          ))}
          <Button className="spaced" onClick={() => add("")}>
            {t("addNumber")}
          </Button>
        </>
      )}
    </Form.List>
  );
}

/** Returns a scan handler that fills in the patient number. */
function useWristbandField(form: Pick<FormInstance<Details>, "setFieldValue">): (scan: string) => void {
  const t = useMessages(MESSAGES);
  const { message } = App.useApp();
  const take = async (scan: string): Promise<void> => {
    if (!(await isPackScan(scan))) return form.setFieldValue("number", wristbandNumber(scan));
    playSound("refusal");
    void message.warning(t("notWristband"));
  };
  return (scan) => void take(scan).catch(() => playSound("refusal"));
}

/** Checks a date of birth. It may be empty, or only a year or a month. */
function birthDateProblem(date: string): "dateInvalid" | "dateInFuture" | undefined {
  if (!date) return undefined;
  if (!/^\d{4}(-\d{2}){0,2}$/.test(date) || !dayjs(date).format("YYYY-MM-DD").startsWith(date)) return "dateInvalid";
  return date > formatDate(Date.now()) ? "dateInFuture" : undefined;
}

const numbersOf = ({ number, otherNumbers }: Details): string[] =>
  [number, ...otherNumbers].map((text) => text.trim()).filter(Boolean);

/** Finds the patients with one of these numbers in any numbering system, because a shared number makes a wristband ambiguous. */
async function findOwners(numbers: string[]): Promise<Patient[]> {
  return numbers.length > 0 ? resources(await queryPatients({ identifier: numbers.map(escapeValue).join(",") })) : [];
}

/** Finds namesakes, and patients whose number differs only in case. */
async function findSimilar(details: Details): Promise<Patient[]> {
  const found = await Promise.all([findIgnoringCase(details.number.trim()), findNamesakes(details)]);
  return [...new Map(found.flat().map((patient) => [patient.id, patient])).values()];
}

/** Finds patients with the same name, unless both dates of birth are known and differ. */
async function findNamesakes({ family, given, birthDate }: Details): Promise<Patient[]> {
  const [name, birthdate] = [escapeValue(`${family} ${given}`.trim()), normaliseDate(birthDate)];
  if (!name) return [];
  const [named, sameDay] = await Promise.all([
    queryPatients({ name }),
    birthdate ? queryPatients({ name, birthdate }) : {},
  ]);
  return [...resources<Patient>(sameDay), ...resources(named).filter((patient) => !birthdate || !patient.birthDate)];
}
