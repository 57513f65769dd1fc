// Lists that the node filters and pages with `before` and `next`, newest first.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { Button, Flex } from "antd";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { defineMessages, useMessages } from "../i18n/messages.js";

/** Rows, and the cursor of the following page. */
export interface CursorPage<Row> {
  rows: Row[];
  next: number | null;
}

/** Loads up to `most` rows. */
type Load<Row> = (page: { before?: string; most: string }) => Promise<CursorPage<Row>>;

/** Returns the filters in the address, and a function that changes them and returns to the first page. */
export function useFilters(): [URLSearchParams, (changes: Record<string, string | undefined>) => void] {
  const [params, setParams] = useSearchParams();
  const change = (changes: Record<string, string | undefined>): void => {
    const entries = Object.entries({ ...Object.fromEntries(params), ...changes, pages: "" });
    setParams(entries.filter((entry): entry is [string, string] => Boolean(entry[1])));
  };
  return [params, change];
}

/** Queries the page that the address names. With `refreshMs`, the first page stays up to date. */
export function useCursorPage<Row>(
  key: unknown[],
  load: Load<Row>,
  refreshMs?: number,
): UseQueryResult<CursorPage<Row>> {
  const before = useCursors().at(-1);
  return useQuery({
    queryKey: [...key, before],
    queryFn: ({ signal }) => fill(load, before, signal),
    refetchInterval: before === undefined && (refreshMs ?? false),
  });
}

/** The buttons for the newer and the older page. */
export function CursorPager({ next }: { next: number | null }): ReactNode {
  const t = useMessages(MESSAGES);
  const [params, setParams] = useSearchParams();
  const cursors = useCursors();
  const open = (pages: (number | null)[]): void => setParams({ ...Object.fromEntries(params), pages: pages.join("-") });
  if (cursors.length === 0 && next === null) return null;
  return (
    <Flex justify="end" gap="small">
      <Button disabled={cursors.length === 0} onClick={() => open(cursors.slice(0, -1))}>
        {t("newer")}
      </Button>
      <Button disabled={next === null} onClick={() => open([...cursors, next])}>
        {t("older")}
      </Button>
    </Flex>
  );
}

/** Returns the cursors of the pages that led to the current one. */
function useCursors(): number[] {
  const [params] = useSearchParams();
  return params.get("pages")?.match(/\d+/g)?.map(Number) ?? [];
}

/** Loads a full page. The node searches only so far in one request, so a filtered page can take several. */
async function fill<Row>(load: Load<Row>, before: number | undefined, signal: AbortSignal): Promise<CursorPage<Row>> {
  let page = await load({ most: String(PAGE_SIZE), ...(before !== undefined && { before: String(before) }) });
  while (page.next !== null && page.rows.length < PAGE_SIZE) {
    signal.throwIfAborted();
    const more = await load({ before: String(page.next), most: String(PAGE_SIZE - page.rows.length) });
    page = { rows: [...page.rows, ...more.rows], next: more.next };
  }
  return page;
}

const PAGE_SIZE = 20;

const MESSAGES = defineMessages({ newer: ["Newer", "上一页"], older: ["Older", "下一页"] });
