import { Alert, Button, Card, Flex, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { objectionsOf } from "../../api/override.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { LinkButton, StatusTag } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { MemberSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { acceptedCodes, ItemOutcomes } from "../../components/item_outcomes.js";
import { OverrideOffer } from "../../components/override_offer.js";
import { Page } from "../../components/page.js";
import { ScanList, type ScannedItem, useScanList } from "../../components/scan_list.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { type Order, orderNumber, unshipped, useLineNames, useOrder } from "../orders/api.js";
import { CountedGoods } from "../orders/counted_goods.js";
import { MESSAGES } from "./messages.js";
import { type Destination, type Shipping, useShipping } from "./shipment.js";

/** Picks and ships goods, against the order in the address or without one. */
export function ShipPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const id = useSearchParams()[0].get("order") ?? undefined;
  const query = useOrder(id);
  const order = query.data;
  const actions = <LinkButton to="/ship/history">{t("shipments")}</LinkButton>;
  if (id === undefined)
    return (
      <Page title={t("shipping")} actions={actions}>
        <Picking />
      </Page>
    );
  return (
    <Page
      title={t("picking")}
      parent={{ path: paths.order(id), label: order ? t("orderNamed", { number: orderNumber(order) }) : t("order") }}
      actions={actions}
    >
      {order && <ErrorAlert error={query.error} onRetry={() => void query.refetch()} />}
      {order ? <Picking key={order.id} order={order} /> : <Loaded query={query}>{() => null}</Loaded>}
    </Page>
  );
}

function Picking({ order }: { order?: Order }): ReactNode {
  const t = useMessages(MESSAGES);
  const name = `ship-${order?.id ?? "direct"}`;
  const list = useScanList(name);
  const shipping = useShipping(name, list);
  const [isConfirming, setConfirming] = useState(false);
  const mayOverride =
    shipping.result?.outcomes.some(({ answer }) => answer.type?.startsWith("request.order.")) ?? false;
  const isUnordered = ({ reading }: ScannedItem): boolean =>
    reading.sscc === null &&
    order?.comparison !== "not-compared" &&
    !order?.lines.some(({ product, ordered }) => ordered && reading.products.includes(product));
  return (
    <>
      <Outcome shipping={shipping} order={order} />
      {order ? (
        <PickList order={order} items={list.items} />
      ) : (
        <p className="secondary">
          {t("directHint")} <Link to="/orders?status=open&side=sales">{t("openOrders")}</Link>
        </p>
      )}
      <Card size="small">
        <Flex vertical gap="middle">
          <ScanList
            list={list}
            columns={
              order
                ? [
                    {
                      title: t("order"),
                      render: (item) => isUnordered(item) && <StatusTag tone="warning">{t("notOrdered")}</StatusTag>,
                    },
                  ]
                : []
            }
          />
          <Flex justify="end">
            <Button
              type="primary"
              size="large"
              loading={shipping.isSending}
              disabled={list.items.length === 0 || shipping.isUnfinished}
              onClick={() => setConfirming(true)}
            >
              {t("ship")}
            </Button>
          </Flex>
        </Flex>
      </Card>
      {order && <CountedGoods order={order} />}
      {isConfirming && (
        <ShipDialog
          order={order}
          count={list.items.length}
          mayOverride={mayOverride}
          onShip={shipping.ship}
          onClose={() => setConfirming(false)}
        />
      )}
    </>
  );
}

