import { useMemo } from "react";
import { filled } from "@medproof/verify/ui/language.js";
import { type Language, useLanguage } from "./language.js";

/** A text in English and Chinese. `{name}` is a placeholder, and `one|many` chooses by the value `count`. */
export type Text = readonly [english: string, chinese: string];

/** Values for placeholders. */
export type Values = Record<string, string | number>;

/** Returns the text with the given key in the user's language. */
export type Translate<Key extends string> = (key: Key, values?: Values) => string;

/** Declares a feature's texts. */
export const defineMessages = <Key extends string>(messages: Record<Key, Text>): Record<Key, Text> => messages;

/** Returns `text` in `language`, with its placeholders filled. */
export function translate(text: Text, language: Language, values: Values = {}): string {
  const forms = text[language === "en" ? 0 : 1].split("|");
  const { count } = values;
  const form = (count === 1 ? forms[0] : forms.at(-1)) ?? "";
  return filled(form, typeof count === "number" ? { ...values, count: count.toLocaleString("en") } : values);
}

/** Returns the translation function, outside components. */
export function translator<Key extends string>(messages: Record<Key, Text>, language: Language): Translate<Key> {
  return (key, values) => translate(messages[key], language, values);
}

/** Returns the translation function for the user's language. */
export function useMessages<Key extends string>(messages: Record<Key, Text>): Translate<Key> {
  const language = useLanguage();
  return useMemo(() => translator(messages, language), [messages, language]);
}
