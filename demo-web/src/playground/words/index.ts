import { catalogueOf } from "@medproof/verify/ui/language.js";
import { type PlaygroundWords, english } from "./en.js";
import { type FieldWords, english as englishFields } from "./fields/en.js";
import { chinese as chineseFields } from "./fields/zh-hans.js";
import { chinese } from "./zh-hans.js";

export type { PlaygroundWords } from "./en.js";
export type { FieldName, FieldWords } from "./fields/en.js";

/** The playground's labels for a BCP 47 tag. */
export function words(tag: string): PlaygroundWords {
  return catalogueOf(tag) === "zh-Hans" ? chinese : english;
}

/** What fields are called, likewise. */
export function fieldWords(tag: string): FieldWords {
  return catalogueOf(tag) === "zh-Hans" ? chineseFields : englishFields;
}
