// Ships first and records the despatch advice afterwards, so that the advice never lists goods that stayed behind.

import { useMutation } from "@tanstack/react-query";
import { api, body, randomKey, Refusal, type Schema } from "../../api/client.js";
import {
  isObjection,
  objectionsIn,
  objectionsOf,
  type Objection,
  type Override,
  overrideHeaders,
} from "../../api/override.js";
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
  contractOverride?: Override;
}

/** A request that contracts refused, and the way to send it again. */
export interface Overridable {
  objections: Objection[];
  /** The number of items that an override covers. */
  count: number;
  reason: string | undefined;
  override: (override: Override) => void;
}

/** The state of shipping one list. */
export interface Shipping {
  /** True from the first attempt until the outcome is known and the buyer is told. */
  isUnfinished: boolean;
  isSending: boolean;
  error: unknown;
  result: { id: string; outcomes: ItemOutcome[]; adviceRefusal: Refusal | undefined } | undefined;
  /** The items that contracts refused. Later scans are never part of it. */
  refusedItems: Overridable | undefined;
  /** The despatch advice, if contracts refused it. */
  refusedAdvice: Overridable | undefined;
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
  const resend = useMutation({
    mutationFn: ({ shipment, codes, override }: AdviceRetry) =>
      recordStep(toAdvice(shipment, codes), undefined, override),
  });
  const begin = (planned: Omit<Shipment, "id">): void => {
    const shipment = { ...planned, id: randomKey() + randomKey() };
    resend.reset();
    // A double click finds the first click's shipment.
    setBegun((current) => current ?? (send.mutate(shipment), shipment));
  };
  const { variables: sent, data } = send;
  const adviceRefusal = resend.isSuccess ? undefined : data?.adviceRefusal;
  const adviceObjections = adviceRefusal
    ? objectionsOf(resend.error, resend.variables?.override.objections ?? objectionsOf(adviceRefusal))
    : [];
  const codes = acceptedCodes(data?.outcomes ?? []);
  return {
    isUnfinished: begun !== null,
    isSending: send.isPending || resend.isPending,
    error: send.error ?? resend.error,
    result: data && { ...data, adviceRefusal },
    refusedItems: sent && findRefused(sent, data?.outcomes, send.error, list.codes, begin),
    refusedAdvice:
      sent && adviceObjections.length > 0
        ? {
            objections: adviceObjections,
            count: codes.length,
            reason: resend.variables?.override.reason,
            override: (override) => resend.mutate({ shipment: sent, codes, override }),
          }
        : undefined,
    ship: (destination) =>
      begin({ ...destination, items: list.ordered.map(({ code, reading }) => ({ code, reading })) }),
    retry: () => begun && send.mutate(begun),
  };
}

interface AdviceRetry {
  shipment: Shipment;
  codes: string[];
  override: Override;
}

/** Finds the items of `sent` that contracts refused, singly or all together, and that are still in the list. */
function findRefused(
  sent: Shipment,
  outcomes: ItemOutcome[] | undefined,
  error: unknown,
  listed: string[],
  begin: (planned: Omit<Shipment, "id">) => void,
): Overridable | undefined {
  const isListed = new Set(listed);
  const refused = (outcomes ?? []).filter(({ code, answer }) => isListed.has(code) && isObjection(answer));
  const items =
    objectionsOf(error).length > 0
      ? sent.items.filter(({ code }) => isListed.has(code))
      : refused.map(({ code, reading }) => ({ code, reading }));
  if (items.length === 0) return undefined;
  const objections = objectionsOf(
    error,
    objectionsIn(
      refused.map(({ answer }) => answer),
      sent.contractOverride?.objections,
    ),
  );
  return {
    objections,
    count: items.length,
    reason: sent.contractOverride?.reason,
    override: (contractOverride) => begin({ ...sent, items, contractOverride }),
  };
}

function shipItems({ id, consignee, order, override, items, contractOverride }: Shipment): Promise<ItemOutcome[]> {
  const query = { consignee: String(consignee), trade: id, ...(order && { order }), ...(override && { override }) };
  return actOnItems(items, (codes) =>
    body(
      api.POST("/v1/packs/ship", {
        params: { query, header: { "Idempotency-Key": id } },
        headers: overrideHeaders(contractOverride),
        body: codes,
      }),
    ),
  );
}

const toAdvice = ({ id, consignee, order }: Shipment, codes: string[]): Schema<"NewStep"> => ({
  step: "despatch-advice",
  counterparty: consignee,
  trade: id,
  follows: order ?? null,
  document: { codes },
});

/** Records the despatch advice. Returns a final refusal and does not throw it, because the goods are shipped all the same. */
async function advise(shipment: Shipment, codes: string[]): Promise<Refusal | undefined> {
  try {
    await recordStep(toAdvice(shipment, codes), `${shipment.id}-advice`);
    return undefined;
  } catch (error) {
    if (error instanceof Refusal && error.isFinal) return error;
    throw error;
  }
}
