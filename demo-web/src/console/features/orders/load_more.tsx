import type { InfiniteData, UseInfiniteQueryResult } from "@tanstack/react-query";
import { Button, Flex } from "antd";
import type { ReactNode } from "react";
import { Loaded } from "../../components/error_alert.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Renders the pages loaded so far, and offers the older ones. */
export function LoadedPages<T>({ query, children }: { query: UseInfiniteQueryResult<InfiniteData<T>>; children: (pages: T[]) => ReactNode }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Loaded query={query}>{({ pages }) => (
      <>
        {children(pages)}
        {query.hasNextPage && (
          <Flex justify="center" align="center" gap="small" wrap>
            <span className="secondary">{t("olderHidden")}</span>
            <Button loading={query.isFetchingNextPage} onClick={() => void query.fetchNextPage()}>{t("loadOlder")}</Button>
          </Flex>
        )}
      </>
    )}</Loaded>
  );
}
