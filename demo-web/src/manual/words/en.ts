/** The English labels of the front page's sample. */
export const english = {
  packs: "Sample packs",
  good: "On the shelf",
  barcode: "Barcode only",
  dispensed: "Already dispensed",
  expired: "Expired",
  unregistered: "Invented serial",
  unknown: "Unknown medicine",
  code: "The code that gives this answer",
  recall: "Recall the batch on the shelf",
  reset: "Start again",
  failed: "The library could not be loaded. Open this page from a web server, and check the connection.",
  again: "Try again",
};

/** The labels in any language. */
export type SampleWords = typeof english;
