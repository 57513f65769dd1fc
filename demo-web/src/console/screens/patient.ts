import { element } from "../../shared/dom.js";
import { button, pairs } from "../../shared/fields.js";
import { dayOf } from "../../shared/hospital/days.js";
import { type Bundle, type Entry, nameOf, numberOf, type Patient, phoneOf, resources, wasGiven, whatIn } from "../../shared/hospital/fhir.js";
import { filled } from "../../shared/language.js";
import type { About, App, Question, Shown } from "../app.js";
import { codeOf } from "../names.js";
import { type Batch, recalls } from "../recall.js";
import type { ConsoleWords } from "../words/en.js";
import { added } from "./patients.js";

/** A patient with the records, the newest first. */
export async function patient(app: App, { patient }: About): Promise<Shown> {
  const { text, node, language, rights, opens, go } = app;
  if (!patient?.id) throw new TypeError("a patient has a name here");
  const id = encodeURIComponent(patient.id);
  const inForce = opens("recalls") ? (await recalls(node)).filter(({ state }) => state === "recalled") : [];
  const [medicines, vaccines] = await Promise.all([
    records(app, text.patientMedicines, `/fhir/MedicationDispense?patient=${id}`, inForce),
    records(app, text.patientVaccines, `/fhir/Immunization?patient=${id}`, inForce),
  ]);
  const hasRecalled = [...medicines, ...vaccines].some((part) => part.querySelector(".recalled") !== null);
  return {
    title: text.patientTitle,
    heading: nameOf(patient) || text.patientTitle,
    content: [
      hasRecalled && element("p", { class: "notice bad", role: "alert" }, text.patientRecalls),
      pairs([text.born, bornOf(patient, language)], [text.gender, genderOf(patient, text)], [text.number, numberOf(patient)], [text.phone, phoneOf(patient)]),
      rights.may("post /v1/packs/dispense") && element("div", { class: "ways" }, button(text.patientGive, "main", () => go("give", { patient }), "give")),
      opens("invite") && button(text.inviteTitle, "plain", () => go("invite", { patient }), "invite"),
      opens("accesses") && button(text.accessesTitle, "plain", () => go("accesses", { patient }), "accesses"),
      ...medicines,
      ...vaccines,
      rights.may("post /fhir/Patient/{id}/$erase") && button(text.eraseTitle, "link", () => go("ask", { question: (app) => erasing(app, patient) }), "erase"),
    ],
  };
}

/** Nobody can bring the records back: the node destroys their key. */
function erasing({ text, node, replace }: App, patient: Patient): Question {
  return {
    title: text.eraseTitle,
    heading: filled(text.askErase, { name: nameOf(patient) }),
    content: [element("p", {}, text.askEraseDetail)],
    yes: text.eraseTitle,
    act: async () => {
      await node.change(`/fhir/Patient/${encodeURIComponent(patient.id ?? "")}/$erase`, {});
      replace("patients");
    },
  };
}

/** The day of birth, written out if all of it is known. */
export function bornOf({ birthDate = "" }: Patient, language: string): string {
  return dayOf(birthDate, language);
}

function genderOf({ gender }: Patient, text: ConsoleWords): string {
  const names: Record<string, string> = { female: text.genderFemale, male: text.genderMale, other: text.genderOther, unknown: text.genderUnknown };
  return names[gender ?? ""] ?? "";
}

/** Records of one kind. Older ones are asked for when somebody wants them. */
async function records(app: App, title: string, first: string, inForce: Batch[]): Promise<HTMLElement[]> {
  const { text, node, language } = app;
  const list = element("ul", { class: "packs" });
  let next: string | undefined = first;
  const add = async () => {
    if (next === undefined) return;
    const bundle: Bundle<Entry> = await node.get<Bundle<Entry>>(next);
    list.append(...resources(bundle).map((entry) => element("li", {}, isRecalled(entry, inForce) && element("p", { class: "badge bad recalled" }, text.patientRecalled), entryPairs(text, entry, language))));
    next = bundle.link?.find(({ relation }) => relation === "next")?.url;
    more.hidden = next === undefined;
  };
  const more = button(text.patientsMore, "plain", () => app.work(() => added(list, add)));
  await add();
  return [element("h2", {}, title), ...(list.childElementCount > 0 ? [list, more] : [element("p", {}, text.patientNothing)])];
}

/** Whether what the patient got is recalled now. */
function isRecalled(entry: Entry, inForce: Batch[]): boolean {
  const [pack] = entry.contained ?? [];
  const codes = [pack?.code, entry.medicationCodeableConcept, entry.vaccineCode].flatMap((coded) => (coded?.coding ?? []).flatMap(({ code }) => code ?? []));
  const given = pack?.batch?.lotNumber ?? entry.lotNumber;
  return wasGiven(entry) && inForce.some(({ product, lot }) => codes.includes(codeOf(product)) && (lot === undefined || lot === given));
}

function entryPairs(text: ConsoleWords, entry: Entry, language: string): HTMLElement {
  const [pack] = entry.contained ?? [];
  const when = entry.whenHandedOver ?? entry.occurrenceDateTime ?? "";
  return element("div", {}, element("h3", {}, whatIn(entry)),
    wasGiven(entry) ? null : element("p", {}, element("strong", {}, text[NOT_GIVEN[entry.status ?? ""] ?? "notGiven"])),
    element("p", {}, dayOf(when, language)),
    pairs([text.returnsDispensed, entry.quantity?.value?.toString()], [text.packIdentity, pack?.identifier?.[0]?.value], [text.packLot, pack?.batch?.lotNumber ?? entry.lotNumber]));
}

/** Why, as far as the record says it. */
const NOT_GIVEN: Record<string, keyof ConsoleWords> = { "entered-in-error": "notGivenMistake", cancelled: "notGivenCancelled", declined: "notGivenDeclined" };
