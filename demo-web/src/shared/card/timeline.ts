import type { Happening, MemberInfo, Opened, ProductInfo } from "@medproof/verify";
import { type Catalogue, day, sentence } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { type IconName, icon } from "@medproof/verify/ui/icon.js";
import { filled } from "@medproof/verify/ui/language.js";
import { nameIn } from "@medproof/verify/ui/product.js";
import type { CardWords } from "./words/en.js";

/** What a bundle proved: names, and what happened as a picture and in words. */
export function opened(words: CardWords, catalogue: Catalogue, language: string, { product, issuer, timeline, refused }: Opened): HTMLElement {
  const made = element("div", { class: "opened", tabindex: "-1" }, names(words, language, product, issuer));
  for (const code of refused) {
    const { title, detail } = sentence(catalogue, code);
    made.append(element("p", {}, element("strong", {}, title), " ", detail));
  }
  if (!timeline || timeline.length === 0) {
    made.append(element("p", {}, words.happenedNone));
    return made;
  }
  // Packing and unpacking are warehouse routine, which tells a patient nothing.
  const shown = timeline.filter(({ kind }, index) => index === 0 || !PACKING.includes(kind));
  const label = filled(words.happenedPicture, {
    count: String(shown.length),
    first: day(language, timeline[0]?.day ?? 0),
    last: day(language, shown.at(-1)?.day ?? 0),
  });
  const steps = shown.map((happening, index) => step(words, catalogue, language, happening, happening.role !== shown[index - 1]?.role));
  made.append(element("ol", { class: "events", part: "picture", "aria-label": label }, ...steps), element("p", { class: "quiet" }, shown.length < timeline.length ? words.happenedAbridged : words.happenedAll));
  return made;
}

function names(words: CardWords, language: string, product: ProductInfo | null, issuer: MemberInfo | null): HTMLElement {
  const line = (label: string, value: string) => element("div", {}, element("dt", {}, label), element("dd", {}, value));
  const medicine = product && [nameIn(language, product), product.strength, product.pack_size, product.holder].filter(Boolean).join(" · ");
  return element("dl", {}, medicine ? line(words.medicine, medicine) : null, issuer && line(words.maker, nameIn(language, issuer)));
}

/** Builds one step of the journey. The first step at each kind of place names it and shows its icon. */
function step(words: CardWords, catalogue: Catalogue, language: string, { kind, role, day: on }: Happening, isNewPlace: boolean): HTMLElement {
  const known = (code: string, fallback: string) => sentence(catalogue, code in catalogue ? code : fallback);
  const { title, severity } = known(`event-kind.${kind}`, "event-kind.other");
  const everyday = EVERYDAY[kind];
  const symbol = severity === "bad" ? "alert" : DISPENSED.includes(kind) ? "person" : isNewPlace ? (PLACES[role] ?? "box") : null;
  const place = isNewPlace || severity === "bad" ? `${known(`role.${role}`, "role.other").title} · ` : "";
  return element("li", { class: severity }, element("span", { class: "stop" }, symbol && icon(symbol)),
    element("div", {}, element("strong", {}, everyday ? words[everyday] : title), " ", element("span", { class: "quiet" }, place + day(language, on))));
}

/** Icons by member role. */
const PLACES: Record<number, IconName> = { 1: "shield", 2: "factory", 3: "truck", 4: "cross", 5: "cross" };
const PACKING = [700, 701, 702];
const DISPENSED = [1000, 1001];

/** Everyday words for the event kinds that the catalogue names in the trade's terms. */
const EVERYDAY: Record<number, keyof CardWords> = {
  700: "stepPacked", 900: "stepShipped", 903: "stepArrived", 904: "stepStocked", 1000: "stepDispensed", 1001: "stepPartlyDispensed",
};
