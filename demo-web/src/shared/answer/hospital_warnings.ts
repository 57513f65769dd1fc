// Warnings that rest on what hospitals entered. Every answer shows them, and they never make it red.

import type { Explanation, Sentence } from "@medproof/verify/explain";

export const RECALL_REPORTED = "state.recall-reported";

/** Returns true for the cause of a hospital's recall. Its severity is "bad", but it decides no verdict. */
export const isRecallCause = (code: string): boolean => code.startsWith("recall.reason.");

/** Returns the hospitals' warnings among `codes`: a reported recall, its cause, and then disputed details. */
export function hospitalWarnings(codes: readonly string[]): string[] {
  return [
    ...codes.filter((code) => code === RECALL_REPORTED),
    ...codes.filter(isRecallCause),
    ...codes.filter((code) => DISPUTES.includes(code)),
  ];
}

/** Returns the sentences of the hospitals' warnings, in the order of `hospitalWarnings`. */
export function hospitalSentences(reasons: Sentence[]): Sentence[] {
  const codes = hospitalWarnings(reasons.map(({ code }) => code));
  return codes.flatMap((code) => reasons.filter((reason) => reason.code === code));
}

/** Moves the hospitals' warnings to the front. */
export const hospitalWarningsFirst = (reasons: Sentence[]): Sentence[] => [
  ...new Set([...hospitalSentences(reasons), ...reasons]),
];

/** Returns the reason to show where there is room for only one. */
export function leadReason({ overall, reasons }: Explanation): Sentence {
  const isOpen = overall.severity === "warn" || overall.severity === "unknown";
  return (isOpen ? hospitalWarningsFirst(reasons) : reasons).find(({ code }) => !isRecallCause(code)) ?? overall;
}

const DISPUTES = ["agreement.expiry-differs", "issuer.details-disputed"];
