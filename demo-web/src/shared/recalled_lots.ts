// Finds the recalled lots of a product. Nodes only suggest lot numbers; a lot counts once its proof is verified.

import type { Verdict } from "@medproof/verify";
import { STATES } from "@medproof/verify/explain";
import type { Checker } from "@medproof/verify/flow";
import { gtinOfPzn, linkPath } from "./product.js";

export interface RecalledLot {
  lot: string;
  state: "recalled" | "withdrawn";
  expired: boolean;
}

export interface RecalledLots {
  proved: RecalledLot[];
  /** Whether a node sent a list and every lot on it was checked. Even then a node may have left one out. */
  checked: boolean;
}

/** Asks every node for its list, so that one honest node is enough. `product` is `scheme:code`. */
export async function findRecalledLots(checker: Checker, nodes: string[], product: string): Promise<RecalledLots> {
  const gtin = gtinOf(product);
  if (!gtin) return { proved: [], checked: false };
  const lists = await Promise.all(nodes.map((node) => fetchList(node, product).catch(() => null)));
  const lots = [...new Set(lists.flatMap((list) => list ?? []))];
  if (lots.length === 0) return { proved: [], checked: lists.some((list) => list !== null) };
  // A link has only one reading, whatever the lot number contains. Its host is never contacted.
  const { verdicts } = await checker.checkMany(
    lots.map((lot) => `https://id.gs1.org${linkPath(gtin, lot, null)}`),
    "buyer",
  );
  return {
    proved: lots.flatMap((lot, index) => provedRecall(lot, verdicts?.[index]) ?? []),
    checked: verdicts?.every(({ axes }) => axes.trust === "quorum" && axes.freshness === "fresh") ?? false,
  };
}

function provedRecall(lot: string, verdict: Verdict | undefined): RecalledLot | null {
  if (verdict?.axes.trust !== "quorum" || verdict.axes.lot_ledger !== lot) return null;
  const state = STATES[(verdict.axes.states.lot ?? 0) - 1];
  return state === "recalled" || state === "withdrawn" ? { lot, state, expired: verdict.axes.expired === true } : null;
}

/** Returns null if the node has no list, as older nodes do. */
async function fetchList(node: string, product: string): Promise<string[] | null> {
  const url = new URL(
    `v1/recalled-lots?product=${encodeURIComponent(product)}`,
    node.endsWith("/") ? node : `${node}/`,
  );
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await fetch(url, {
    credentials: "omit",
    referrerPolicy: "no-referrer",
    cache: "no-store",
    redirect: "error",
    signal,
  });
  if (!response.ok || !response.body) return null;
  const { lots } = JSON.parse(await readText(response.body)) as { lots?: unknown };
  return Array.isArray(lots) ? lots.filter(isLotNumber).slice(0, MAX_LOTS_PER_NODE) : null;
}

async function readText(body: ReadableStream<Uint8Array>): Promise<string> {
  const [reader, decoder] = [body.getReader(), new TextDecoder()];
  let text = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    text += decoder.decode(chunk.value, { stream: true });
    if (text.length > MAX_LIST_LENGTH) {
      await reader.cancel();
      throw new RangeError("the list of lots is too long");
    }
  }
  return text;
}

/** Accepts 1 to 20 characters of GS1 set 82. */
function isLotNumber(value: unknown): value is string {
  return typeof value === "string" && /^[!"%-?A-Z_a-z]{1,20}$/.test(value);
}

function gtinOf(product: string): string | null {
  if (product.startsWith("1:")) return product.slice(2);
  return product.startsWith("2:") ? gtinOfPzn(product.slice(2)) : null;
}

const TIMEOUT_MS = 4_000;
const MAX_LOTS_PER_NODE = 100;
const MAX_LIST_LENGTH = 64 * 1024;
