// The goods of orders that travel by batch and quantity, and the returns that are on their way.

import { queryOptions, useQuery } from "@tanstack/react-query";
import { Alert, Button, Card } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { queryClient, useMedicineNames } from "../../api/queries.js";
import { type User, useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import type { Todo } from "../../feature.js";
import { COMMON } from "../../i18n/common.js";
import type { Language } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import type { Order } from "./api.js";
import { CountedShipmentDialog, CustomerReturnDialog } from "./counted_dialogs.js";
import { loadMemberNames } from "./dashboard.js";
import { MESSAGES } from "./messages.js";

type Batch = Schema<"ShippedBatch">;

/** Loads the counted goods of an order or, without one, those on their way to the member. */
export const shipmentsQuery = (order?: string) =>
  queryOptions({
    queryKey: ["shipments", order],
    queryFn: () => body(api.GET("/v1/stock/shipments", { params: { query: order ? { order } : {} } })),
    refetchInterval: ({ state: { data } }) => (data?.is_unsent || data?.is_outdated ? REFRESH_MS : false),
  });

/** An order's batches or, without one, those on their way to the member. */
export function CountedGoods({ order }: { order?: Order }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [isShipping, setShipping] = useState(false);
  const { data, error, refetch } = useQuery(shipmentsQuery(order?.id));
  const mayShip =
    order?.supplier.member === user.member && order.status !== "cancelled" && user.may("post /v1/stock/ship");
  if (!data) return <ErrorAlert error={error} onRetry={() => void refetch()} />;
  if (!mayShip && !data.is_outdated && data.batches.length === 0) return null;
  const button = (
    <Button size="small" onClick={() => setShipping(true)}>
      {t("sendByCount")}
    </Button>
  );
  return (
    <Card size="small" title={<h2>{t("countedGoods")}</h2>} extra={mayShip && button}>
      {data.is_unsent && <p className="secondary">{t("figuresUnsent")}</p>}
      {data.is_outdated && <Alert className="spaced" type="warning" showIcon title={t("outdated")} />}
      {order && <UnshippedAlerts unshipped={data.unshipped ?? []} />}
      {data.batches.length > 0 ? (
        <BatchTable batches={data.batches} showsOrder={!order} />
      ) : (
        mayShip && <span className="secondary">{t("countedHint")}</span>
      )}
      {order && isShipping && <CountedShipmentDialog order={order} onClose={() => setShipping(false)} />}
    </Card>
  );
}

/** Names the medicines of which the buyer has received more than the seller has shipped. */
export function UnshippedAlerts({ unshipped }: { unshipped: Schema<"UnshippedReceipt">[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const nameOf = useMedicineNames(unshipped.map(({ product }) => product));
  return unshipped.map(({ product, packs: count }) => (
    <Alert
      key={product}
      className="spaced"
      type="warning"
      showIcon
      title={t("unshipped", { name: nameOf(product), count })}
    />
  ));
}

function BatchTable({ batches, showsOrder }: { batches: Batch[]; showsOrder: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const user = useUser();
  const nameOf = useMedicineNames(batches.map(({ product }) => product));
  const [returned, setReturned] = useState<Batch>();
  const isSeller = ({ seller }: Batch): boolean => seller === user.member && user.may("post /v1/stock/customer-return");
  const action = (batch: Batch): ReactNode =>
    batch.has_serials ? (
      <Link to="/receive">{t("scanReturn")}</Link>
    ) : (
      (batch.returning > 0 || batch.shipped > batch.taken_back) && (
        <Button type="link" size="small" onClick={() => setReturned(batch)}>
          {t("takeBack")}
        </Button>
      )
    );
  return (
    <>
      <DataTable
        rows={batches}
        rowKey={(batch) => JSON.stringify([batch.order, batch.product, batch.lot, batch.has_serials])}
        empty=""
        hasCard={false}
        hasFilter={batches.length > 20}
        columns={[
          showsOrder && {
            title: t("order"),
            value: ({ number }) => number,
            render: ({ order, number }) => <Link to={paths.order(order)}>{printable(number)}</Link>,
          },
          { title: common("medicine"), value: ({ product }) => nameOf(product) },
          { title: common("batch"), value: ({ lot }) => lot, render: ({ lot }) => <Code>{lot}</Code> },
          !showsOrder && { title: t("sentByCount"), align: "right", value: ({ shipped }) => shipped },
          { title: t("inTransit"), align: "right", value: (batch) => batch.in_transit },
          {
            title: t("returning"),
            align: "right",
            value: ({ returning }) => returning,
            render: ({ returning: count, returning_units: units }) =>
              units ? t("openedReturn", { count, units }) : count,
          },
          !showsOrder && { title: t("takenBack"), align: "right", value: (batch) => batch.taken_back },
          batches.some(isSeller) && { title: common("actions"), render: (batch) => isSeller(batch) && action(batch) },
        ]}
      />
      {returned && (
        <CustomerReturnDialog batch={returned} name={nameOf(returned.product)} onClose={() => setReturned(undefined)} />
      )}
    </>
  );
}

/** Returns a task for each order with counted goods or a return on the way here. */
export async function loadCountedTodos(user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const [{ batches }, memberName] = await Promise.all([
    queryClient.fetchQuery(shipmentsQuery()),
    loadMemberNames(language),
  ]);
  return [...new Map(batches.map((batch) => [batch.order, batch])).values()].map(({ order, buyer, seller }) => ({
    severity: "info",
    kind: t("order"),
    ...(buyer === user.member
      ? { task: t("todoCounted", { name: memberName(seller) }), path: paths.receive(order) }
      : { task: t("todoReturn", { name: memberName(buyer) }), path: paths.order(order) }),
  }));
}

const REFRESH_MS = 5_000;