function Outcome({
  shipping: { isUnfinished, isSending, error, result, refusedItems, refusedAdvice, retry },
  order,
}: {
  shipping: Shipping;
  order: Order | undefined;
}): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  if (isSending) return null;
  return (
    <>
      <ErrorAlert error={objectionsOf(error).length === 0 && error} />
      {refusedItems && (
        <OverrideOffer
          objections={refusedItems.objections}
          scope={t("overrideItems", { count: refusedItems.count })}
          reason={refusedItems.reason}
          onOverride={refusedItems.override}
        />
      )}
      {isUnfinished && (
        <Alert
          type="warning"
          showIcon
          title={t("unfinished")}
          description={t("unfinishedDetail")}
          action={
            <Button type="primary" onClick={retry}>
              {common("retry")}
            </Button>
          }
        />
      )}
      {result?.adviceRefusal && (
        <Alert
          type="warning"
          showIcon
          title={t("notAdvised")}
          description={refusedAdvice ? undefined : printable(result.adviceRefusal.told.title)}
        />
      )}
      {refusedAdvice && (
        <OverrideOffer
          objections={refusedAdvice.objections}
          scope={t("overrideAdvice", { count: refusedAdvice.count })}
          reason={refusedAdvice.reason}
          onOverride={refusedAdvice.override}
        />
      )}
      {result && (
        <Card size="small">
          <ItemOutcomes title={t("shipment")} outcomes={result.outcomes} />
          {acceptedCodes(result.outcomes).length > 0 && (
            <p>
              <Link to={paths.order(order?.id ?? result.id)}>{t("viewShipment")}</Link>
            </p>
          )}
        </Card>
      )}
    </>
  );
}

function PickList({ order, items }: { order: Order; items: readonly ScannedItem[] }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [lineName, memberName] = [useLineNames(order.lines), useMemberNames()];
  const cases = items.filter(({ reading }) => reading.sscc !== null).length;
  const picked = ({ product }: Schema<"OrderLine">): number =>
    items.filter(({ reading }) => reading.products.includes(product)).length;
  const progress = (line: Schema<"OrderLine">): ReactNode => {
    const left = unshipped(line) - picked(line);
    if (line.ordered === null) return null;
    if (left < 0) return <StatusTag tone="error">{t("tooMany", { count: -left })}</StatusTag>;
    if (left === 0) return <StatusTag tone="info">{t(picked(line) > 0 ? "allPicked" : "nothingToShip")}</StatusTag>;
    return cases === 0 && <StatusTag tone="neutral">{t("leftToPick", { count: left })}</StatusTag>;
  };
  return (
    <Card size="small" title={<h2>{t("pickFor", { name: memberName(order.buyer) })}</h2>}>
      {order.status === "cancelled" && <Alert className="spaced" type="error" showIcon title={t("orderCancelled")} />}
      <DataTable
        rows={order.lines}
        rowKey={({ product }) => product}
        empty={t("noLines")}
        hasCard={false}
        hasFilter={false}
        columns={[
          { title: common("medicine"), value: lineName },
          { title: t("ordered"), align: "right", value: ({ ordered }) => ordered },
          {
            title: t("toShip"),
            align: "right",
            render: (line) => line.ordered !== null && formatNumber(unshipped(line)),
          },
          { title: t("picked"), align: "right", value: picked },
          { title: common("status"), render: progress },
        ]}
      />
      {cases > 0 && <p className="secondary">{t("casesUncounted", { count: cases })}</p>}
    </Card>
  );
}

interface ShipDialogProps {
  order: Order | undefined;
  count: number;
  mayOverride: boolean;
  onShip: (destination: Destination) => void;
  onClose: () => void;
}

function ShipDialog({ order, count, mayOverride, onShip, onClose }: ShipDialogProps): ReactNode {
  const t = useMessages(MESSAGES);
  const [{ member: own }, memberName] = [useUser(), useMemberNames()];
  const submit = ({ consignee, override }: Destination): Promise<void> =>
    Promise.resolve(onShip({ consignee: order?.buyer ?? consignee, order: order?.id, override: override?.trim() }));
  return (
    <FormDialog title={t("shipTitle", { count })} submitLabel={t("ship")} onSubmit={submit} onClose={onClose}>
      {order ? (
        <p>{t("shipTo", { name: memberName(order.buyer), number: orderNumber(order) })}</p>
      ) : (
        <Form.Item
          name="consignee"
          label={t("recipient")}
          rules={[{ required: true, message: t("recipientRequired") }]}
        >
          <MemberSelect filter={({ member, roles }) => member !== own && roles.some((role) => role !== "regulator")} />
        </Form.Item>
      )}
      {mayOverride && (
        <Form.Item name="override" label={t("override")} extra={t("overrideHint")}>
          <Input maxLength={200} />
        </Form.Item>
      )}
    </FormDialog>
  );
}
