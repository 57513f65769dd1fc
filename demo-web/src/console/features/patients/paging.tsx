// FHIR searches whose further pages load on demand, because every record that is read goes into the access log.

import { useInfiniteQuery, type UseInfiniteQueryResult } from "@tanstack/react-query";
import { Button, Flex } from "antd";
import type { ReactNode } from "react";
import { type Bundle, resources } from "../../../shared/hospital/fhir.js";
import { Loaded } from "../../components/error_alert.js";
import { useMessages } from "../../i18n/messages.js";
import { readFhir } from "./api.js";
import { MESSAGES } from "./messages.js";

/** The resources that have been loaded so far. */
export type PagedQuery<T> = UseInfiniteQueryResult<T[]>;

/** Queries a patient's resources of one type, the newest first. */
export function usePatientResources<T>(type: string, patientId: string): PagedQuery<T> {
  return useInfiniteQuery({
    queryKey: ["patient-resources", type, patientId],
    queryFn: ({ pageParam }) => readFhir<Bundle<T>>(`/fhir/${type}${pageParam}`),
    initialPageParam: `?patient=${encodeURIComponent(patientId)}`,
    // Use only the link's query: behind a proxy its host may not be the one that the browser knows.
    getNextPageParam: ({ link }) => link?.find(({ relation }) => relation === "next")?.url.replace(/^[^?]*/, ""),
    select: ({ pages }) => pages.flatMap((page) => resources(page)),
    gcTime: 0,
  });
}

/** Renders the loaded resources, and offers the next page. */
export function Paged<T>({
  query,
  children,
}: {
  query: PagedQuery<T>;
  children: (loaded: T[]) => ReactNode;
}): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Loaded query={query}>
      {(loaded) => (
        <Flex vertical gap="small">
          {children(loaded)}
          {query.hasNextPage && (
            <Flex gap="small" align="center" wrap>
              <span className="secondary">{t("hasOlder")}</span>
              <Button loading={query.isFetchingNextPage} onClick={() => void query.fetchNextPage()}>
                {t("loadOlder")}
              </Button>
            </Flex>
          )}
        </Flex>
      )}
    </Loaded>
  );
}
