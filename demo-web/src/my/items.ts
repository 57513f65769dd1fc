import { RECORDED } from "../shared/answer/recorded.js";
import { element, shape } from "../shared/dom.js";
import { button, pairs } from "../shared/fields.js";
import { lotOf } from "../shared/hospital/batches.js";
import { dayOf } from "../shared/hospital/days.js";
import { type Entry, whatIn } from "../shared/hospital/fhir.js";
import { quantityIn } from "../shared/hospital/units.js";
import { filled } from "../shared/language.js";
import { printable } from "../shared/printable.js";
import type { App } from "./app.js";
import { isRecorded, type Judged, scanIn } from "./judged.js";
import { whenOf } from "./records.js";
import type { MyWords } from "./words/en.js";

/** A medicine in a list: what it is, since when, and what to know about it today. */
export function medicineItem(app: App, judged: Judged): HTMLElement {
  const { text, go } = app;
  const { entry, answer, notes = [] } = judged;
  const name = nameIn(app, entry);
  const more = button(text.moreAbout, "link", () => go("medicine", { entry }));
  more.setAttribute("aria-label", `${text.moreAbout}: ${printable(name)}`);
  const [first, ...others] = scanIn(entry) === null && answer.severity === "cannot-tell" ? [text.noPack, text.uncheckedWhat] : told(text, judged);
  return element("li", { class: answer.severity },
    element("div", { class: `head ${answer.severity}` }, shape(answer.severity), element("div", {},
      element("h3", {}, name), element("p", {}, given(app, entry)))),
    element("p", {}, element("strong", {}, first ?? "")),
    ...[...others, ...notes].map((line) => element("p", {}, line)),
    more);
}

/** What is known, why, and what to do: as much as matters to whoever has the medicine at home. */
function told(text: MyWords, judged: Judged): (string | null)[] {
  const { answer, reasons } = judged;
  const { title, detail, next, severity } = answer;
  const why = reasons.map((reason) => reason.title);
  if (severity === "ok" && isRecorded(judged)) return [text.noRecallRecorded, text.manufacturerAbsent, ...why];
  if (severity === "ok") return [text.good, ...why];
  if (severity === "cannot-tell") return [title, ...why, text.uncheckedWhat, text.uncheckedNext];
  // What to do about a recall is not what to do about a medicine that has expired.
  if (severity === "bad") return [title, ...why, reasons[0]?.next ?? next];
  const isExplained = severity === "warn" && reasons.some(({ code }) => code !== RECORDED);
  return isExplained ? [title, ...why, next] : [title, detail, ...why, next];
}

export function vaccineItem(app: App, entry: Entry): HTMLElement {
  const { text } = app;
  return element("li", {}, element("h3", {}, nameIn(app, entry)), element("p", {}, given(app, entry)), pairs([text.lot, lotIn(entry)]));
}

/** Builds the warning about a vaccination whose batch was recalled. */
export function recalledVaccine(app: App, entry: Entry): HTMLElement {
  const { text } = app;
  const lines = [`${nameIn(app, entry)} · ${given(app, entry)}`, text.vaccineRecalledNext];
  return element("div", { class: "head bad" }, shape("bad"), element("div", {}, element("h2", {}, text.vaccineRecalled), ...lines.map((line) => element("p", {}, line))));
}

/** What a record calls what was given. */
export const nameIn = ({ text }: App, entry: Entry): string => whatIn(entry) || text.noName;

export const lotIn = (entry: Entry): string | undefined => lotOf(entry) || undefined;

export function given({ text, language }: App, entry: Entry): string {
  const day = dayOf(whenOf(entry), language);
  return [day ? filled(text.givenOn, { day }) : text.givenSometime, quantityIn(entry, language)].filter(Boolean).join(" · ");
}
