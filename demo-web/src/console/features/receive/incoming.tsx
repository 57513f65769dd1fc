// The orders and despatches whose goods are still to come.

import { useInfiniteQuery, useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Grid, Select } from "antd";
import dayjs from "dayjs";
import { type ReactNode, useEffect, useState } from "react";
import { Link } from "react-router";
import { api, body } from "../../api/client.js";
import { queryClient, useInTransit, useMedicineNames, useMemberNames } from "../../api/queries.js";
import { type User, useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Figure } from "../../components/display.js";
import { describeError, Loaded } from "../../components/error_alert.js";
import type { Todo } from "../../feature.js";
import { COMMON } from "../../i18n/common.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { OPEN, type Order, orderNumber, useSupplierNames } from "../orders/api.js";
import { loadMemberNames } from "../orders/dashboard.js";
import { INCOMING } from "./despatches.js";
import { useDraft } from "./draft.js";
import { MESSAGES } from "./messages.js";

/** Chooses the delivery's order among the open ones, which load when the list is first opened. */
export function OrderSelect({ order }: { order: Order | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  const [[draft, update], { member }, language, supplierName] = [
    useDraft(),
    useUser(),
    useLanguage(),
    useSupplierNames(),
  ];
  const [isWanted, setWanted] = useState(false);
  const { data, error, isFetching, hasNextPage, fetchNextPage } = useInfiniteQuery({
    queryKey: ["open-purchases"],
    queryFn: ({ pageParam }) =>
      body(
        api.GET("/v1/purchase-orders", {
          params: {
            query: { buyer: String(member), status: OPEN, most: "200", ...(pageParam && { before: pageParam }) },
          },
        }),
      ),
    initialPageParam: "",
    getNextPageParam: ({ next }) => next,
    enabled: isWanted,
  });
  useEffect(() => {
    if (isWanted && hasNextPage && !isFetching && !error) void fetchNextPage();
  }, [isWanted, hasNextPage, isFetching, error, fetchNextPage]);
  const label = (listed: Order): string => `${orderNumber(listed)} · ${supplierName(listed)} · ${listed.day}`;
  return (
    <Select<string | undefined>
      aria-label={t("order")}
      prefix={draft.order && <span className="secondary">{t("order")}</span>}
      style={{ width: "100%", maxWidth: 560 }}
      placeholder={t("chooseOrder")}
      allowClear
      showSearch={{ optionFilterProp: "label" }}
      value={draft.order}
      onChange={(id) => update((current) => ({ ...current, order: id }))}
      onOpenChange={() => setWanted(true)}
      loading={isFetching}
      labelRender={() => (order ? label(order) : "…")}
      options={
        error
          ? []
          : (data?.pages
              .flatMap(({ orders }) => orders)
              .map((listed) => ({ value: listed.id, label: label(listed) })) ?? [])
      }
      notFoundContent={error ? describeError(error, language).title : isFetching ? "…" : t("noOpenOrders")}
    />
  );
}

/** Suggests an open order that expects the scanned goods. */
export function OrderSuggestion({ order }: { order: Order }): ReactNode {
  const t = useMessages(MESSAGES);
  const supplierName = useSupplierNames();
  const [, update] = useDraft();
  return (
    <Alert
      type="info"
      showIcon
      title={t("suggestOrder", { number: orderNumber(order), supplier: supplierName(order) })}
      action={
        <Button size="small" onClick={() => update((draft) => ({ ...draft, order: order.id }))}>
          {t("useSuggestion")}
        </Button>
      }
    />
  );
}

/** The deliveries on their way. */
export function IncomingList(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [query, memberName, [draft, update]] = [useQuery(INCOMING), useMemberNames(), useDraft()];
  const isWide = Grid.useBreakpoint().md === true;
  const nameOf = useMedicineNames(query.data?.flatMap(({ products }) => products) ?? []);
  const count = useInTransit().data?.reduce((sum, { packs }) => sum + packs, 0) ?? 0;
  const hasOthers = query.data && count > query.data.reduce((sum, { advised }) => sum + advised, 0);
  return (
    <Card size="small" title={<h2>{t("incoming")}</h2>}>
      {hasOthers && (
        <p>
          <Link to="/stock?view=inTransit">{t("allInTransit", { count })}</Link>
        </p>
      )}
      <Loaded query={query}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ advice }) => advice}
            empty={t("noIncoming")}
            hasCard={false}
            hasFilter={rows.length > 10}
            pageSize={10}
            columns={[
              { title: common("supplier"), value: ({ sender }) => memberName(sender) },
              { title: common("medicine"), value: ({ products }) => products.map(nameOf).join(", ") },
              { title: t("packs"), align: "right", value: ({ advised }) => advised },
              isWide && { title: t("despatched"), width: 120, value: ({ day }) => day },
              isWide && {
                title: t("order"),
                value: ({ order }) => order?.number,
                render: ({ advice, order }) => (
                  <Link to={paths.order(order?.id ?? advice)}>{order ? orderNumber(order) : t("noOrder")}</Link>
                ),
              },
              isWide && {
                title: common("actions"),
                render: ({ order }) =>
                  order &&
                  order.id !== draft.order && (
                    <Button size="small" onClick={() => update((current) => ({ ...current, order: order.id }))}>
                      {t("useOrder")}
                    </Button>
                  ),
              },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

/** The number of deliveries on their way, for the dashboard. */
export function IncomingFigure(): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Loaded query={useQuery(INCOMING)}>
      {(rows) => (
        <Figure
          label={t("incoming")}
          value={rows.length}
          detail={t("packCount", { count: rows.reduce((sum, { advised }) => sum + advised, 0) })}
          to="/receive"
        />
      )}
    </Loaded>
  );
}

/** Returns a task for each delivery on its way. */
export async function loadIncomingTodos(_: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const [incoming, memberName] = await Promise.all([queryClient.fetchQuery(INCOMING), loadMemberNames(language)]);
  return incoming.map(({ sender, advised, order, day }) => ({
    severity: "info",
    kind: t("delivery"),
    task: t("todoReceive", { count: advised, name: memberName(sender) }),
    path: order ? paths.receive(order.id) : "/receive",
    sinceMs: dayjs(day).valueOf(),
  }));
}
