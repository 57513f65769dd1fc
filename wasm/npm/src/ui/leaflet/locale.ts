import type { LeafletEdition } from "../../index.js";
import { catalogueOf } from "../language.js";
import { english, type LeafletWords } from "./words/en.js";
import { chinese } from "./words/zh-hans.js";

/** The language of the reader's controls, and their labels. A leaflet has its own language. */
export interface Locale {
  language: string;
  text: LeafletWords;
}

/** Returns the reader's labels for a BCP 47 tag. */
export const localeOf = (language: string): Locale => ({
  language,
  text: catalogueOf(language) === "en" ? english : chinese,
});

/** Names a language or country in `language`, or returns its code if the browser cannot. */
export function displayName(language: string, type: "language" | "region", code: string): string {
  try {
    return new Intl.DisplayNames(language, { type }).of(code) ?? code;
  } catch {
    return code;
  }
}

/** Names an edition. Its language has its own name, which its readers recognize. */
export function editionName(locale: Locale, { language, market }: LeafletEdition): string {
  const name = displayName(language, "language", language);
  return market === "" ? name : `${name} · ${displayName(locale.language, "region", market)}`;
}

/** Returns the writing direction of a language. `dir="auto"` would be wrong for Arabic that starts with a Latin brand name. */
export function directionOf(language: string): "ltr" | "rtl" | "auto" {
  try {
    const { script } = new Intl.Locale(language).maximize();
    if (script === undefined) return "auto";
    return /^(Arab|Aran|Hebr|Thaa|Syrc|Nkoo|Adlm|Rohg)$/.test(script) ? "rtl" : "ltr";
  } catch {
    return "auto";
  }
}
