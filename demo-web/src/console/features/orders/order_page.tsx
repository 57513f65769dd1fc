import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Descriptions, type DescriptionsProps } from "antd";
import { type ReactNode, useState } from "react";
import { useParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { productCode, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatAmount, formatPrice, withCurrency } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import {
  isOpen,
  isUnknownOrder,
  isUnsent,
  loadOrder,
  loadTrade,
  type Order,
  orderNumber,
  type Step,
  unshipped,
  useLineNames,
  useSupplierNames,
} from "./api.js";
import { CountedGoods } from "./counted_goods.js";
import { CancelOrderDialog, ConfirmOrderDialog, DiscrepancyDialog } from "./dialogs.js";
import { Invoices } from "./invoices.js";
import { MESSAGES } from "./messages.js";
import { OrderStatus, Received } from "./order_list.js";
import { Steps } from "./steps.js";

/** An order with its steps, or only the steps of a shipment that had no order. */
interface Trade {
  order?: Order;
  steps: Step[];
}

async function loadPage(id: string): Promise<Trade> {
  try {
    const order = await loadOrder(id);
    return { order, steps: typeof order.supplier.member === "number" ? await loadTrade(order.id) : [] };
  } catch (error) {
    const steps = isUnknownOrder(error) ? await loadTrade(id) : [];
    if (steps.length === 0) throw error;
    return { steps };
  }
}

/** An order's lines, progress and steps. */
export function OrderPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const { id = "" } = useParams();
  const query = useQuery({ queryKey: ["trade", id], queryFn: () => loadPage(id) });
  const { order, steps = [] } = query.isSuccess ? query.data : {};
  const title = order
    ? t("orderTitle", { number: orderNumber(order) })
    : t(steps.length > 0 ? "shipmentTitle" : "order");
  return (
    <Page
      title={title}
      parent={{ path: "/orders", label: t("orders") }}
      actions={order && <Actions order={order} steps={steps} />}
    >
      <Loaded query={query}>
        {() => (
          <>
            {order && <Summary order={order} />}
            {order && <Lines order={order} />}
            {typeof order?.supplier.member === "number" && <CountedGoods order={order} />}
            {typeof order?.supplier.member === "number" && <Invoices order={order} />}
            {steps.length > 0 && <Steps steps={steps} order={order} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Actions({ order, steps }: Required<Trade>): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [dialog, setDialog] = useState<"confirm" | "cancel" | "report">();
  const close = (): void => setDialog(undefined);
  const [isBuyer, seller, isPending] = [order.buyer === user.member, order.supplier.member, isOpen(order)];
  const isAnswered = steps.some(
    ({ step, member }) => member === seller && (step === "confirmation" || step === "despatch-advice"),
  );
  const mayConfirm = !isBuyer && isPending && !isAnswered && user.may("post /v1/orders");
  const mayShip =
    !isBuyer &&
    isPending &&
    user.may("post /v1/packs/ship") &&
    (order.comparison === "not-compared" || order.lines.some((line) => unshipped(line) > 0));
  const mayReport =
    isBuyer && order.lines.some((line) => line.received + line.in_transit > 0) && user.may("post /v1/orders");
  return (
    <>
      <Button onClick={() => print()}>{t("print")}</Button>
      {isPending && user.may("post /v1/purchase-orders/{order}/cancel") && (
        <Button danger onClick={() => setDialog("cancel")}>
          {t("cancelOrder")}
        </Button>
      )}
      {mayReport && typeof seller === "number" && <Button onClick={() => setDialog("report")}>{t("report")}</Button>}
      {mayShip && (
        <LinkButton type={mayConfirm ? "default" : "primary"} to={`/ship?order=${order.id}`}>
          {t("pick")}
        </LinkButton>
      )}
      {mayConfirm && (
        <Button type="primary" onClick={() => setDialog("confirm")}>
          {t("confirmOrder")}
        </Button>
      )}
      {isBuyer && isPending && user.may("post /v1/goods-in") && (
        <LinkButton type="primary" to={paths.receive(order.id)}>
          {t("receive")}
        </LinkButton>
      )}
      {dialog === "confirm" && <ConfirmOrderDialog order={order} onClose={close} />}
      {dialog === "cancel" && <CancelOrderDialog order={order} onClose={close} />}
      {dialog === "report" && typeof seller === "number" && (
        <DiscrepancyDialog reports={[{ counterparty: seller, follows: order.id }]} onClose={close} />
      )}
    </>
  );
}

function Summary({ order }: { order: Order }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [memberName, supplierName] = [useMemberNames(), useSupplierNames()];
  const { cancellation, overrides, total, currency, supplier } = order;
  const items: DescriptionsProps["items"] = [
    {
      label: common("status"),
      children: (
        <span>
          <OrderStatus order={order} />
        </span>
      ),
    },
    { label: t("buyer"), children: memberName(order.buyer) },
    {
      label: common("supplier"),
      children: (
        <span>
          {supplierName(order)} {supplier.name && <StatusTag tone="neutral">{t("outside")}</StatusTag>}
        </span>
      ),
    },
    { label: t("date"), children: order.day },
    ...(order.delivery_date ? [{ label: t("deliveryDate"), children: order.delivery_date }] : []),
    ...(total === null ? [] : [{ label: t("total"), children: withCurrency(formatAmount(total, currency), currency) }]),
  ];
  return (
    <>
      {cancellation && (
        <Alert
          type="warning"
          showIcon
          title={t("cancelledBy", { name: memberName(cancellation.member), day: cancellation.day })}
          description={printable(cancellation.reason ?? "") || undefined}
        />
      )}
      {isUnsent(order) && <Alert className="order-hint" type="info" showIcon title={t("outsideHint")} />}
      {order.is_overdue && <Alert className="order-hint" type="warning" showIcon title={t("overdueHint")} />}
      {order.comparison === "not-compared" && <Alert type="warning" showIcon title={t("notCompared")} />}
      {overrides.map(({ member, day, reason }, index) => (
        <Alert
          key={index}
          type="info"
          showIcon
          title={t("overridden", { name: memberName(member), day })}
          description={printable(reason ?? "") || undefined}
        />
      ))}
      <Card size="small">
        <Descriptions
          layout="vertical"
          size="small"
          colon={false}
          column={{ xs: 2, sm: 2, md: 3, lg: 5, xl: 5, xxl: 5, xxxl: 5 }}
          items={items}
        />
      </Card>
    </>
  );
}

function Lines({ order: { lines, currency } }: { order: Order }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const lineName = useLineNames(lines);
  const hasPrices = lines.some(({ price }) => price !== null);
  return (
    <Card size="small" title={<h2>{t("lines")}</h2>}>
      <DataTable
        rows={lines}
        rowKey={({ product }) => product}
        empty={t("noLines")}
        hasCard={false}
        hasFilter={lines.length > 20}
        pageSize={100}
        columns={[
          {
            title: common("medicine"),
            value: lineName,
            render: (line) => (
              <>
                {lineName(line)} {line.ordered === 0 && <StatusTag tone="warning">{t("notOrdered")}</StatusTag>}
              </>
            ),
          },
          { title: t("productCode"), render: ({ product }) => <Code>{productCode(product)}</Code> },
          hasPrices && { title: t("price"), align: "right", render: ({ price }) => formatPrice(price, currency) },
          hasPrices && { title: t("amount"), align: "right", render: ({ amount }) => formatAmount(amount, currency) },
          { title: t("ordered"), align: "right", value: ({ ordered }) => ordered },
          { title: t("inTransit"), align: "right", value: (line) => line.in_transit },
          lines.some(({ returned }) => returned > 0) && {
            title: t("returned"),
            align: "right",
            value: ({ returned }) => returned,
          },
          { title: t("outstanding"), align: "right", value: ({ outstanding }) => outstanding },
          { title: t("received"), width: 150, render: (line) => <Received lines={[line]} /> },
        ]}
      />
    </Card>
  );
}
