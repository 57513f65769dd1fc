// The member's packs that are quarantined or locked.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { Answered } from "../../../shared/hospital/node.js";
import { api, body, Refusal, type Schema } from "../../api/client.js";
import { itemCode } from "../../scanner/codes.js";

/** A loose pack, or the packs of one batch in a case that is on hold. */
export interface HeldItem extends Schema<"HeldPack"> {
  key: string;
  code: string | undefined;
  packs: number;
  reasons: Schema<"PackHoldReason">[];
  since: string;
}

/** The node's answer for an item that it did not release. */
export interface Failure {
  item: HeldItem;
  answer: Answered;
}

/** Loads the whole list. The items that have waited longest come first. */
export async function loadHeldItems(): Promise<HeldItem[]> {
  const items = new Map<string, HeldItem>();
  for (const pack of await loadHeldPacks(0)) {
    const key = [pack.product, pack.lot, pack.sscc ?? pack.serial, pack.next].join(" ");
    const known = items.get(key);
    const reasons = pack.holds.map(({ kind, reason }) => (kind === "excursion" ? "temperature" : reason));
    const since = pack.holds.map((hold) => hold.since).toSorted()[0] ?? "";
    items.set(key, {
      ...pack,
      key,
      code: itemCode(pack),
      packs: (known?.packs ?? 0) + 1,
      reasons: [...new Set([...(known?.reasons ?? []), ...reasons])],
      since: known?.since ?? since,
    });
  }
  return [...items.values()];
}

async function loadHeldPacks(offset: number): Promise<Schema<"HeldPack">[]> {
  const { packs, total } = await body(
    api.GET("/v1/stock/quarantine", { params: { query: { offset: String(offset), most: String(PAGE_SIZE) } } }),
  );
  const end = offset + packs.length;
  return packs.length > 0 && end < total ? [...packs, ...(await loadHeldPacks(end))] : packs;
}

/** Queries the whole list. */
export const useHeldItems = (): UseQueryResult<HeldItem[]> =>
  useQuery({ queryKey: ["quarantine"], queryFn: loadHeldItems });

/** Returns true if the node leaves the next step to the member's quality assurance. */
export const awaitsDecision = ({ next }: HeldItem): boolean =>
  ["release-found", "assess-excursion", "decide", "unlock"].includes(next);

/** Counts the packs of some items. */
export const countPacks = (items: readonly HeldItem[]): number => items.reduce((total, { packs }) => total + packs, 0);

/** Lifts the quarantines of the items, and then their locks. Returns the items that are still on hold. */
export async function release(items: readonly HeldItem[], allowanceMinutes: number, note: string): Promise<Failure[]> {
  const quarantined = items.filter(({ holds }) => holds.some(({ kind }) => kind !== "lock"));
  const query = { allowance_minutes: String(allowanceMinutes), note };
  const failures = await send(quarantined, (codes) =>
    body(api.POST("/v1/packs/release", { params: { query }, body: codes })),
  );
  const locked = items.filter(
    (item) => item.holds.some(({ kind }) => kind === "lock") && !failures.some((failure) => failure.item === item),
  );
  return [
    ...failures,
    ...(await send(locked, (codes) =>
      body(api.POST("/v1/packs/unlock", { params: { query: { note } }, body: codes })),
    )),
  ];
}

async function send(items: HeldItem[], post: (codes: string[]) => Promise<{ items: Answered[] }>): Promise<Failure[]> {
  // A case with several batches has several rows.
  const codes = [...new Set(items.map(({ code = "" }) => code))];
  if (codes.length === 0) return [];
  const answers = await post(codes).then(
    (response) => response.items,
    (error: unknown) => {
      if (error instanceof Refusal && error.isFinal && error.told.items) return error.told.items;
      throw error;
    },
  );
  return items
    .map((item) => ({ item, answer: answers[codes.indexOf(item.code ?? "")] ?? {} }))
    .filter(({ answer }) => answer.status !== 200);
}

const PAGE_SIZE = 10_000;
