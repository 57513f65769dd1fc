import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { dayOf } from "../../shared/hospital/days.js";
import { Refusal } from "../../shared/hospital/node.js";
import { filled } from "../../shared/language.js";
import type { About, App, Shown } from "../app.js";
import { codeOf, medicineName } from "../names.js";
import type { Medicine } from "../packs.js";
import { codeForm } from "./code.js";
import { patientsFound } from "./patients.js";

/** Patients, medicines and batches that have the words that somebody typed. */
export async function search(app: App, { query = "" }: About): Promise<Shown> {
  const { text, opens, go } = app;
  const [patients, medicines, batches] = await Promise.all([
    opens("patients") ? patientsFound(app, query) : [],
    opens("medicines") ? medicinesWith(app, new URLSearchParams({ q: query })) : [],
    // A batch number has no spaces.
    opens("medicines") && /^\S{1,20}$/.test(query) ? medicinesWith(app, new URLSearchParams({ lot: query })).catch(noLot) : [],
  ]);
  const isNothing = patients.length + medicines.length + batches.length === 0;
  return {
    title: text.searchTitle,
    content: [
      ...codeForm(app, { label: text.startFind, hint: text.startFindHint, send: text.find, value: query }, (words) => go("search", { query: words })),
      isNothing && element("p", { role: "status" }, filled(text.searchNone, { words: query })),
      ...part(text.patientsTitle, patients),
      ...part(text.searchBatches, batches.map((medicine) => medicineLine(app, medicine, query))),
      ...part(text.medicinesTitle, medicines.map((medicine) => medicineLine(app, medicine))),
    ],
  };
}

/** Treats words that the node refuses as a batch number as no match. Any other failure must not look like one. */
function noLot(cause: unknown): Medicine[] {
  if (cause instanceof Refusal && cause.status === 400) return [];
  throw cause;
}

const part = (title: string, lines: HTMLElement[]): HTMLElement[] => (lines.length === 0 ? [] : [element("h2", {}, title), element("ul", { class: "links found" }, ...lines)]);

async function medicinesWith({ node }: App, asked: URLSearchParams): Promise<Medicine[]> {
  return (await node.get<{ medicines: Medicine[] }>(`/v1/medicines?most=${MOST}&${asked.toString()}`)).medicines;
}

/** A medicine, and what is known about the batch if one was looked for. */
function medicineLine({ text, language, go }: App, medicine: Medicine, lot?: string): HTMLElement {
  const batch = medicine.lots.find((known) => known.lot === lot);
  const about = batch ? `${text.packLot} ${batch.lot} · ${text.packExpiry} ${dayOf(batch.expiry, language)}` : [medicine.info?.holder, codeOf(medicine.product)].filter(Boolean).join(" · ");
  return element("li", {}, button(medicineName(medicine, language), "link", () => go("medicines", { query: codeOf(medicine.product) })), element("p", {}, about));
}

const MOST = 10;
