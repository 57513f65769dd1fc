// The texts and the date format that the verifier uses to word an answer.

import { day } from "../dates.js";
import { problem, VerifyError } from "../error.js";
import type { Catalogue, Message } from "../explain.js";
import type { assess } from "../glue/medproof_wasm.js";

export type Locale = Parameters<typeof assess>[1];

export function localeOf(language: string, messages: Catalogue): Locale {
  const tag = languageTag(language);
  return {
    isChinese: isChinese(tag),
    text: (code, field) => messages[code]?.[field as keyof Message],
    date: (count) => day(tag, count),
    get utcOffsetSeconds(): number {
      return new Date().getTimezoneOffset() * -60;
    },
  };
}

/** Returns the canonical BCP 47 tag. Also accepts `zh_CN`. */
export function languageTag(language: string): string {
  try {
    return new Intl.Locale(language.replace(/_/g, "-")).toString();
  } catch {
    throw new VerifyError(problem("argument.language"));
  }
}

export const isChinese = (tag: string): boolean => /^zh\b/.test(tag);
