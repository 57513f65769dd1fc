/** Finds a local voice for a BCP 47 tag. Other voices send the text to the browser's maker, who would learn the user's medicines. */
export function voiceFor(language: string): SpeechSynthesisVoice | undefined {
  const voices = "speechSynthesis" in globalThis ? speechSynthesis.getVoices() : [];
  const local = voices.filter(
    ({ lang, localService }) => localService && primaryLanguage(lang) === primaryLanguage(language),
  );
  // Cantonese is written like Mandarin, but sounds different.
  return local.find(({ lang }) => !/HK|MO/i.test(lang)) ?? local[0];
}

/** Returns a tag's language without script and region. */
export const primaryLanguage = (tag: string): string =>
  tag
    .toLowerCase()
    .replace(/[-_].*/, "")
    .replace("cmn", "zh");
