import type { Assessment } from "@medproof/verify/answer";
import { listLines } from "@medproof/verify/ui/answer/list_lines.js";
import { toneShape } from "@medproof/verify/ui/answer/panel.js";
import { element, shape } from "@medproof/verify/ui/dom.js";
import { button, pairs } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { printable } from "@medproof/verify/ui/printable.js";
import { unbroken } from "@medproof/verify/ui/unbroken.js";
import { type Finding, lotOf, productOf } from "../shared/hospital/batches.js";
import { dayOf } from "../shared/hospital/days.js";
import { type Entry, whatIn } from "../shared/hospital/fhir.js";
import { quantityIn } from "../shared/hospital/units.js";
import type { App } from "./app.js";
import { codeToCheck, type Judged } from "./judged.js";
import { whenOf } from "./records.js";

/** A medicine in a list: what it is, since when, and what to know about it today. */
export function medicineItem(app: App, judged: Judged): HTMLElement {
  const { text, go } = app;
  const { entry } = judged;
  const answer = withNotes(app, judged);
  const name = judged.name || nameIn(app, entry);
  const more = button(text.moreAbout, "link", () => go("medicine", { entry }));
  more.setAttribute("aria-label", `${text.moreAbout}: ${printable(name)}`);
  return element("li", { class: answer.tone },
    element("div", { class: "head" }, toneShape(answer), element("div", {}, element("h3", {}, ...unbroken(name)), element("p", { class: "status" }, answer.headline))),
    element("div", { class: "findings" }, ...listLines(answer), element("p", { class: "hint values" }, ...givenWithBatch(app, entry).split(" · ").map((part) => element("span", {}, part)),
      answer.item?.serial ? element("span", {}, `${text.codeSerial} ${answer.item.serial}`) : null)),
    element("div", { class: "actions" }, more));
}

/** Adds what only this page knows: a record without a code to check, or an unpublished notice. */
export function withNotes({ text }: App, { entry, answer, isPublished }: Judged): Assessment {
  if (codeToCheck(entry) !== null || answer.tone !== "cannot-tell") return { ...answer, lines: [...answer.lines, ...(isPublished ? [] : [text.noticeUnpublished])] };
  const isAsked = productOf(entry) !== undefined && lotOf(entry) !== "" && answer.replies.hospital?.unreachable === false;
  return { ...answer, headline: text.noPack, lines: [...answer.lines, ...(isAsked ? [text.noBatchRecall] : [])], next: null };
}

export function vaccineItem(app: App, entry: Entry): HTMLElement {
  const { text } = app;
  return element("li", {}, element("h3", {}, nameIn(app, entry)), element("p", {}, given(app, entry)), pairs([text.lot, lotIn(entry)]));
}

/** Builds the warning about a vaccination whose batch was recalled, or may have been. */
export function recalledVaccine(app: App, entry: Entry, finding: Finding | undefined): HTMLElement | false {
  if (!finding?.is_recalled && !finding?.is_possibly_recalled) return false;
  const { text } = app;
  const tone = finding.is_recalled ? "bad" : "warn";
  const title = finding.is_recalled ? text.vaccineRecalled : text.vaccinePossiblyRecalled;
  const lines = [`${nameIn(app, entry)} · ${given(app, entry)}`, text.vaccineRecalledNext];
  return element("div", { class: `head ${tone} tile` }, shape(tone), element("div", {}, element("h2", {}, title), ...lines.map((line) => element("p", {}, line))));
}

/** What a record calls what was given. */
export const nameIn = ({ text }: App, entry: Entry): string => whatIn(entry) || text.noName;

export const lotIn = (entry: Entry): string | undefined => lotOf(entry) || undefined;

export function given({ text, language }: App, entry: Entry): string {
  const day = dayOf(whenOf(entry), language);
  return [day ? filled(text.givenOn, { day }) : text.givenSometime, quantityIn(entry, language)].filter(Boolean).join(" · ");
}

/** Adds the batch, which tells two packs of one medicine apart. */
export const givenWithBatch = (app: App, entry: Entry): string => given(app, entry) + (lotIn(entry) ? ` · ${app.text.lot} ${lotIn(entry)}` : "");
