import { catalogueOf } from "@medproof/verify/ui/language.js";
import type { App } from "../../app.js";
import type { PageWords } from "../index.js";
import { type KeptWords, english } from "./en.js";
import { chinese } from "./zh-hans.js";

/** The page's labels and those of My medicines, which only those load who keep a pack. */
export function keptWords({ text, language }: Pick<App, "text" | "language">): PageWords & KeptWords {
  return { ...text, ...(catalogueOf(language) === "en" ? english : chinese) };
}
