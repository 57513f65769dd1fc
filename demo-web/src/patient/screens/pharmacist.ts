import { day } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import { element } from "../../shared/dom.js";
import { filled } from "../../shared/language.js";
import { answerView } from "../answer/view.js";
import type { App, Shown } from "../app.js";
import { inGroups } from "../code_view.js";
import { medicineLine } from "../medicine.js";

/** A bad answer and the pack's numbers in large type, to show across a counter. */
export async function pharmacist(app: App): Promise<Shown> {
  const {
    text,
    session: { scan, answer },
  } = app;
  const pack = scan !== null && answer ? await app.packs.like(scan, answer.scan).catch(() => null) : null;
  const view = answer && (await answerView(app, answer, pack));
  // The browser's history can lead here with another pack in hand.
  if (!answer || view?.tone !== "bad")
    return {
      title: text.answerTitle,
      content: [],
      enter: () => {
        app.go("answer", true);
      },
    };
  return {
    title: text.pharmacistScreen,
    content: [
      view.panel,
      element("section", { class: "tile" }, medicineLine(app, answer.scan.readings[0], pack), values(app, answer)),
      element("p", { class: "hint" }, filled(text.pharmacistVerify, { host: location.host })),
    ],
  };
}

/** Lists what the code says, and the register's value where it differs. */
function values(
  { text, language }: App,
  {
    scan: {
      readings: [reading],
    },
    verdict,
  }: Answer,
): HTMLElement {
  const {
    lot_ledger: registeredLot = null,
    expiry_day: registeredExpiry = null,
    since_day: since = null,
    states,
  } = verdict?.axes ?? {};
  const [lot, expiry] = [reading?.lot ?? registeredLot, reading?.expiry_day ?? registeredExpiry];
  const code = (name: string, value?: string | null) => (value ? line(name, ...inGroups(value)) : null);
  const date = (name: string, value: number | null) => (value === null ? null : line(name, day(language, value)));
  return element(
    "dl",
    { class: "compare" },
    code(text.codeLot, lot),
    registeredLot !== lot && code(text.registeredLot, registeredLot),
    date(text.codeExpiry, expiry),
    registeredExpiry !== expiry && date(text.registeredExpiry, registeredExpiry),
    states?.effective === "dispensed" && date(text.dispensedOn, since),
    code(text.codeSerial, reading?.serial),
    code(text.codeUnit, reading?.sscc),
    code(text.codeProduct, reading?.products[0]?.replace(/^\d+:/, "")),
  );
}

const line = (name: string, ...value: (HTMLElement | string)[]) =>
  element("div", {}, element("dt", {}, name), element("dd", {}, ...value));
