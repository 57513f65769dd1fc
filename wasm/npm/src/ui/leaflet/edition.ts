import type { LeafletEdition } from "../../index.js";
import { catalogueOf } from "../language.js";

/** Returns the edition to request first. A page is in English for all who do not read Chinese, so the browser's language decides. */
export function preferredEdition(pageLanguage: string): LeafletEdition {
  const tag = catalogueOf(navigator.language) === catalogueOf(pageLanguage) ? navigator.language : pageLanguage;
  const chinese = /-(Hant|TW|HK|MO)\b/i.test(tag) && !/-Hans/i.test(tag) ? "zh-hant" : "zh-hans";
  return {
    language: catalogueOf(tag) === "en" ? tag : chinese,
    market: /-([a-z]{2})\b/i.exec(navigator.language)?.[1]?.toUpperCase() ?? "",
  };
}

/** Returns true if both are the same language and market. */
export const isSameEdition = (left: LeafletEdition, right: LeafletEdition | null | undefined): boolean =>
  left.language === right?.language && left.market === right.market;
