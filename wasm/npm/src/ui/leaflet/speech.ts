import { element } from "../dom.js";
import { button } from "../fields.js";
import { filled } from "../language.js";
import { primaryLanguage, voiceFor } from "../voice.js";
import { displayName, type Locale } from "./locale.js";

/** An element to read aloud, and the language of its text. */
export interface Passage {
  block: Element;
  language: string;
}

/** Reads passages aloud one by one with local voices, and highlights the current one. */
export class Speech {
  public readonly button: HTMLElement;
  public readonly status = element("p", { id: "speech-status", role: "status" });
  readonly #locale: Locale;
  /** Browsers drop the events of an utterance that nothing refers to. */
  #current: { utterance: SpeechSynthesisUtterance; block: Element } | null = null;

  public constructor(locale: Locale, language: string, passages: () => Passage[]) {
    this.#locale = locale;
    this.button = button(
      "",
      "",
      () => {
        this.status.textContent = "";
        if (this.#current) this.stop();
        else if (voiceFor(language)) this.#start(passages());
        else
          this.status.textContent = filled(locale.text.noVoice, {
            language: displayName(locale.language, "language", language),
          });
      },
      "speak",
    );
    this.#drawButton();
    // Some browsers load their voices only after the first request.
    voiceFor(language);
  }

  public stop(): void {
    if (!this.#current) return;
    this.#current.block.classList.remove("spoken");
    this.#current = null;
    speechSynthesis.cancel();
    this.#drawButton();
  }

  #start(passages: Passage[]): void {
    speechSynthesis.cancel();
    this.#speak(utterances(passages));
    this.#drawButton();
  }

  #speak(queue: ReturnType<typeof utterances>): void {
    const { value: next } = queue.next();
    if (!next) {
      this.stop();
      return;
    }
    this.#current?.block.classList.remove("spoken");
    this.#current = next;
    next.block.classList.add("spoken");
    next.utterance.addEventListener("end", () => {
      if (this.#current === next) this.#speak(queue);
    });
    next.utterance.addEventListener("error", () => {
      if (this.#current !== next) return;
      this.stop();
      this.status.textContent = this.#locale.text.aloudFailed;
    });
    speechSynthesis.speak(next.utterance);
  }

  #drawButton(): void {
    const { aloud, aloudStop } = this.#locale.text;
    this.button.textContent = this.#current ? aloudStop : aloud;
    this.button.classList.toggle("active", this.#current !== null);
  }
}

function* utterances(
  passages: Passage[],
): Generator<{ utterance: SpeechSynthesisUtterance; block: Element }, undefined> {
  for (const { block, language } of passages) {
    const voice = voiceFor(language);
    if (!voice) continue;
    for (const part of spokenText(block, language).match(SPEECH_PART) ?? []) {
      if (part.trim() !== "")
        yield {
          block,
          utterance: Object.assign(new SpeechSynthesisUtterance(part.trim()), { voice, lang: voice.lang }),
        };
    }
  }
}

/** Returns the words for a node. Raised and lowered text is set apart, so that 10⁹ is never read as 109. */
function spokenText(node: Node, language: string): string {
  const raised = (text: string) => ` ${SUPERSCRIPT[primaryLanguage(language)] ?? "^"} ${text}, `;
  if (!(node instanceof Element))
    return (node.textContent ?? "").replace(/[⁺⁻]?[⁰¹²³⁴-⁹]+/g, (digits) => raised(digits.normalize("NFKC")));
  const text = [...node.childNodes].map((child) => spokenText(child, language)).join("");
  if (node.matches("sup") && /\d/.test(text)) return raised(text);
  return node.matches("sup, sub, br, canvas, .placeholder") ? ` ${node.getAttribute("aria-label") ?? text} ` : text;
}

/** The longest text for one utterance, which ends at a sentence if it can. Android refuses more than 4,000 characters. */
const SPEECH_PART = /.{1,1000}(?:$|[.!?]\s|[。！？；])|.{1,1000}[\s，]|.{1,1000}/gsu;

/** The word for raised text. It may be a power or a footnote, so the word names neither. */
const SUPERSCRIPT: Record<string, string> = {
  en: "superscript",
  zh: "上标",
  de: "hochgestellt",
  es: "superíndice",
  fr: "exposant",
  it: "apice",
  ja: "上付き",
  pt: "sobrescrito",
};
