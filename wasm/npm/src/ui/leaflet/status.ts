// Says who published a leaflet, how current it is, or why there is none.

import type { LeafletPublication } from "../../index.js";
import { type Catalogue, day, moment, sentence } from "../../explain.js";
import type { LeafletAnswer } from "../../flow/index.js";
import { type Child, element } from "../dom.js";
import { filled } from "../language.js";
import { nameIn } from "../product.js";
import { primaryLanguage } from "../voice.js";
import { displayName, editionName, type Locale } from "./locale.js";

/** Builds a caution that is printed and read aloud with the leaflet. */
export const caution = (id: string, words: string): HTMLElement => element("p", { id, class: "caution" }, words);

/** Builds the lines above a published leaflet. */
export function provenance(
  locale: Locale,
  catalogue: Catalogue,
  answer: LeafletAnswer,
  publication: LeafletPublication,
): Child[] {
  const { text, language } = locale;
  const { edition, version } = publication;
  const role = sentence(
    catalogue,
    `role.${publication.role}` in catalogue ? `role.${publication.role}` : "role.other",
  ).title;
  const name = nameIn(language, { name_en: publication.publisher_en, name_zh: publication.publisher_zh }) || role;
  const facts = [
    role,
    filled(text.version, { version }),
    editionName(locale, edition),
    ...(answer.lot === null ? [] : [filled(text.batch, { lot: answer.lot })]),
  ];
  const isAdmitted = answer.alerts?.publisher_admitted ?? null;
  const alert = (name: string) => sentence(catalogue, `answer.leaflet.${name}`).title;
  const isForeign = primaryLanguage(edition.language) !== primaryLanguage(language);
  return [
    !answer.is_current && savedNote(locale, catalogue, answer, text.saved),
    isAdmitted === false && caution("suspended", alert("publisher-barred")),
    (answer.alerts?.any_safety_version ?? 0) > version && caution("other-safety", alert("other-language")),
    answer.varies_by_batch && answer.lot === null && caution("varies", text.variesByBatch),
    element(
      "div",
      { id: "provenance" },
      element("p", { id: "published" }, filled(text.published, { name, day: day(language, publication.day) })),
      element("p", {}, facts.join(" · ")),
      publication.safety_version === version && element("p", { id: "safety" }, text.safetyChange),
      answer.is_current && element("p", { id: "current" }, withTime(locale, text.current, answer)),
      isAdmitted === null && element("p", {}, alert("publisher-unchecked")),
      isForeign &&
        element(
          "p",
          { id: "foreign" },
          filled(text.otherLanguage, { language: displayName(language, "language", edition.language) }),
        ),
    ),
  ];
}

/** Builds the message in place of a leaflet. `answer` is null if the lookup itself failed. */
export function absence(locale: Locale, catalogue: Catalogue, answer: LeafletAnswer | null): HTMLElement {
  const [title, ...lines] = absenceLines(locale, catalogue, answer);
  const isSaved = answer !== null && answer.status !== "not-proved" && !answer.is_current;
  return element(
    "div",
    { id: "absence" },
    element("h2", {}, title ?? null),
    isSaved && savedNote(locale, catalogue, answer, locale.text.savedStatus),
    ...lines.map((line) => line !== null && element("p", {}, line)),
  );
}

function absenceLines({ text }: Locale, catalogue: Catalogue, answer: LeafletAnswer | null): (string | null)[] {
  if (!answer) return [text.notLoaded, text.usePrinted];
  if (answer.status === "none") return [text.none, text.usePrinted];
  if (answer.status === "unknown-product") return [text.unknownProduct, text.usePrinted];
  if (answer.status === "other-batches" && answer.lot === null) return [text.needsBatch, text.variesByBatch];
  if (answer.status === "other-batches")
    return [text.otherBatches, answer.editions.length > 1 ? text.chooseEdition : text.usePrinted];
  const { code, title, detail, next } = sentence(catalogue, answer.reason ?? "leaflet.no-answer");
  // The advice of other codes is about packs.
  return code.startsWith("leaflet.") ? [title, detail, next] : [text.notVerified, title, text.usePrinted];
}

function savedNote(locale: Locale, catalogue: Catalogue, answer: LeafletAnswer, label: string): HTMLElement {
  const { code, title, detail } = sentence(catalogue, answer.reason ?? "leaflet.no-answer");
  const cause = code === "leaflet.no-answer" ? "" : ` ${detail ?? title}`;
  return caution("saved", withTime(locale, label, answer) + cause);
}

const withTime = ({ language }: Locale, label: string, { time_ms: timeMs }: LeafletAnswer): string =>
  filled(label, { time: timeMs === null ? "–" : moment(language, timeMs) });
