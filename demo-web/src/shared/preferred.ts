// The language that a person chose, kept in the browser.

import { spoken } from "@medproof/verify/ui/language.js";

/** The tag for whoever is here: as they chose before, else as their browser prefers. */
export const preferred = (): string => spoken(remembered() ?? navigator.language);

const LANGUAGE = "language";

/** The language that a person chose here before. */
function remembered(): string | null {
  try {
    return localStorage.getItem(LANGUAGE);
  } catch {
    // There is none where a browser stores nothing for a page.
    return null;
  }
}

/** Keeps the language that a person chose. */
export function remember(language: string): void {
  try {
    localStorage.setItem(LANGUAGE, language);
  } catch {
    // Then it is asked again.
  }
}
