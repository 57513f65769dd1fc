// The member's stock that is quarantined or locked.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { Answered } from "../../../shared/hospital/node.js";
import { api, body, Refusal, type Schema } from "../../api/client.js";
import { productCode } from "../../api/queries.js";
import type { User } from "../../auth/user.js";
import { formatDate } from "../../i18n/format.js";
import { batchCode, itemCode } from "../../scanner/codes.js";

/** A loose pack, the packs of one batch in a case, or a `hold` on a quantity, a batch or a medicine. */
export interface HeldItem extends Pick<Schema<"HeldPack">, "product" | "ward" | "sscc" | "holds" | "next"> {
  key: string;
  lot: string | null;
  serial?: string;
  standing?: string;
  hold?: Schema<"StockHold">;
  code: string | undefined;
  /** The number of packs with serials. */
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
  const { packs, holds } = await loadList(0);
  for (const pack of packs) {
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
  return [...items.values(), ...holds.map(toItem)].toSorted((a, b) => a.since.localeCompare(b.since));
}

function toItem(hold: Schema<"StockHold">): HeldItem {
  const { id: key, product, lot, reason } = hold;
  const next = reason === "temperature" && lot ? "assess-excursion" : "decide";
  return {
    key,
    product,
    lot,
    hold,
    next,
    code: undefined,
    packs: 0,
    holds: [],
    reasons: [reason],
    since: formatDate(hold.time_ms),
  };
}

async function loadList(offset: number): Promise<Schema<"QuarantineList">> {
  const list = await body(
    api.GET("/v1/stock/quarantine", { params: { query: { offset: String(offset), most: String(PAGE_SIZE) } } }),
  );
  const end = offset + list.packs.length;
  if (list.packs.length === 0 || end >= list.total) return list;
  return { ...list, packs: [...list.packs, ...(await loadList(end)).packs] };
}

/** Queries the whole list. */
export const useHeldItems = (): UseQueryResult<HeldItem[]> =>
  useQuery({ queryKey: ["quarantine"], queryFn: loadHeldItems });

/** Returns true if the node leaves the next step to the member's quality assurance. */
export const awaitsDecision = ({ next }: HeldItem): boolean =>
  ["release-found", "assess-excursion", "decide", "unlock"].includes(next);

/** Returns true if the release is the user's to decide. Pharmacists decide on patients' returns. */
export function isReleasable(item: HeldItem, user: User): boolean {
  if (item.hold?.reason === "patient-return") return user.may("post /v1/stock/holds/{id}/release");
  return user.may("post /v1/packs/release") && awaitsDecision(item) && (item.hold ?? item.code) !== undefined;
}

/** Returns the number that tells an item from others: its SSCC, serial number, batch number or product code. */
export const heldNumber = ({ sscc, serial, lot, product }: HeldItem): string =>
  sscc ?? serial ?? lot ?? productCode(product);

/** Returns the code under which an item has its temperature record. */
export const recordCode = ({ code, product, lot }: HeldItem): string => code ?? batchCode(product, lot ?? "");

/** The reason for new holds. */
export type HoldValues = Omit<Schema<"NewHolds">, "lines">;

/** Puts quantities at one location on hold, all or none. */
export const holdQuantities = (values: HoldValues, location: string, lines: Schema<"HoldLine">[]): Promise<unknown> =>
  api.POST("/v1/stock/holds", { body: { ...values, lines: lines.map((line) => ({ ...line, location })) } });

/** Puts packs and cases on hold, and returns the result for each. */
export async function holdPacks(values: HoldValues, codes: string[]): Promise<{ items: Answered[] }> {
  const { data } = await api.POST("/v1/stock/holds", {
    body: { ...values, lines: codes.map((code) => ({ code })) },
  });
  return { items: data?.problems.map((problem) => problem ?? { status: data.is_pending ? 202 : 200 }) ?? [] };
}

/** Lifts the quarantines of the items, their locks and their holds. Returns the items that are still on hold. */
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
    ...(await releaseHolds(items, note)),
  ];
}

async function releaseHolds(items: readonly HeldItem[], reason: string): Promise<Failure[]> {
  const failures: Failure[] = [];
  for (const item of items) {
    if (!item.hold) continue;
    try {
      await api.POST("/v1/stock/holds/{id}/release", { params: { path: { id: item.hold.id } }, body: { reason } });
    } catch (error) {
      failures.push({ item, answer: error instanceof Refusal ? error.told : {} });
    }
  }
  return failures;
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
