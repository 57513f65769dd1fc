import type { InfiniteData, UseInfiniteQueryResult } from "@tanstack/react-query";
import { Button, Flex } from "antd";
import type { ReactNode } from "react";
import { Loaded } from "../../components/error_alert.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

interface LoadedPagesProps<T> {
  query: UseInfiniteQueryResult<InfiniteData<T>>;
  /** The texts for a list that is not ordered by time. */
  labels?: { hidden: string; load: string };
  children: (pages: T[]) => ReactNode;
}

/** Renders the pages loaded so far, and offers the older ones. */
export function LoadedPages<T>({ query, labels, children }: LoadedPagesProps<T>): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Loaded query={query}>
      {({ pages }) => (
        <>
          {children(pages)}
          {query.hasNextPage && (
            <Flex justify="center" align="center" gap="small" wrap>
              <span className="secondary">{labels?.hidden ?? t("olderHidden")}</span>
              <Button loading={query.isFetchingNextPage} onClick={() => void query.fetchNextPage()}>
                {labels?.load ?? t("loadOlder")}
              </Button>
            </Flex>
          )}
        </>
      )}
    </Loaded>
  );
}
