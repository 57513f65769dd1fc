import { medicineOrigin, productCode } from "@medproof/verify/ui/answer/medicine.js";
import { namedPanel } from "@medproof/verify/ui/answer/panel.js";
import { element } from "@medproof/verify/ui/dom.js";
import { formatDate, isoDate } from "@medproof/verify/ui/iso_date.js";
import { filled } from "@medproof/verify/ui/language.js";
import { currentAnswer, type InHand } from "../answer/in_hand.js";
import type { App, Shown } from "../app.js";
import { inGroups } from "../code_view.js";
import { medicineOf } from "../medicine.js";

/** A bad answer and the pack's numbers in large type, to show across a counter. */
export async function pharmacist(app: App): Promise<Shown> {
  const { text, language } = app;
  const inHand = await currentAnswer(app);
  const { answer, pack } = inHand;
  // The browser's history can lead here after the answer has changed.
  if (answer.tone !== "bad") return { title: text.answerTitle, content: [], enter: () => app.go("answer", true) };
  return {
    title: text.pharmacistScreen,
    content: [
      namedPanel(app, answer, medicineOf(language, answer, pack)),
      element("section", { class: "tile" }, medicineOrigin(answer), values(app, inHand)),
      element("p", { class: "hint" }, filled(text.pharmacistVerify, { host: location.host })),
    ],
  };
}

/** Lists what the code says, and the register's value where it differs. */
function values({ text, language }: App, { answer: { item }, evidence }: InHand): HTMLElement {
  const registeredLot = evidence?.verdict?.axes.lot_ledger;
  const registeredExpiry = isoDate(evidence?.verdict?.axes.expiry_day);
  const expiry = isoDate(evidence?.scan.readings[0]?.expiry_day) ?? item?.expiryDate;
  const code = (name: string, value?: string | null) => (value ? line(name, ...inGroups(value)) : null);
  const date = (name: string, value?: string | null) => (value ? line(name, formatDate(language, value) ?? "") : null);
  return element(
    "dl",
    { class: "compare" },
    code(text.codeLot, item?.batch),
    registeredLot !== item?.batch && code(text.registeredLot, registeredLot),
    date(text.codeExpiry, expiry),
    registeredExpiry !== expiry && date(text.registeredExpiry, registeredExpiry),
    date(text.dispensedOn, item?.dispensedDate),
    code(text.codeSerial, item?.serial),
    code(text.codeUnit, item?.sscc),
    code(text.codeProduct, productCode(item)),
  );
}

const line = (name: string, ...value: (HTMLElement | string)[]) =>
  element("div", {}, element("dt", {}, name), element("dd", {}, ...value));
