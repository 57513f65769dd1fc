import type { Reading, Verifier } from "@medproof/verify";
import type { Assessment } from "../shared/answer/assess.js";
import { filled } from "../shared/language.js";
import type { Words } from "./words.js";

/** The product code that a page names, without what people write between its digits. */
export function bare(typed: string | null): string {
  return (typed ?? "").replaceAll(/[\s\p{Pd}]/gu, "");
}

/** How the code of the page's product reads; undefined if it names no product. */
export function soldAs(verifier: Verifier, code: string): Reading | undefined {
  const { readings } = verifier.parseScan(code);
  return readings.find(({ products }) => products.length > 0);
}

/** Returns true if `code` has the length of a GTIN, but not its check digit. */
export function hasWrongCheckDigit(verifier: Verifier, code: string): boolean {
  return /^(\d{8}|\d{12,14})$/.test(code) && soldAs(verifier, `(01)${code.padStart(14, "0")}`) === undefined;
}

/** Returns the assessment of a code that is not, or may not be, the product that the page sells; else null. Nothing in it has a tick. */
export function compareWithSold(
  text: Words,
  sold: Reading,
  readings: Reading[],
  { summary, explanation, question }: Assessment,
): Assessment | null {
  const [own = ""] = sold.products;
  const found = readings.flatMap(({ products }) => products);
  if (readings.length === 0 || found.includes(own)) return null;
  // Codes of another kind, such as Chinese trace codes, cannot be compared.
  const other = found.find((product) => product[0] === own[0]);
  const mayTurnGreen = summary.tone === "ok" || question !== null;
  if (other === undefined && !mayTurnGreen) return null;
  const detail =
    other === undefined ? [] : [filled(text.otherProductDetail, { sold: own.slice(2), found: other.slice(2) })];
  const checks = explanation.checks.map((check) =>
    check.answer.severity === "ok" ? { ...check, answer: { ...check.answer, severity: "note" as const } } : check,
  );
  return {
    summary: {
      tone: other === undefined ? "cannot-tell" : "bad",
      code: null,
      headline: other === undefined ? text.unclearProduct : text.otherProduct,
      // The mismatch must not hide a recall or any other finding.
      lines: [
        ...detail,
        ...([text.noRecall, text.noRecallRecorded].includes(summary.headline) ? [] : [summary.headline]),
      ],
      next: { title: text.next, text: text.otherProductNext },
    },
    explanation: { ...explanation, checks, reasons: summary.tone === "ok" ? [] : explanation.reasons },
    question: null,
  };
}
