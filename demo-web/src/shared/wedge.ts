/**
 * A scanner that types what it reads, as a keyboard does: fast, with Enter or Tab at the end.
 *
 * It writes the separator GS as the character itself, as Ctrl and `]`, as F8, or as Alt with 029 on the number pad.
 */
export class Wedge {
  readonly #take: (scan: string) => void;
  readonly #shortest: number;
  #text = "";
  #lastMs = 0;
  #lastTypedMs = -Infinity;
  #firstMs = 0;
  #altDigits = "";

  /** `take` gets each scan of at least `shortest` characters. */
  constructor(take: (scan: string) => void, shortest = SHORTEST) {
    [this.#take, this.#shortest] = [take, shortest];
  }

  /** Listens to the keys of the whole page. What is typed into a field for several codes stays there. */
  listen(to: Document): void {
    to.addEventListener("keydown", (event) => {
      if (event.target instanceof HTMLTextAreaElement) return this.#write(event, event.target);
      if (!this.key(event, event.timeStamp)) return;
      event.preventDefault();
      event.stopImmediatePropagation();
    }, { capture: true });
    to.addEventListener("keyup", (event) => event.key === "Alt" && this.#endAlt(), { capture: true });
  }

  /** One key; whether it ended a scan. */
  key(event: Pick<KeyboardEvent, "key" | "code" | "ctrlKey" | "altKey">, nowMs: number): boolean {
    // The next code may come right behind the last one.
    if ((this.#text + this.#altDigits) === "" || nowMs - this.#lastMs > LONGEST_GAP_MS) this.#begin(nowMs);
    this.#lastMs = nowMs;
    if (event.key === "Enter" || event.key === "Tab") return this.#end(nowMs);
    if (event.altKey && /^(Numpad|Digit)\d$/.test(event.code)) this.#altDigits += event.code.slice(-1);
    else this.#text += character(event);
    return false;
  }

  /** Keys that mean something else in a field: the separator, and the Tab of a scanner, which comes as fast as its letters. */
  #write(event: KeyboardEvent, field: HTMLTextAreaElement): void {
    const isScanned = event.timeStamp - this.#lastTypedMs < MEAN_GAP_MS;
    // Only a character can precede a scanner's Tab. Otherwise a held Tab key would never leave the field.
    this.#lastTypedMs = character(event) ? event.timeStamp : -Infinity;
    const sign = character(event) === GS ? GS : event.key === "Tab" && isScanned ? "\n" : "";
    if (!sign) return;
    event.preventDefault();
    field.setRangeText(sign, field.selectionStart, field.selectionEnd, "end");
    field.dispatchEvent(new Event("input"));
  }

  #begin(nowMs: number): void {
    this.#text = "";
    this.#altDigits = "";
    this.#firstMs = nowMs;
  }

  #endAlt(): void {
    if (Number(this.#altDigits) === 29) this.#text += GS;
    this.#altDigits = "";
  }

  #end(nowMs: number): boolean {
    const text = this.#text;
    const isFast = nowMs - this.#firstMs <= text.length * (text.length < SHORTEST ? SHORT_GAP_MS : MEAN_GAP_MS);
    this.#begin(nowMs);
    if (text.length < this.#shortest || !isFast) return false;
    this.#take(text);
    return true;
  }
}

function character({ key, ctrlKey, altKey }: Pick<KeyboardEvent, "key" | "ctrlKey" | "altKey">): string {
  if (key === "F8" || (ctrlKey && key === "]")) return GS;
  return key.length === 1 && !ctrlKey && !altKey ? key : "";
}

const GS = "\u001d";

/** Nobody types as fast as this for so long. */
const MEAN_GAP_MS = 50;
const LONGEST_GAP_MS = 300;
/** A few letters may be typed fast, but not as fast as this. */
const SHORT_GAP_MS = 30;
const SHORTEST = 8;
