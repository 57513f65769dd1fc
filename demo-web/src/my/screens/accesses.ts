import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { type Access, type AuditEvent, together } from "../../shared/hospital/accesses.js";
import { dayOf } from "../../shared/hospital/days.js";
import { type Bundle, resources } from "../../shared/hospital/fhir.js";
import type { Me } from "../../shared/hospital/node.js";
import type { App, Shown } from "../app.js";
import { nextOf } from "../records.js";
import type { MyWords } from "../words/en.js";

/** Who had the patient's data, and why, the newest first. */
export async function accesses(app: App): Promise<Shown> {
  const { text, node, mine } = app;
  const me = await node.get<Me>("/v1/me");
  const list = element("ul", { class: "packs", id: "accesses" });
  let next: string | undefined = `/fhir/AuditEvent?patient=${encodeURIComponent(mine.patient)}`;
  const add = async () => {
    if (next === undefined) return;
    const bundle: Bundle<AuditEvent> = await node.get<Bundle<AuditEvent>>(next);
    const items = together(resources(bundle)).map((access) => item(app, access, access.who === me.subject));
    list.append(...items);
    next = nextOf(bundle);
    more.hidden = next === undefined;
    items[0]?.setAttribute("tabindex", "-1");
    if (list.isConnected) items[0]?.focus();
  };
  const more = button(text.showOlder, "plain", () => app.work(add));
  await add();
  return {
    title: text.accessesTitle,
    content: [element("p", {}, text.accessesWhat), list.childElementCount > 0 ? list : element("p", {}, text.nothing), more, element("p", { class: "hint" }, text.accessesAsk)],
  };
}

function item({ text, language }: App, { recorded, who, purpose, deeds }: Access, isMe: boolean): HTMLElement {
  const lines = [...deeds].map(([action, kinds]) => {
    const things = new Intl.ListFormat(language).format([...kinds].map((kind) => text[KINDS[kind] ?? "aRecord"]));
    return element("p", {}, filled(text[ACTIONS[action] ?? "didOther"], { things }));
  });
  return element("li", {}, element("h2", {}, dayOf(recorded, language)),
    element("p", {}, element("strong", {}, isMe ? text.accessMe : who || text.accessNobody)), element("p", {}, text[PURPOSES[purpose] ?? "whyNone"]), ...lines);
}

const ACTIONS: Record<string, keyof MyWords> = { C: "didEnter", R: "didRead", U: "didChange", E: "didShow", invite: "didInvite" };

const KINDS: Record<string, keyof MyWords> = { Patient: "aPatient", MedicationDispense: "aMedicine", Immunization: "aVaccine" };

/** HL7's codes for why somebody uses health data. */
const PURPOSES: Record<string, keyof MyWords> = { TREAT: "whyTreatment", ETREAT: "whyEmergency", HOPERAT: "whyHospital", PATRQT: "whyRequest" };
