import type { Schema } from "../../api/client.js";
import { checkCode, listDispensings } from "./api.js";
import { dispensingOf, type Line, type Outcome, sourceOf } from "./lines.js";

/** Returns what became of a queued dispensing, or nothing while it waits. */
export async function followQueued(line: Line, outbox: Schema<"WaitingEvent">[]): Promise<Outcome | undefined> {
  const dispensing = dispensingOf(line);
  // An event gets a new ID when the node signs it again.
  const isWaiting = outbox.some(
    ({ event, items }) =>
      event === dispensing?.event || items.some(({ serial }) => serial === line.check?.reading?.serial),
  );
  if (!dispensing || isWaiting) return undefined;
  // A counted box waits outside the outbox: first to be recorded, and then to be dispensed.
  const box = dispensing.warnings?.includes("serial-not-checked") ? await checkCode(line.code, true) : undefined;
  const listed = box && box.axes.identifier !== "registered" ? [] : await listDispensings(sourceOf(line));
  const recorded = listed.find(({ id }) => id === dispensing.id);
  const warnings = dispensing.warnings?.filter((warning) => !OUTAGE_WARNINGS.includes(warning)) ?? [];
  // The ledger has taken it only as a past fact.
  if (recorded?.warnings?.includes("unusable-stock")) return { state: "rejected", dispensing };
  if (recorded) return { state: "dispensed", dispensing: { ...recorded, warnings } };
  return box && box.overall !== "do-not-use" ? undefined : { state: "rejected", dispensing };
}

const OUTAGE_WARNINGS = ["serial-not-checked", "recalls-unknown"];
