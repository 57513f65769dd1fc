import type { UseQueryResult } from "@tanstack/react-query";
import { api, body, type Schema } from "../../api/client.js";
import { useOptionalUser } from "../../auth/user.js";
import { type CursorPage, useCursorPage } from "../../components/cursor_pages.js";

export type Block = Schema<"LedgerBlock">;
export type LedgerEvent = Schema<"LedgerEvent">;

/** The interval between live updates. */
export const REFRESH_MS = 3_000;

/** Loads a block by its height, its hash or the id of one of its events. */
export const loadBlock = (block: string | number): Promise<Block> =>
  body(api.GET("/v1/ledger/blocks/{block}", { params: { path: { block: String(block) } } }));

/** Loads a page of blocks. */
export async function loadBlocks(query: {
  before?: string;
  most: string;
  with_events?: string;
}): Promise<CursorPage<Block>> {
  const { blocks, next } = await body(api.GET("/v1/ledger/blocks", { params: { query } }));
  return { rows: blocks, next: next ?? null };
}

/** Returns the start of the explorer's query keys. Staff get more than the public, so the two must not share a cache entry. */
export const useLedgerKey = (): unknown[] => ["ledger", useOptionalUser()?.member];

/** Queries the page of events that the address names. The events of one block never change. */
export function useEvents(filter: {
  kind?: string;
  height?: string;
  own?: string;
}): UseQueryResult<CursorPage<LedgerEvent>> {
  return useCursorPage(
    [...useLedgerKey(), "events", filter],
    async (page) => {
      const { events, next } = await body(api.GET("/v1/ledger/events", { params: { query: { ...filter, ...page } } }));
      return { rows: events, next: next ?? null };
    },
    filter.height === undefined ? REFRESH_MS : undefined,
  );
}
