import { catalogueOf } from "@medproof/verify/ui/language.js";
import { type SampleWords, english } from "./en.js";
import { chinese } from "./zh-hans.js";

/** Returns the labels for a BCP 47 tag. */
export function words(tag: string): SampleWords {
  return catalogueOf(tag) === "en" ? english : chinese;
}
