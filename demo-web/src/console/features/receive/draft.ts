// The delivery that the user is scanning.

import type { Reading } from "@medproof/verify";
import type { Schema } from "../../api/client.js";
import { type Update, useStored } from "../../auth/stored.js";
import type { Submission } from "./submission.js";

/** A pack, a case, or a number of packs without serials. */
export interface Line {
  id: number;
  code: string;
  reading: Pick<Reading, "products" | "serial" | "sscc" | "lot" | "expiry_day">;
  /** The values that the user entered. */
  lot?: string | undefined;
  expiry?: string | undefined;
  quantity?: number | undefined;
  units?: number | undefined;
  looseUnits?: number | undefined;
  /** True if this one box stands for `quantity` boxes. */
  withoutSerials?: boolean | undefined;
  /** The SSCC of the outside case that the pack came in. */
  case?: string | undefined;
}

export interface Draft {
  order?: string | undefined;
  supplier: string;
  deliveryNote: string;
  location?: string;
  /** The lines, in the order of scanning. */
  lines: Line[];
  /** The details of medicines that are new or differ from the ledger, by product code. */
  medicines: Record<string, Schema<"MedicineDetails">>;
  /** The other code of each product that is a known medicine, or null if the user says that it is not. */
  sameAs?: Record<string, string | null>;
  /** The outside case whose packs are being scanned. */
  openCase?: string | undefined;
  /** Set once the user confirms. From then on the delivery cannot change, so that a retry repeats the same request. */
  submission?: Submission | undefined;
}

export const EMPTY: Draft = { supplier: "", deliveryNote: "", lines: [], medicines: {} };

/** Returns the user's delivery. */
export const useDraft = (): [Draft, Update<Draft>] => useStored("delivery", EMPTY);

/** Returns true for packs that are counted, and not received by their serials. */
export const isCounted = ({ reading, withoutSerials = false }: Pick<Line, "reading" | "withoutSerials">): boolean =>
  withoutSerials || (reading.serial === null && reading.sscc === null);

/** Returns true if the draft has this code. A product's barcode may be scanned again for another batch. */
export function hasCode({ lines }: Draft, reading: Line["reading"]): boolean {
  const identity = ({ sscc, products, serial, lot }: Line["reading"]): string =>
    sscc ?? JSON.stringify([products, serial, serial === null && lot]);
  const wanted = identity(reading);
  return lines.some((line) => identity(line.reading) === wanted && !(isCounted({ reading }) && line.lot !== undefined));
}

/** Adds a line. A pack goes into the open case, and the label of another case closes it. */
export function addLine(
  draft: Draft,
  code: string,
  { products, serial, sscc, lot, expiry_day: expiryDay }: Line["reading"],
): Draft {
  const id = (draft.lines.at(-1)?.id ?? 0) + 1;
  const line = {
    id,
    code,
    reading: { products, serial, sscc, lot, expiry_day: expiryDay },
    case: serial === null ? undefined : draft.openCase,
  };
  return { ...draft, lines: [...draft.lines, line], openCase: sscc === null ? draft.openCase : undefined };
}

/** Removes a line. The packs of a removed case stay, as loose packs. */
export function removeLine(draft: Draft, { id, reading: { sscc } }: Line): Draft {
  const lines = draft.lines
    .filter((line) => line.id !== id)
    .map((line) => (line.case === sscc ? { ...line, case: undefined } : line));
  return { ...draft, lines, openCase: draft.openCase === sscc ? undefined : draft.openCase };
}

/** Returns the product code in a line's scan, or an empty string for a case. */
export const productOf = ({ reading }: Line): string => reading.products[0] ?? "";

/** Removes the answer to whether a product is a known medicine, so that the node asks again. */
export function forgetAnswer(draft: Draft, product: string): Draft {
  const { [product]: _answer, ...sameAs } = draft.sameAs ?? {};
  return { ...draft, sameAs };
}

/** Converts lines to the API's form. */
export function toDeliveryLines(lines: readonly Line[], { medicines, sameAs }: Draft): Schema<"DeliveryLine">[] {
  return lines.map((line) => {
    const { code, lot, expiry, quantity, looseUnits, units, withoutSerials, case: sscc } = line;
    const medicine = medicines[productOf(line)];
    const other = sameAs?.[productOf(line)];
    return {
      code,
      ...(lot && { lot }),
      ...(expiry && { expiry }),
      ...(quantity && { quantity }),
      ...(looseUnits && { loose_units: looseUnits }),
      ...(units && { units_per_pack: units }),
      ...(withoutSerials ? { without_serials: true } : sscc && { case: sscc }),
      ...(medicine && { medicine }),
      ...(other === null ? { is_other_medicine: true } : other && { same_as: other }),
    };
  });
}
