// Labels for leaflets. The browser supplies the names of languages and markets.

import { displayName } from "@medproof/verify/ui/leaflet/locale.js";
import { printable } from "@medproof/verify/ui/printable.js";
import { localName } from "../../api/queries.js";
import type { Language } from "../../i18n/language.js";
import { translator } from "../../i18n/messages.js";
import type { LeafletSummary } from "./api.js";
import { MESSAGES } from "./messages.js";

interface Choice {
  value: string;
  label: string;
}

/** Names a leaflet's language and market. */
export function editionText(leaflet: LeafletSummary, language: Language): string {
  const market = leaflet.market
    ? displayName(language, "region", leaflet.market)
    : translator(MESSAGES, language)("allMarkets");
  return `${displayName(language, "language", leaflet.language)} · ${market}`;
}

/** Names a leaflet's version, language, market and batches. */
export function versionText(leaflet: LeafletSummary, language: Language): string {
  const t = translator(MESSAGES, language);
  return [
    t("versionNumber", { version: leaflet.version }),
    editionText(leaflet, language),
    printable(leaflet.lots.join(", ")) || t("allBatches"),
  ].join(" · ");
}

/** Names a leaflet's publisher. */
export const publisherName = (leaflet: LeafletSummary, language: Language): string =>
  localName({ name_en: leaflet.publisher_en, name_zh: leaflet.publisher_zh }, language);

/** Lists the languages, with Chinese and English first. */
export function languageChoices(language: Language): Choice[] {
  const others = [...LETTER_PAIRS, "fil"].filter((code) => code !== "zh" && code !== "en" && isCanonical(code));
  return [...choices(language, "language", ["zh-Hans", "zh-Hant", "en"]), ...choices(language, "language", others)];
}

/** Lists the countries and regions. */
export function marketChoices(language: Language): Choice[] {
  const codes = LETTER_PAIRS.map((code) => code.toUpperCase());
  return choices(
    language,
    "region",
    codes.filter((code) => isCanonical(`und-${code}`) && !NOT_MARKETS.includes(code)),
  );
}

/** Returns the codes that the browser can name, sorted by name. */
function choices(language: Language, type: "language" | "region", codes: string[]): Choice[] {
  const names = new Intl.DisplayNames(language, { type, fallback: "none" });
  const named = codes
    .filter((code) => names.of(code))
    .map((value) => ({ value, label: `${names.of(value)} (${value})` }));
  return named.toSorted((a, b) => a.label.localeCompare(b.label, language));
}

/** Returns false for a retired code, which would repeat its successor's name. */
const isCanonical = (tag: string): boolean => Intl.getCanonicalLocales(tag)[0] === tag;

const LETTERS = [..."abcdefghijklmnopqrstuvwxyz"];
const LETTER_PAIRS = LETTERS.flatMap((first) => LETTERS.map((second) => first + second));

/** Groups of countries and test codes, which no device reports as its country. */
const NOT_MARKETS = ["EU", "EZ", "QO", "UN", "XA", "XB", "ZZ"];
