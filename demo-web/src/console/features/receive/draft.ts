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
  /** The SSCC of the outside case that the pack came in. */
  case?: string | undefined;
}

export interface Draft {
  order?: string | undefined;
  supplier: string;
  deliveryNote: string;
  /** The lines, in the order of scanning. */
  lines: Line[];
  /** The details of medicines that are not on the ledger, by product code. */
  medicines: Record<string, Schema<"MedicineDetails">>;
  /** The outside case whose packs are being scanned. */
  openCase?: string | undefined;
  /** Set once the user confirms. From then on the delivery cannot change, so that a retry repeats the same request. */
  submission?: Submission | undefined;
}

export const EMPTY: Draft = { supplier: "", deliveryNote: "", lines: [], medicines: {} };

/** Returns the user's delivery. */
export const useDraft = (): [Draft, Update<Draft>] => useStored("delivery", EMPTY);

/** Returns true for packs without serials. */
export const isCounted = ({ reading }: Pick<Line, "reading">): boolean =>
  reading.serial === null && reading.sscc === null;

/** Returns true if the draft has this code. A product's barcode may be scanned again for another batch. */
export function hasCode({ lines }: Draft, reading: Line["reading"]): boolean {
  const identity = ({ sscc, products, serial, lot }: Line["reading"]): string =>
    sscc ?? JSON.stringify([products, serial, serial === null && lot]);
  const wanted = identity(reading);
  return lines.some((line) => identity(line.reading) === wanted && !(isCounted(line) && line.lot !== undefined));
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

/** Converts lines to the API's form, with each new medicine's details on its first line. */
export function toDeliveryLines(lines: readonly Line[], medicines: Draft["medicines"]): Schema<"DeliveryLine">[] {
  const unsent = new Map(Object.entries(medicines));
  return lines.map(
    ({
      code,
      reading: {
        products: [product = ""],
      },
      lot,
      expiry,
      quantity,
      units,
      case: sscc,
    }) => {
      const medicine = unsent.get(product);
      unsent.delete(product);
      return {
        code,
        ...(lot && { lot }),
        ...(expiry && { expiry }),
        ...(quantity && { quantity }),
        ...(units && { units_per_pack: units }),
        ...(sscc && { case: sscc }),
        ...(medicine && { medicine }),
      };
    },
  );
}
