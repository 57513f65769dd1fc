import { day } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { pairs } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "./app.js";

/** What was read from the code in hand: plain text, and nothing of it is a link. */
export function codeView({ session: { scan, read, evidence }, text, language }: App): HTMLElement | null {
  const [reading, ...others] = (evidence?.scan ?? read)?.readings ?? [];
  if (!reading || others.length > 0) return scan ? pairs([text.codeRead, shortened(scan)]) : null;
  const { products, serial, lot, expiry_day, sscc, host } = reading;
  return element("div", { class: "code-values" },
    pairs(
      [text.codeProduct, products[0]?.replace(/^\d+:/, "")],
      [text.codeSerial, serial],
      [text.codeLot, lot],
      [text.codeExpiry, expiry_day === null ? null : day(language, expiry_day)],
      [text.codeUnit, sscc],
    ),
    isOtherHost(host) && element("p", { class: "notice" }, filled(text.codeHost, { host: shortened(host) })));
}

/** Returns true if a code links to another site. A link to this site needs no note: the user may just have opened it. */
export const isOtherHost = (host: string | null): host is string => host !== null && host.toLowerCase() !== location.host;

/** What is long in groups of four, for the eye alone: copied or read aloud, nothing stands between them. */
export function inGroups(text: string): HTMLElement[] {
  const groups = text.length > 8 ? shortened(text).match(/.{1,4}/gu) : [text];
  return (groups ?? []).map((group) => element("span", {}, group));
}

/** Something to look at, however long it is. Control characters are shown as such. */
export function shortened(text: string): string {
  const visible = text.replace(/[\u0000-\u001f]/g, (control) => String.fromCharCode(0x2400 + control.charCodeAt(0)))
    .replace(/[\u007f-\u009f\u200b-\u200f\u202a-\u202e\u2066-\u2069]/g, "\ufffd");
  return visible.length > LONGEST ? `${visible.slice(0, LONGEST)}…` : visible;
}

const LONGEST = 120;
