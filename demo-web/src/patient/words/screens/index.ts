import { catalogueOf } from "@medproof/verify/ui/language.js";
import type { App } from "../../app.js";
import type { PageWords } from "../index.js";
import { english, type ScreenWords } from "./en.js";
import { chinese } from "./zh-hans.js";

/** Returns the page's labels and those of the screens that are loaded on demand. */
export function screenWords({ text, language }: Pick<App, "text" | "language">): PageWords & ScreenWords {
  const words = cache.get(text) ?? { ...text, ...(catalogueOf(language) === "en" ? english : chinese) };
  cache.set(text, words);
  return words;
}

/** A list of thousands of packs asks once for each. */
const cache = new WeakMap<PageWords, PageWords & ScreenWords>();
