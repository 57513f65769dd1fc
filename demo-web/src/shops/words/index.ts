import { catalogueOf } from "@medproof/verify/ui/language.js";
import { type ShopWords, english } from "./en.js";
import { chinese } from "./zh-hans.js";

export type { ShopWords } from "./en.js";

/** The labels for a BCP 47 tag. */
export function words(tag: string): ShopWords {
  return catalogueOf(tag) === "zh-Hans" ? chinese : english;
}
