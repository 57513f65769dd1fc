/** The labels of an answer's first screen in English, for the patient page and the widget. */
export const english = {
  answerTitle: "The answer",
  proofChecked: "Proof checked on this device at {time}",
  codeProduct: "Product code",
  codeSerial: "Serial number",
  codeLot: "Batch number",
  codeExpiry: "Expiry date",
  codeUnit: "Case or pallet",
  readLeaflet: "Read the leaflet",
  noLeafletReader: "The leaflet could not be opened. Reload the page, or read the printed leaflet.",
  printedBatch: "Which batch number is on your pack?",
  printedBatchHint: "After LOT or Batch. It is compared on this device.",
  printedBatchWrong: "Enter the batch number as it is printed, with up to 20 characters.",
  compareBatch: "Compare the batch",
  otherPurpose: "Checking for another reason?",
  officialLookup: "Open the official lookup",
  recheck: "Check again",
  keep: "Save to My medicines",
  kept: "Saved to My medicines",
  notKept: "This browser could not keep it.",
  keepUnknown: "Save it to be warned",
  keepUnknownWhy: "If a recall of it is entered here later, My medicines will show it.",
  ownName: "Its name (optional)",
  cabinetSoon: "Use by {day}",
};

export type AnswerWords = Record<keyof typeof english, string>;

/** The labels, and the BCP 47 tag in which dates are written. */
export interface Locale {
  text: AnswerWords;
  language: string;
}
