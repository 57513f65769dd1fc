import { english as answer } from "@medproof/verify/ui/answer/words/en.js";
import { english as scan } from "@medproof/verify/ui/scan/words/en.js";
import { english as page } from "../../shared/words/en.js";

/** The patient page's labels in English. What is said about a medicine stands in the message catalogue of the verifier. */
export const english = {
  ...page,
  ...answer,
  ...scan,
  goOn: "Continue",
  offline: "You are offline. Saved answers can still be checked.",

  startTitle: "Check your medicine",
  startIntro: "See if a pack is registered, recalled or expired.",
  squareCode: "Square code",
  traceCode: "20-digit trace code",
  openSaved: "Open a saved answer",
  cabinetLink: "My medicines",
  cabinetCount: "My medicines ({count})",
  moreLinks: "More",
  severalLink: "Check several packs",
  recallsLink: "No code? Search the recalls",
  aboutLink: "About this page",
  appLink: "Get the app for Android",
  limits: "A copied code passes every check. Look at the pack as well, and ask your pharmacist if anything looks wrong.",

  savedNone: "This file is not a saved answer. Choose a file such as pack.mproof or pack.mpbucket.",
  savedOpen: "A saved answer is open. Now scan or type the code of the pack that it is about.",


  typeTitle: "Type the code from the pack",
  product: "Product code",
  productHint: "After PC, GTIN or (01), 14 digits. Or a Chinese trace code, 20 digits. Or everything that the code says, such as (01)09504000059101(21)ABC123",
  serial: "Serial number",
  serialHint: "After SN or (21). Capital and small letters are different.",
  lot: "Batch number (optional)",
  lotHint: "After LOT or (10).",
  productMissing: "Enter the product code",
  serialMissing: "Enter the serial number. Without it only the product can be checked, not the pack.",
  digitsRight: "The check digit of {code} is correct.",
  digitsWrong: "A digit of {code} is wrong, or two digits are swapped. Compare it with the pack digit by digit.",
  digitsOnly: "The product code has digits only. Look for a letter in place of a digit, such as O for 0 or I for 1.",
  digitsFewer: "{code} has {found} digits; {expected} are needed. Look for digits that are missing.",
  digitsMore: "{code} has {found} digits; {expected} are needed. Look for digits that are typed twice.",

  recallsTitle: "Current recalls",
  recallsName: "Name of the medicine",
  recallsNameHint: "The generic name finds the most. What you type stays on this device.",
  recallsSearch: "Search",
  recallsMore: "Show more",

  readingMissing: "Choose what is printed on the pack",
  readAs: "The code did not arrive exactly as it is printed. The register has this pack as: {said}. Check that your pack says the same.",
  readAsCase: "You entered {typed}. The register has this pack as {known}. Check that your pack says the same.",

  confirmNo: "Change it",

  codeRead: "The code",
  codeHost: "The code is a link to {host}. It was read as data. Nothing was opened there.",
  again: "Check another pack",
  keptBare: "Saved to My medicines, without its proof: this device has no room for it.",
  showPharmacist: "Show this to a pharmacist",
  pharmacistScreen: "For the pharmacist",
  pharmacistVerify: "To check this yourself, open {host} on your own device and scan the pack.",
  registeredLot: "Batch number in the register",
  registeredExpiry: "Expiry date in the register",
  dispensedOn: "Recorded as dispensed on",
  report: "Report a problem",

  newsRecalled: "Recalled since you last looked: {medicine}",
  newsBad: "New warning since you last looked. Do not use: {medicine}",
  newsEnded: "No longer recalled or blocked: {medicine}",
  lasting: "If nobody opens this page for a week or more, your browser may delete My medicines. Install the page to keep them.",
  larger: "Larger text",
  aloud: "Read aloud",
  aloudStop: "Stop reading",
  label: "Label",
  noticeBad: "Packs in My medicines that must not be used ({count})",

  severalScanned: "{count} scanned. Show the next pack.",
  severalDone: "Check these packs",
  newsWarning: "New warning. Check your pack: {medicine}",
  newsRecallNotice: "New recall notice. Check your pack: {medicine}",
  storedNotice: "This recall notice came from your hospital’s records. Open them again to see whether it still applies.",
};

export type PageWords = Record<keyof typeof english, string>;
