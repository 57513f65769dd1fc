import { element } from "../../shared/dom.js";
import { button, pairs } from "../../shared/fields.js";
import { dayOf } from "../../shared/hospital/days.js";
import type { Patient } from "../../shared/hospital/fhir.js";
import { filled } from "../../shared/language.js";
import type { About, App, Shown } from "../app.js";
import { type Contact, contacted, contactOf } from "../contact.js";
import { givenTo } from "../given.js";
import { counted, ownHoldings } from "../holdings.js";
import { medicineOf } from "../packs.js";
import { isOf } from "../recall.js";
import { line } from "./patients.js";

/** Patients who were given packs of a recall. */
export async function reached(app: App, { recalled }: About): Promise<Shown> {
  if (!recalled) throw new TypeError("something is recalled");
  const { text, node, rights, opens } = app;
  const own = opens("stock") ? (await ownHoldings(node)).filter((holding) => isOf(recalled, holding)) : [];
  const lots = recalled.lot === undefined ? (await medicineOf(node, recalled.product))?.lots.map(({ lot }) => lot) : [recalled.lot];
  // Without the batches nobody would be found, and that would read as "nobody was given it".
  if (!lots) throw new TypeError("the recalled medicine was not found");
  const given = await givenTo(node, recalled.product, lots);
  const contacts = await Promise.all(given.map(({ patient }) => contactOf(node, patient, recalled)));
  const missing = element("h2", { "aria-live": "polite" });
  const count = () => (missing.textContent = filled(text.reachedLeft, { count: contacts.filter((contact) => !contact?.isReached).length }));
  count();
  const item = (patient: Patient, at: number) => {
    const state = element("p", { class: "told" });
    const draw = () => (state.textContent = stateOf(app, contacts[at]));
    const tell = (isReached: boolean) => app.work(async () => {
      contacts[at] = await contacted(node, patient, recalled, isReached);
      draw();
      count();
    });
    draw();
    const shown = line(app, {}, patient);
    const units = given[at]?.units ?? NaN;
    if (!Number.isNaN(units)) shown.append(pairs([text.returnsDispensed, String(units)]));
    shown.append(state);
    if (rights.may("post /fhir/{kind}")) shown.append(element("div", { class: "ways" }, button(text.reachedYes, "plain", () => tell(true)), button(text.reachedNo, "plain", () => tell(false))));
    return shown;
  };
  const [records, packs] = [given.reduce((sum, { count }) => sum + count, 0), counted(own, "dispensed")];
  return {
    title: text.reachedTitle,
    content: [
      element("p", {}, given.length > 0 ? text.reachedIntro : text.reachedNone),
      packs > records && element("p", { class: "notice" }, filled(text.reachedFewer, { count: packs - records })),
      given.length > 0 && missing,
      element("ul", { class: "found plain" }, ...given.map(({ patient }, at) => item(patient, at))),
    ],
  };
}

function stateOf({ text, language }: App, contact: Contact | undefined): string {
  return contact ? filled(contact.isReached ? text.reachedOn : text.reachedTried, { day: dayOf(contact.sent, language) }) : text.reachedOpen;
}
