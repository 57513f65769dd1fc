import { keepPreviousData, useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { TablePaginationConfig } from "antd";
import { useState } from "react";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";

/** Loads one page of a list that the node pages, and returns the table's pagination for it. */
export function useNodePage<T extends { total: number }>(
  key: string[],
  load: (page: { offset: string; most: string }) => Promise<T>,
): [UseQueryResult<T>, TablePaginationConfig] {
  const t = useMessages(COMMON);
  const [current, setCurrent] = useState(1);
  const query = useQuery({
    queryKey: [...key, current],
    queryFn: () => load({ offset: String((current - 1) * PAGE_SIZE), most: String(PAGE_SIZE) }),
    placeholderData: keepPreviousData,
  });
  const total = query.data?.total ?? 0;
  return [
    query,
    {
      current,
      total,
      pageSize: PAGE_SIZE,
      onChange: setCurrent,
      hideOnSinglePage: current === 1,
      showSizeChanger: false,
      showTotal: (count) => t("total", { count }),
    },
  ];
}

const PAGE_SIZE = 10;
