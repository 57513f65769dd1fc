// The rows below an answer, which open when pressed.

import type { Verdict } from "@medproof/verify";
import type { Assessment } from "@medproof/verify/answer";
import { type Catalogue, explain, sentence } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import type { Locale } from "@medproof/verify/ui/answer/words/en.js";
import { answerDetails, type Footnotes } from "../card/card.js";
import type { CardWords } from "../card/words/en.js";

/** Lists every reason, every check, the limits of the proof and its source. Returns null without a verdict. */
export function howChecked(
  { text, language }: Locale & { text: CardWords },
  catalogue: Catalogue,
  { purpose, replies }: Assessment,
  evidence: Answer | null,
  source: Pick<Footnotes, "fingerprint" | "recordOf">,
): HTMLElement | null {
  if (!evidence?.verdict) return null;
  const { verdict, lookup, node, proof, scan, historyShown, stored } = evidence;
  const reading = scan.readings.length === 1 ? scan.readings[0] : undefined;
  // "Not given to you" makes sense only to someone who said that they have the pack.
  const reasons = verdict.reasons.filter((code) => code !== "state.not-dispensed" || replies.purpose === "holder");
  const explanation = explain(catalogue, { ...verdict, reasons }, { purpose, language, reading });
  const limits = ["not-proved.first-load", ...(!historyShown && node !== null ? ["not-proved.history"] : [])];
  const notProved = [...explanation.notProved, ...limits.map((code) => sentence(catalogue, code))];
  // Brackets are how people type, and no repair.
  const repairs = reading?.repairs.filter((name) => name !== "brackets") ?? [];
  const notes = [
    ...repairs.map((name) => sentence(catalogue, `repair.${name}`).title),
    ...(stored ? [] : [text.notStored]),
  ];
  const footnotes = {
    ...source,
    lookup: lookup && text[lookup],
    node: node === null ? null : new URL(node).host,
    notes,
    proof,
  };
  return answerDetails(text, { ...explanation, notProved }, footnotes);
}

/** Returns true if the verdict is about something that can have a journey. */
export const hasJourney = ({ axes }: Verdict): boolean => axes.identifier === "registered" && axes.level !== "product";
