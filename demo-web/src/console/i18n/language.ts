import dayjs from "dayjs";
import "dayjs/locale/zh-cn.js";
import { useSyncExternalStore } from "react";
import { catalogueOf } from "@medproof/verify/ui/language.js";
import { preferred, remember } from "../../shared/preferred.js";

/** A language of the console. */
export type Language = "en" | "zh-Hans";

let language: Language = "en";
const listeners = new Set<() => void>();
apply(catalogueOf(preferred()));

function apply(chosen: Language): void {
  language = chosen;
  document.documentElement.lang = chosen;
  dayjs.locale(chosen === "en" ? "en" : "zh-cn");
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Returns the user's language, outside components. */
export const currentLanguage = (): Language => language;

/** Returns the user's language. */
export const useLanguage = (): Language => useSyncExternalStore(subscribe, currentLanguage);

/** Switches the language and remembers the choice. */
export function setLanguage(chosen: Language): void {
  remember(chosen);
  apply(chosen);
  for (const listener of listeners) listener();
}
