import type { App } from "../app.js";
import { type Dispensing, outstanding, returnable, undo } from "../dispensings.js";
import { recordOf } from "../given.js";
import type { Seen } from "../packs.js";

/** Records that the patient returned `amount` units, or without one that the dispensing was a mistake. */
export async function takeBack(app: App, seen: Seen, dispensing: Dispensing, amount?: number): Promise<void> {
  const { node, opens } = app;
  const isUnlinked = dispensing.record === undefined && opens("reached") && (await returnable(node, seen.scan)).length === 1;
  // A program that dispenses in two requests writes a record that the node cannot connect to the dispensing.
  const pack = { product: seen.reading?.products[0], serial: seen.reading?.serial };
  const unlinked = isUnlinked ? (await recordOf(node, seen.verdict.axes.lot_ledger, pack))?.entry : undefined;
  await undo(node, seen.scan, dispensing, amount);
  if (unlinked) {
    const change = amount === undefined ? { status: "entered-in-error" } : { quantity: { ...unlinked.quantity, value: outstanding(dispensing) - amount } };
    await node.rewrite(`/fhir/${unlinked.resourceType}/${encodeURIComponent(unlinked.id ?? "")}`, { ...unlinked, ...change });
  }
  app.replace("done", { seen, deed: "undo", ...(dispensing.amount > 1 && { count: String(amount ?? outstanding(dispensing)) }) });
}
