import { element } from "../../shared/dom.js";
import type { Answered } from "../../shared/hospital/node.js";
import { filled } from "../../shared/language.js";
import type { Scans } from "../scans.js";
import type { ConsoleWords } from "../words/en.js";
import { nameOf } from "./collect.js";

/** Packs and cases with which something is not right: each with the reason and what to do. */
export function reasons(text: ConsoleWords, title: string, scans: Scans, found: { code: string; why: Answered | undefined }[], plain: Plain = PLAIN): HTMLElement[] {
  if (found.length === 0) return [];
  const items = found.map(({ code, why }) => {
    const scanned = scans.of(code);
    return element("li", {}, element("h3", {}, scanned ? nameOf(text, scanned) : code), ...linesOf(text, why, plain).map((line) => element("p", {}, line)));
  });
  return [element("h2", {}, filled(title, { count: found.length })), element("ul", { class: "packs" }, ...items)];
}

/** The node's own sentences, but where they speak of members and ledgers to somebody who stands before a pallet. */
function linesOf(text: ConsoleWords, why: Answered | undefined, plain: Plain): string[] {
  const own = plain[why?.type ?? ""];
  return own ? [text[own]] : [why?.title, why?.next].filter((line) => line !== undefined);
}

type Plain = Record<string, keyof ConsoleWords>;

const PLAIN: Plain = {
  "node.item.not-sent": "reasonNotSent",
  "rules.holder.other": "reasonNotYours",
  "rules.pack.inside-unit": "reasonInside",
  "rules.unit.inside-unit": "reasonInside",
};

/** At goods in, "active" is no good news: nobody has sent it. */
export const RECEIVING: Plain = { ...PLAIN, "rules.state.active-pack": "reasonNotUnderWay", "rules.state.active-unit": "reasonNotUnderWay" };
