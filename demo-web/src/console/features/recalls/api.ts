// Recalls, withdrawals and holds of batches and whole medicines.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { api, body, Refusal, type Schema } from "../../api/client.js";
import { hasLot, lotKey } from "../../api/stock.js";
import { type User, useUser } from "../../auth/user.js";
import { type Letter, type LetterDetails, letterLoader, loadLetter, stateOf } from "./letters/api.js";

/** A batch of a medicine, or without `lot` all of its batches. */
export interface Scope {
  product: string;
  lot?: string;
}

/** The decision behind a restriction. A `severity` or `cause` of 0 is not stated. */
export interface Order {
  severity: number;
  cause: number;
  /** The reason for a hold. */
  reason: number;
  issuer: { name_en: string; name_zh: string } | undefined;
  timeMs: number;
}

/** A batch or medicine with its current restriction, if it has one. */
export interface Recall {
  scope: Scope;
  state: string;
  medicine: Schema<"MedicineOverview">;
  batch: Schema<"BatchDetails"> | undefined;
  order: Order | undefined;
  /** The member's own letter, if one covers it. */
  letter: LetterDetails | undefined;
  /** The measures that the user may take now. */
  measures: Schema<"Measure">[];
}

/** A row of the list. `progress` is missing if the user may not see it, or if `isIncomplete`. */
export interface RecallRow {
  scope: Scope;
  state: string;
  names: Schema<"Names">;
  progress?: Schema<"RecallProgress"> | undefined;
  recall?: Recall | undefined;
  isIncomplete: boolean;
}

export const READ_PROGRESS = "get /v1/recalls/progress";
export const DECIDE_REPORTS = "post /v1/recalls/reports/dismiss";

/** Builds a scope. An empty `lot` means the whole medicine. */
export const scopeOf = (product: string, lot: string | null | undefined): Scope => ({ product, ...(lot && { lot }) });

/** Lists all codes under which the member knows the recalled medicine. */
export const codesOf = ({ medicine }: Recall): string[] => [
  ...new Set([medicine.product, ...medicine.aliases, ...medicine.linked_codes]),
];

/** Returns true if a batch is a part of the recall, under any code and spelling. */
export const isCovered = (recall: Recall, batch: Required<Scope>): boolean =>
  codesOf(recall).includes(batch.product) && hasLot(batch, recall.scope.lot);

/** Returns true if the packs must come back, and are not only held until a question is settled. */
export const isRecalled = (state: string): boolean => state === "recalled" || state === "withdrawn";

/** Returns true if the state blocks dispensing. */
export const isRestricted = (state: string): boolean =>
  isRecalled(state) || state === "locked" || state === "quarantined";

/** Returns true for the node's answer that the ledger has no such medicine or batch. */
export const isAbsent = (error: unknown): boolean =>
  error instanceof Refusal && ["rules.product.absent", "rules.lot.absent"].includes(error.told.code);

/** Loads a batch or medicine with its restriction. */
export async function loadRecall({ product, lot }: Scope, load = loadLetter): Promise<Recall> {
  const [medicine, batch] = await Promise.all([
    body(api.GET("/v1/medicines/details", { params: { query: { product } } })),
    lot === undefined ? undefined : body(api.GET("/v1/lots/details", { params: { query: { product, lot } } })),
  ]);
  const { notice, measures, state: onLedger } = batch ?? medicine;
  const letter = notice ? await load(notice) : undefined;
  const state = letter && onLedger !== "recalled" ? stateOf(letter.letter) : onLedger;
  const order = findOrder(medicine, batch, state) ?? (letter && orderOf(letter.letter));
  return { scope: scopeOf(medicine.product, batch?.lot), state, medicine, batch, order, letter, measures };
}

/** Returns the decision in a letter. */
export const orderOf = ({ severity, cause, issuer, time_ms }: Letter): Order => ({
  severity,
  cause,
  reason: 0,
  issuer: issuer ? { name_en: issuer, name_zh: issuer } : undefined,
  timeMs: time_ms,
});

