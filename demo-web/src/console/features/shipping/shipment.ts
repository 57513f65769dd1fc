// Ships first and records the despatch advice afterwards, so that the advice never lists goods that stayed behind.

import { useMutation } from "@tanstack/react-query";
import { api, body, randomKey, Refusal } from "../../api/client.js";
import { useStored } from "../../auth/stored.js";
import { acceptedCodes, actOnItems, type ItemOutcome } from "../../components/item_outcomes.js";
import type { ScanListHandle } from "../../components/scan_list.js";
import { recordStep } from "../orders/api.js";

/** The recipient and the papers of a shipment. */
export interface Destination {
  consignee: number;
  order?: string | undefined;
  /** The reason for shipping goods that differ from the order. */
  override?: string | undefined;
}

/** A shipment that was begun. Its ID is also its idempotency key, so sending it again ships nothing twice. */
interface Shipment extends Destination {
  id: string;
  items: Pick<ItemOutcome, "code" | "reading">[];
}

/** The state of shipping one list. */
export interface Shipping {
  /** True from the first attempt until the outcome is known and the buyer is told. */
  isUnfinished: boolean;
  isSending: boolean;
  error: unknown;
  result: { id: string; outcomes: ItemOutcome[]; adviceRefusal: Refusal | undefined } | undefined;
  ship: (destination: Destination) => void;
  retry: () => void;
}

/** Ships the items of `list`. Refused items stay in it. */
export function useShipping(name: string, list: ScanListHandle): Shipping {
  const [begun, setBegun] = useStored<Shipment | null>(name, null);
  const send = useMutation({
    mutationFn: async (shipment: Shipment) => {
      const outcomes = await shipItems(shipment);
      const codes = acceptedCodes(outcomes);
      list.remove(codes);
      return { id: shipment.id, outcomes, adviceRefusal: codes.length > 0 ? await advise(shipment, codes) : undefined };
    },
    onSettled: (_result, error) => {
      if (!error || (error instanceof Refusal && error.isFinal)) setBegun(() => null);
    },
  });
  const ship = (destination: Destination): void => {
    const shipment = { ...destination, id: randomKey() + randomKey(), items: list.ordered.map(({ code, reading }) => ({ code, reading })) };
    // A double click finds the first click's shipment.
    setBegun((current) => current ?? (send.mutate(shipment), shipment));
  };
  return { isUnfinished: begun !== null, isSending: send.isPending, error: send.error, result: send.data, ship, retry: () => begun && send.mutate(begun) };
}

function shipItems({ id, consignee, order, override, items }: Shipment): Promise<ItemOutcome[]> {
  const query = { consignee: String(consignee), trade: id, ...(order && { order }), ...(override && { override }) };
  return actOnItems(items, (codes) => body(api.POST("/v1/packs/ship", { params: { query, header: { "Idempotency-Key": id } }, body: codes })));
}

/** Records the despatch advice. Returns a final refusal and does not throw it, because the goods are shipped all the same. */
async function advise({ id, consignee, order }: Shipment, codes: string[]): Promise<Refusal | undefined> {
  try {
    await recordStep({ step: "despatch-advice", counterparty: consignee, trade: id, follows: order ?? null, document: { codes } }, `${id}-advice`);
    return undefined;
  } catch (error) {
    if (error instanceof Refusal && error.isFinal) return error;
    throw error;
  }
}
