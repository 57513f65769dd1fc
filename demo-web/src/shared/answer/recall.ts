// The order behind a recall or withdrawal: who gave it, when and why.

import type { Happening, Recalled, Verdict } from "@medproof/verify";

export const isRecalled = ({ axes: { states } }: Verdict): boolean =>
  isOrdered(states.lot) || isOrdered(states.product);

/** Returns the recalled lot, or null if the order covers the whole product. */
export const recalledLot = ({ axes }: Verdict): string | null => (isOrdered(axes.states.lot) ? axes.lot_ledger : null);

/** Inserts the order into a pack's journey, by its day. */
export function insertRecall(timeline: Happening[], order: Recalled): void {
  timeline.splice(timeline.findLastIndex(({ day }) => day <= order.day) + 1, 0, order);
}

/** Returns true for the states "withdrawn" and "recalled". */
const isOrdered = (state: number | null) => state === 9 || state === 10;
