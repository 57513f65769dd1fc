// Requests about dispensings. One request changes both the ledger and the patient's record.

import type { Reading, Verdict } from "@medproof/verify";
import { api, body, type Schema, Silence } from "../../api/client.js";
import type { Operation } from "../../api/operations.js";
import { loadMedicines, queryClient } from "../../api/queries.js";

/** One dispensing, from a pack or from stock without serials. */
export type Dispensing = Schema<"DispensingRecord">;

/** A pack by its code, or a batch without serials. */
export type Source = { code: string } | { product: string; lot: string };

/** The node's answer about a scan. Its 64-bit fields arrive as plain numbers, and are not used here. */
export interface Check extends Verdict {
  reading: Reading | null;
  /** The kind of event that is queued for the pack, if any. */
  waiting: number | null;
  /** The ID of the organisation's recall notice that covers the code. */
  recall_notice?: string;
  /** The batches that the box may be from, if it was only counted on arrival. */
  counted_lots?: Schema<"BatchReference">[];
}

export const DISPENSE: Operation = "post /v1/dispensings";
export const REPORT: Operation = "post /v1/alerts";
export const READ_OUTBOX: Operation = "get /v1/outbox";

/** Asks whether a pack may be dispensed. A suspect pack raises an alert, unless `isLookup` is true. */
export async function checkCode(code: string, isLookup: boolean): Promise<Check> {
  const query = { purpose: "dispenser", ...(isLookup && { lookup: "true" }) };
  const [verdict] = (await body(api.POST("/v1/packs/verify", { params: { query }, body: [code] }))).verdicts;
  if (!verdict) throw new Silence("the response has no verdict", false);
  return verdict as unknown as Check;
}

/** Loads a medicine, which may be named by an alias. */
export async function findMedicine(product: string): Promise<Schema<"Medicine"> | undefined> {
  const found = await queryClient.fetchQuery({
    queryKey: ["medicine-names", [product]],
    queryFn: () => loadMedicines([product]),
    staleTime: MEDICINE_STALE_MS,
  });
  return [...found.values()][0];
}

/** Loads the unit and size of one pack with a serial. */
export async function loadContents(code: string): Promise<Schema<"PackContents">> {
  const item = await body(api.GET("/v1/items", { params: { query: { code } } }));
  return item.quantity_left ?? { unit: "unit", per_pack: null };
}

/** Dispenses to a patient. The node acts only once for each `key`. */
export function dispense(request: Schema<"DispenseRequest">, key: string): Promise<Dispensing> {
  return body(api.POST("/v1/dispensings", { params: { header: { "Idempotency-Key": key } }, body: request }));
}

/** Lists the dispensings from `source`, newest first. Stops paging once one of them satisfies `isEnough`. */
export async function listDispensings(
  source: Source,
  isEnough: (dispensing: Dispensing) => boolean = () => false,
): Promise<Dispensing[]> {
  const all: Dispensing[] = [];
  let before: string | undefined;
  do {
    const page = await body(
      api.GET("/v1/dispensings", { params: { query: { ...source, ...(before && { before }) } } }),
    );
    all.push(...page.dispensings);
    before = page.dispensings.some(isEnough) ? undefined : page.next?.toString();
  } while (before);
  return all;
}

/** Loads the events that wait for a quorum. */
export const loadOutbox = async (): Promise<Schema<"WaitingEvent">[]> => (await body(api.GET("/v1/outbox"))).waiting;

/** Returns the number of base units that the patient still has. */
export const outstanding = ({ quantity, returned_quantity: returned }: Dispensing): number =>
  quantity.value - returned.value;

/** Parses a typed quantity from 1 to `max`. Chinese input methods type full-width digits. */
export function parseQuantity(text: string, max: number): number | undefined {
  const digits = text.normalize("NFKC").trim();
  const count = /^\d+$/.test(digits) ? Number(digits) : 0;
  return count >= 1 && count <= max ? count : undefined;
}

const MEDICINE_STALE_MS = 60_000;
