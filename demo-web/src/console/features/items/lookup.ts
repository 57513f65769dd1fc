// Finds out what a scanned or typed code names.

import type { Purpose, Reading } from "@medproof/verify";
import { api, body, Refusal, type Schema } from "../../api/client.js";
import type { User } from "../../auth/user.js";
import { paths } from "../../paths.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import type { Check } from "../dispense/api.js";

export type Item = Schema<"ItemDetails">;

/** A pack or case, which the ledger may not know. */
export interface Found {
  /** The code for the node. It keeps the printed batch and expiry date, which the node compares with the ledger. */
  code: string;
  /** The code for the verifier, which needs a single reading. */
  provable: string | undefined;
  reading: Reading | undefined;
  purpose: Purpose;
  item: Item | undefined;
  /** The node's reason if there is no item. */
  refusal: Refusal | undefined;
  /** True if one of the organisation's recall notices covers the code. */
  hasNotice: boolean;
  /** The codes of the reasons why the organisation must not use the batch. */
  restrictions: string[];
  /** The batches that the box may be from, if it was only counted on arrival. */
  countedLots: Schema<"BatchReference">[];
}

/** The page that shows a code which names no single pack or case. */
export interface Elsewhere {
  path: string;
  query?: string;
}

/** Looks a code up. If the user has the pack in hand (`isScanned`), a suspect pack raises an alert. */
export async function lookUp(input: string, user: User, isScanned: boolean): Promise<Found | Elsewhere> {
  const code = await normaliseCode(input);
  const { readings } = await parseCode(code);
  const reading = readings.length === 1 ? readings[0] : undefined;
  const found = await (
    reading && !reading.serial && !reading.sscc
      ? findGoods(reading)
      : body(api.GET("/v1/items", { params: { query: { code } } }))
  ).catch(keepRefusal);
  if ("path" in found) return found;
  if (found instanceof Refusal && (await isSearchText(input, readings))) return { path: "/search", query: input };
  const [item, refusal] = found instanceof Refusal ? [undefined, found] : [found, undefined];
  // A case may be labelled like a pack, while the ledger knows it by a number of its own.
  const isCase = reading?.level === "unit" || Boolean(item?.sscc);
  const purpose = user.may("post /v1/packs/dispense") && !isCase ? "dispenser" : "receiver";
  const isChecked = readings.length > 0 && (isScanned || !item) && user.may("post /v1/packs/verify");
  const verdict = isChecked ? await check(code, purpose, isScanned) : undefined;
  return {
    code,
    provable: reading && !item?.sscc ? code : (item?.code ?? undefined),
    reading,
    purpose,
    item,
    refusal,
    hasNotice: Boolean(verdict?.recall_notice ?? item?.batch?.notice),
    restrictions: [
      ...new Set([
        ...(verdict?.reasons.filter((reason) => reason === "node.stock.suspect") ?? []),
        ...(item?.batch?.restrictions ??
          (verdict?.counted_lots && verdict.overall === "do-not-use" ? verdict.reasons.slice(0, 1) : [])),
      ]),
    ],
    countedLots: verdict?.counted_lots ?? [],
  };
}

/** Returns true if an unknown code is more likely a serial, batch or telephone number that reads as a code by chance. */
async function isSearchText(text: string, readings: Reading[]): Promise<boolean> {
  if (!/^[\w-]{1,20}$/.test(text)) return false;
  if (readings.every(({ level }) => level === "product")) return true;
  const { items, batches, orders } = await body(api.POST("/v1/search", { body: { text } }));
  return items.length + batches.length + orders.length > 0;
}

async function findGoods({ products: [product = ""], lot }: Reading): Promise<Elsewhere> {
  if (lot === null)
    return {
      path: paths.medicine((await body(api.GET("/v1/medicines/details", { params: { query: { product } } }))).product),
    };
  return {
    path: paths.batch((await body(api.GET("/v1/lots/details", { params: { query: { product, lot } } }))).product, lot),
  };
}

/** Has the node check a code against the ledger and the organisation's own books. */
async function check(code: string, purpose: Purpose, isScanned: boolean): Promise<Check | undefined> {
  const { verdicts } = await body(
    api.POST("/v1/packs/verify", { params: { query: { purpose, lookup: String(!isScanned) } }, body: [code] }),
  );
  return verdicts[0] as unknown as Check | undefined;
}

function keepRefusal(error: unknown): Refusal {
  if (error instanceof Refusal && error.isFinal) return error;
  throw error;
}
