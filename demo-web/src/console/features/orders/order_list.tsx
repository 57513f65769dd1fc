import { useInfiniteQuery } from "@tanstack/react-query";
import { Progress, Segmented } from "antd";
import type { ReactNode } from "react";
import { Link, useSearchParams } from "react-router";
import { api, body } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { LinkButton, StatusTag, type Tone } from "../../components/display.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import {
  hasGoodsInTransit,
  isOpen,
  isUnsent,
  OPEN,
  type Order,
  orderNumber,
  useLineNames,
  useSupplierNames,
} from "./api.js";
import { LoadedPages } from "./load_more.js";
import { MESSAGES } from "./messages.js";

const STATUSES = { all: undefined, open: OPEN, delivered: "delivered", cancelled: "cancelled" };
const TABS = ["all", "open", "delivered", "cancelled"] as const;
const SIDES = ["both", "purchases", "sales"] as const;

/** The member's purchases and sales. */
export function OrderList(): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [params, setParams] = useSearchParams();
  const status = TABS.find((tab) => tab === params.get("status")) ?? "all";
  const side = SIDES.find((name) => name === params.get("side")) ?? "both";
  const filter = {
    ...(STATUSES[status] !== undefined && { status: STATUSES[status] }),
    ...(side === "purchases" && { buyer: String(user.member) }),
    ...(side === "sales" && { supplier: String(user.member) }),
  };
  const query = useInfiniteQuery({
    queryKey: ["orders", filter],
    queryFn: ({ pageParam }) =>
      body(
        api.GET("/v1/purchase-orders", { params: { query: { ...filter, ...(pageParam && { before: pageParam }) } } }),
      ),
    initialPageParam: "",
    getNextPageParam: ({ next }) => next,
  });
  const toolbar = (
    <>
      <Segmented
        aria-label={t("statusFilter")}
        value={status}
        onChange={(value) => setParams({ status: value, side })}
        options={TABS.map((value) => ({ value, label: t(`tab.${value}`) }))}
      />
      {user.member_roles.includes("wholesaler") && (
        <Segmented
          aria-label={t("sideFilter")}
          value={side}
          onChange={(value) => setParams({ status, side: value })}
          options={SIDES.map((value) => ({ value, label: t(`side.${value}`) }))}
        />
      )}
    </>
  );
  return (
    <Page
      title={t("orders")}
      actions={
        user.may("post /v1/purchase-orders") && (
          <LinkButton type="primary" to="/orders/new">
            {t("newOrder")}
          </LinkButton>
        )
      }
    >
      <LoadedPages query={query}>
        {(pages) => <OrderTable orders={pages.flatMap(({ orders }) => orders)} toolbar={toolbar} />}
      </LoadedPages>
    </Page>
  );
}

function OrderTable({ orders, toolbar }: { orders: Order[]; toolbar: ReactNode }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [{ member }, memberName, supplierName] = [useUser(), useMemberNames(), useSupplierNames()];
  const lineName = useLineNames(orders.flatMap(({ lines }) => lines));
  const hasSales = orders.some(({ buyer }) => buyer !== member);
  const partner = (order: Order): string => {
    if (order.buyer !== member) return t("saleTo", { name: memberName(order.buyer) });
    return hasSales ? t("purchaseFrom", { name: supplierName(order) }) : supplierName(order);
  };
  const medicines = ({ lines: [first, ...rest] }: Order): string =>
    first ? (rest.length > 0 ? t("andMore", { name: lineName(first), count: rest.length }) : lineName(first)) : "";
  return (
    <DataTable
      rows={orders}
      rowKey={({ id }) => id}
      empty={t("noOrders")}
      toolbar={toolbar}
      columns={[
        {
          title: t("number"),
          value: orderNumber,
          render: (order) => <Link to={paths.order(order.id)}>{orderNumber(order)}</Link>,
        },
        { title: t("date"), width: 110, value: ({ day }) => day },
        orders.some((order) => order.delivery_date) && {
          title: t("deliveryDate"),
          width: 130,
          value: (order) => order.delivery_date,
        },
        { title: hasSales ? t("partner") : common("supplier"), value: partner },
        { title: common("medicine"), value: ({ lines }) => lines.map(lineName).join(" "), render: medicines },
        { title: t("received"), width: 150, render: ({ lines }) => <Received lines={lines} /> },
        {
          title: common("status"),
          value: (order) => `${t(`status.${statusOf(order)}`)} ${order.is_overdue ? t("overdue") : ""}`,
          render: (order) => <OrderStatus order={order} />,
        },
      ]}
    />
  );
}

/** The packs received out of those ordered. */
export function Received({ lines }: Pick<Order, "lines">): ReactNode {
  const t = useMessages(MESSAGES);
  const ordered = lines.reduce((sum, line) => sum + (line.ordered ?? 0), 0);
  const received = lines.reduce((sum, line) => sum + line.received, 0);
  // A surplus of one product does not make up for another.
  const fulfilled = lines.reduce((sum, line) => sum + Math.min(line.received, line.ordered ?? 0), 0);
  if (ordered === 0) return formatNumber(received);
  return (
    <div>
      {formatNumber(received)} / {formatNumber(ordered)}
      <Progress aria-label={t("received")} size="small" showInfo={false} percent={(100 * fulfilled) / ordered} />
    </div>
  );
}

const statusOf = (order: Order): Order["status"] | "in-transit" =>
  isOpen(order) && hasGoodsInTransit(order) ? "in-transit" : order.status;

const TONES: Record<ReturnType<typeof statusOf>, Tone> = {
  open: "info",
  "in-transit": "info",
  "partly-delivered": "warning",
  delivered: "success",
  cancelled: "neutral",
};

/** An order's status, and whether its goods differ from it. */
export function OrderStatus({ order }: { order: Order }): ReactNode {
  const t = useMessages(MESSAGES);
  const status = statusOf(order);
  return (
    <>
      <StatusTag tone={TONES[status]}>{t(`status.${status}`)}</StatusTag>{" "}
      {order.is_overdue && <StatusTag tone="error">{t("overdue")}</StatusTag>}{" "}
      {isUnsent(order) && <StatusTag tone="neutral">{t("unsent")}</StatusTag>}{" "}
      {order.comparison === "differs" && <StatusTag tone="warning">{t("differs")}</StatusTag>}
    </>
  );
}
