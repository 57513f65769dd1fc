// Compares scans with the despatch advices that suppliers have sent.

import type { Answered } from "../../../shared/hospital/node.js";
import { api, body, type Schema } from "../../api/client.js";
import { hasGoodsInTransit, loadOrder, loadSteps } from "../orders/api.js";
import type { ReportedItem } from "../orders/documents.js";
import type { Line } from "./draft.js";

/** A scan that differs from the despatch. `item` is its position in the request. */
export type Difference = Answered &
  ReportedItem & { item: number; lot_printed?: string | null; expiry_printed?: string | null };

type Comparison = Pick<Schema<"CheckedDelivery">, "advised" | "arrived" | "order"> & {
  missing: ReportedItem[];
  over: Difference[];
  misaligned: Difference[];
};

/** A despatch of which at least one pack was scanned. */
export interface Despatch extends Pick<Comparison, "advised" | "arrived" | "order" | "missing"> {
  advice: string;
  sender: number;
  /** The scanned packs by product, including those in cases. */
  packs: Record<string, number>;
}

/** A line's result. Without `advice`, no despatch covers the line. */
export interface Match {
  advice?: string | undefined;
  difference?: Difference | undefined;
}

async function compare(advice: string, lines: readonly Line[]): Promise<Comparison> {
  return (await body(
    api.POST("/v1/deliveries/check", { params: { query: { advice } }, body: lines.map(({ code }) => code) }),
  )) as Comparison;
}

/** Finds the despatches to which the lines belong. The matches are keyed by line ID. */
export async function matchDespatches(
  lines: readonly Line[],
): Promise<{ despatches: Despatch[]; matches: Map<number, Match> }> {
  const [despatches, matches] = [[] as Despatch[], new Map<number, Match>()];
  // With cases first, the node reports a pack inside a scanned case as a repeat.
  let left = lines.toSorted((a, b) => Number(a.reading.sscc === null) - Number(b.reading.sscc === null));
  for (const { trade: advice, member: sender } of lines.length > 0 ? await loadSteps({ awaited: "true" }) : []) {
    const { advised, arrived, order = null, missing, over, misaligned } = await compare(advice, left);
    const differences = new Map([...over, ...misaligned].map((difference) => [difference.item, difference]));
    for (const [index, { id }] of left.entries()) {
      const difference = differences.get(index);
      const isSent = !difference?.type || /^(agreement\.|request\.order\.|node\.item\.twice)/.test(difference.type);
      matches.set(id, { advice: isSent && arrived > 0 ? advice : undefined, difference });
    }
    if (arrived > 0)
      despatches.push({
        advice,
        sender,
        advised,
        arrived,
        order,
        missing,
        packs: countArrived((await compare(advice, [])).missing, missing),
      });
    left = left.filter(({ id }) => matches.get(id)?.advice === undefined);
    if (left.length === 0) break;
  }
  return { despatches, matches };
}

function countArrived(sent: ReportedItem[], missing: ReportedItem[]): Record<string, number> {
  const packs: Record<string, number> = {};
  for (const { product = "" } of sent) packs[product] = (packs[product] ?? 0) + 1;
  for (const { product = "" } of missing) packs[product] = (packs[product] ?? 0) - 1;
  return packs;
}

/** A despatch that is on its way to the member. */
export interface Incoming extends Pick<Despatch, "advice" | "sender" | "advised" | "order"> {
  day: string;
  products: string[];
}

async function loadIncoming(): Promise<Incoming[]> {
  const found = await Promise.all(
    (await loadSteps({ awaited: "true" })).map(async ({ trade: advice, member: sender, day }) => {
      const { advised, order = null, missing } = await compare(advice, []);
      // An advice stays awaited after its shipment is cancelled, or if a program receives the goods and records no delivery step.
      if (advised === 0 || (order && !hasGoodsInTransit(await loadOrder(order.id)))) return [];
      return [
        {
          advice,
          sender,
          day,
          advised,
          order,
          products: [...new Set(missing.flatMap(({ product }) => product ?? []))],
        },
      ];
    }),
  );
  return found.flat();
}

/** The query for the deliveries on their way, newest first. */
export const INCOMING = { queryKey: ["incoming"], queryFn: loadIncoming };
