import { button } from "@medproof/verify/ui/fields.js";
import { voiceFor } from "@medproof/verify/ui/voice.js";
import type { App } from "./app.js";

/** A button that reads `lines` aloud, and stops; it is there only where the device itself has a voice for the language. */
export function aloud({ text, language }: App, lines: () => string[]): HTMLElement {
  // Held until the last line has ended: browsers forget lines that nobody holds, and with them that they ended.
  let said: SpeechSynthesisUtterance[] = [];
  const say = (next: string[]) => {
    hush();
    const voice = voiceFor(language);
    said = next.map((line) => Object.assign(new SpeechSynthesisUtterance(line), voice && { voice, lang: voice.lang }));
    const last = said.at(-1);
    // One that was stopped ends too, when others may be read.
    last?.addEventListener("end", () => last === said.at(-1) && say([]));
    for (const line of said) speechSynthesis.speak(line);
    made.textContent = last ? text.aloudStop : text.aloud;
  };
  const made = button(text.aloud, "plain", () => say(said.length > 0 ? [] : lines()), "aloud");
  const offer = () => void (made.hidden = !voiceFor(language));
  offer();
  // Some browsers look for their voices when they are first asked.
  globalThis.speechSynthesis?.addEventListener?.("voiceschanged", offer);
  return made;
}

/** Nobody is read to who has gone on. */
export function hush(): void {
  globalThis.speechSynthesis?.cancel();
}
