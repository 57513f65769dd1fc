import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { lotOf, productOf } from "../../../shared/hospital/batches.js";
import { whatIn } from "../../../shared/hospital/fhir.js";
import { quantityIn } from "../../../shared/hospital/units.js";
import { api, body } from "../../api/client.js";
import { productCode, useMedicineNames, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { defineMessages, useMessages } from "../../i18n/messages.js";
import { dosageOf, type PrescriptionLine } from "../prescriptions/api.js";
import { loadPatient, type Patient, patientName, patientNumber, patientPlace, readFhir } from "./api.js";
import { type PatientRecord, timeOf } from "./records.js";

interface LabelData {
  record: PatientRecord;
  patient: Patient;
  prescription: PrescriptionLine | undefined;
}

/** The label for a dispensed medicine. It is built from the stored record, so a reprint is the same. */
export function DispensingLabel({ recordId }: { recordId: string }): ReactNode {
  const query = useQuery({ queryKey: ["label", recordId], queryFn: () => loadLabel(recordId), gcTime: 0 });
  return <Loaded query={query}>{(data) => <Label {...data} />}</Loaded>;
}

function Label({ record, patient, prescription }: LabelData): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const language = useLanguage();
  const organisation = useMemberNames()(useUser().member);
  const product = productOf(record);
  const nameOf = useMedicineNames(product ? [product] : []);
  const name = product && nameOf(product) !== productCode(product) ? nameOf(product) : whatIn(record);
  const dosage = dosageOf(prescription, language) || t("asDirected");
  const expiry = record.contained?.[0]?.batch?.expirationDate;
  const line = (...parts: (string | undefined)[]): string => printable(parts.filter(Boolean).join(" · "));
  return (
    <article className="sheet sheet-label">
      <div>
        <strong>{patientName(patient)}</strong> {line(patientNumber(patient), patientPlace(patient, language))}
      </div>
      <div>
        <strong>{line(name, quantityIn(record, language))}</strong>
      </div>
      <div>
        {t("dosage")}
        {new Blob([dosage]).size > MAX_LARGE_BYTES ? dosage : <strong>{dosage}</strong>}
      </div>
      <div>
        {line(lotOf(record) && `${common("batch")} ${lotOf(record)}`, expiry && `${common("expiry")} ${expiry}`)}
        <br />
        {line(organisation, timeOf(record))}
      </div>
    </article>
  );
}

async function loadLabel(recordId: string): Promise<LabelData> {
  const record = await readFhir<PatientRecord>(`/fhir/MedicationDispense/${encodeURIComponent(recordId)}`);
  const patient = await loadPatient(record.subject?.reference?.split("/").at(-1) ?? "");
  // Another system's record may name a prescription that this node does not have.
  const isChecked = record.extension?.some(({ url }) => url === "urn:medproof:prescription-check");
  const id = isChecked && record.authorizingPrescription?.[0]?.reference?.split("/").at(-1);
  const list = id
    ? await body(api.GET("/v1/prescriptions", { params: { query: { patient: patient.id, id } } }))
    : undefined;
  return { record, patient, prescription: list?.lines[0] };
}

/** Longer directions are printed smaller, so that they fit the label. */
const MAX_LARGE_BYTES = 130;

const MESSAGES = defineMessages({
  dosage: ["Directions: ", "用法用量："],
  asDirected: ["As directed by the prescriber", "遵医嘱"],
});
