// The words that a patient list has on screen and on paper.

import { printable } from "@medproof/verify/ui/printable.js";
import { localName } from "../../api/queries.js";
import { lotKey } from "../../api/stock.js";
import { formatRecorded } from "../../components/quantity.js";
import { formatDate } from "../../i18n/format.js";
import type { Language } from "../../i18n/language.js";
import { translate, translator } from "../../i18n/messages.js";
import { DOUBTS, MESSAGES } from "./messages.js";
import type { Recipient } from "./recipients.js";

/** A patient's doses of one medicine and batch. `doubt` is empty if they are certainly affected. */
export interface GivenGoods {
  name: string;
  quantity: string;
  doubt: string;
}

/** Groups a patient's doses by medicine and batch. */
export function givenGoods({ doses }: Recipient, language: Language): GivenGoods[] {
  const groups = new Map<string, GivenGoods>();
  const keyOf = ({ names, lot, doubt }: Recipient["doses"][number]): string =>
    JSON.stringify([names, lotKey(lot), doubt]);
  for (const dose of doses) {
    const key = keyOf(dose);
    if (groups.has(key)) continue;
    groups.set(key, {
      name: [localName(dose.names, language), printable(dose.lot)].filter(Boolean).join(" · "),
      quantity: totalQuantity(
        doses.filter((other) => keyOf(other) === key),
        language,
      ),
      doubt: dose.doubt ? translate(DOUBTS[dose.doubt], language) : "",
    });
  }
  return [...groups.values()];
}

/** Returns the day of the last dose. Other systems may record only a month or a year. */
export function lastDispensed({ doses }: Recipient): string {
  const time = doses.at(-1)?.time ?? "";
  return time.includes("T") ? formatDate(time) : time;
}

/** Says whether and when staff reached the patient. */
export function callStatus({ call }: Recipient, language: Language): string {
  const t = translator(MESSAGES, language);
  if (!call) return t("notCalled");
  if (!call.sent) return t(call.is_reached ? "reached" : "noAnswer");
  return t(call.is_reached ? "reachedOn" : "triedOn", { date: formatDate(call.sent) });
}

/** Adds up quantities, each unit by itself. */
function totalQuantity(doses: Recipient["doses"], language: Language): string {
  const totals = new Map<string | undefined, number>();
  for (const { record } of doses) {
    const { value, unit } = record?.quantity ?? record?.doseQuantity ?? {};
    if (value !== undefined) totals.set(unit, (totals.get(unit) ?? 0) + value);
  }
  return printable(
    [...totals]
      .map(([unit, value]) =>
        value === 0 ? translate(MESSAGES.allReturned, language) : formatRecorded(value, unit, language),
      )
      .join(" + "),
  );
}
