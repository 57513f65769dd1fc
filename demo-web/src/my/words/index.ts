import { catalogueOf } from "@medproof/verify/ui/language.js";
import { type MyWords, english } from "./en.js";
import { chinese } from "./zh-hans.js";

/** The page's labels for a BCP 47 tag. */
export function words(tag: string): MyWords {
  return catalogueOf(tag) === "zh-Hans" ? chinese : english;
}