/** Finds the decision on the ledger that caused `state`. */
function findOrder(medicine: Recall["medicine"], batch: Recall["batch"], state: string): Order | undefined {
  if (!isRestricted(state)) return undefined;
  const latest = [batch?.history, medicine.history].map((history) =>
    history?.findLast((event) => stateAfter(event) !== undefined),
  );
  const entry = latest.find((event) => event && stateAfter(event) === state);
  if (!entry) return undefined;
  const reason = entry.reason ?? 0;
  const [cause, holdReason] = isRecalled(state) ? [reason, 0] : [0, reason];
  return {
    severity: entry.severity ?? 0,
    cause,
    reason: holdReason,
    issuer: entry.member ?? undefined,
    timeMs: entry.time_ms,
  };
}

const stateAfter = ({ kind }: Schema<"HistoryEntry">): string | undefined =>
  STATE_AFTER[kind.replace(/^(lot|product)-/, "")];

/** Queries a batch or medicine with its restriction. */
export function useRecall(scope: Scope): UseQueryResult<Recall> {
  return useQuery({
    queryKey: ["recall", scope],
    queryFn: () => loadRecall(scope),
    refetchInterval: ({ state }) => state.data?.letter?.publication === "unpublished" && PUBLICATION_REFRESH_MS,
  });
}

const loadProgress = (scope: Scope): Promise<Schema<"RecallProgress">> =>
  body(api.GET("/v1/recalls/progress", { params: { query: scope } }));

/** Queries where the packs are, if the user may see that. */
export function useProgress(scope: Scope): UseQueryResult<Schema<"RecallProgress">> {
  const enabled = useUser().may(READ_PROGRESS);
  return useQuery({ queryKey: ["recall-progress", scope], queryFn: () => loadProgress(scope), enabled });
}

/** Loads the restrictions in force for which `isWanted` is true, newest first. One failed row does not hide the others. */
export async function loadRecallRows(
  user: User,
  isWanted: (progress: Schema<"RecallProgress">) => boolean = () => true,
  load = letterLoader(),
): Promise<RecallRow[]> {
  const { products, lots } = await body(api.GET("/v1/recalls"));
  const listed = [...products.map((entry) => ({ ...entry, lot: undefined })), ...lots];
  const rows = await Promise.all(
    listed.map(async ({ product, lot, state, names }): Promise<RecallRow[]> => {
      const row: RecallRow = { scope: scopeOf(product, lot), state, names, isIncomplete: false };
      const fail = (): undefined => void (row.isIncomplete = true);
      if (user.may(READ_PROGRESS)) row.progress = await loadProgress(row.scope).catch(fail);
      if (row.progress && !isWanted(row.progress)) return [];
      row.recall = await loadRecall(row.scope, load).catch(fail);
      return [row];
    }),
  );
  // The node lists a batch under each linked code, and each row's progress covers them all.
  const distinct = new Map(rows.flat().map((row) => [rowKey(row), row]));
  return [...distinct.values()].toSorted((a, b) => (b.recall?.order?.timeMs ?? 0) - (a.recall?.order?.timeMs ?? 0));
}

const rowKey = ({ recall, scope, state }: RecallRow): string =>
  JSON.stringify([recall ? codesOf(recall).toSorted() : scope.product, lotKey(scope.lot ?? ""), state, recall?.order]);

/** Loads all batch numbers of a medicine. */
export async function loadLots(product: string, offset = 0): Promise<string[]> {
  const { batches, total } = await body(
    api.GET("/v1/lots", { params: { query: { product, offset: String(offset) } } }),
  );
  const [lots, end] = [batches.map(({ lot }) => lot), offset + batches.length];
  return lots.length > 0 && end < total ? [...lots, ...(await loadLots(product, end))] : lots;
}

const PUBLICATION_REFRESH_MS = 5_000;

/** The state to which each measure leads. A batch whose recall or lock is lifted stays in quarantine. */
const STATE_AFTER: Record<string, string> = {
  recall: "recalled",
  "recall-reason": "recalled",
  withdraw: "withdrawn",
  lock: "locked",
  quarantine: "quarantined",
  unlock: "quarantined",
  lift: "quarantined",
  "release-quarantine": "active",
};
