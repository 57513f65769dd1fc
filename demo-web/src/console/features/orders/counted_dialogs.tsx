import { useQuery } from "@tanstack/react-query";
import { Checkbox, Form, Input, InputNumber, Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { LateChoice, lateQuery, type LateValues } from "../../components/late_fields.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { countedStockQuery, useSiteNames } from "../stock/queries.js";
import type { Order } from "./api.js";
import { MESSAGES } from "./messages.js";

interface Values extends LateValues {
  /** The chosen product, batch number and site, as JSON. */
  line: string;
  quantity: number;
  loose?: number | null;
  reason?: string;
  confirmed?: boolean;
}

/** Ships a quantity of one batch. The ordered medicines come first, the earliest expiry date on top. */
export function CountedShipmentDialog({ order, onClose }: { order: Order; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const siteName = useSiteNames();
  const stock = useQuery(countedStockQuery);
  const isOrdered = ({ product }: { product: string }): boolean => order.lines.some((line) => line.product === product);
  const usable = (stock.data?.balances ?? [])
    .filter((balance) => balance.is_usable)
    .toSorted((a, b) => Number(isOrdered(b)) - Number(isOrdered(a)) || a.expiry.localeCompare(b.expiry));
  const nameOf = useMedicineNames(usable.map(({ product }) => product));
  const options = usable.map(({ product, lot, site, expiry, quantity }) => ({
    value: JSON.stringify([product, lot, String(site)]),
    label: [printable(lot), t("linePacks", { name: nameOf(product), count: quantity }), expiry, siteName(site)].join(
      " · ",
    ),
  }));
  const submit = ({ line, quantity, reason = "", ...late }: Values): Promise<unknown> => {
    const [product, lot, location] = JSON.parse(line) as [string, string, string];
    return api.POST("/v1/stock/ship", {
      params: { query: lateQuery(late) },
      body: { order: order.id, lines: [{ product, lot, quantity }], location, reason },
    });
  };
  return (
    <FormDialog title={t("sendByCount")} success={t("sentByCount")} onSubmit={submit} onClose={onClose}>
      <ErrorAlert error={stock.error} />
      <Form.Item name="line" label={common("batch")} rules={[{ required: true }]}>
        <Select options={options} loading={stock.isPending} showSearch={{ optionFilterProp: "label" }} />
      </Form.Item>
      <PacksField />
      <Form.Item name="reason" label={t("differenceReason")}>
        <Input maxLength={200} autoComplete="off" />
      </Form.Item>
      <LateChoice />
    </FormDialog>
  );
}

interface ReturnProps {
  batch: Schema<"ShippedBatch">;
  name: string;
  onClose: () => void;
}

/** Takes counted goods back from the buyer. */
export function CustomerReturnDialog({ batch: { order, product, lot }, name, onClose }: ReturnProps): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const submit = ({
    quantity,
    loose = null,
    reason = "",
    confirmed = false,
    ...late
  }: Omit<Values, "line">): Promise<unknown> =>
    api.POST("/v1/stock/customer-return", {
      params: { query: lateQuery(late) },
      body: { order, lines: [{ product, lot, quantity, loose_units: loose }], reason, confirmed },
    });
  return (
    <FormDialog title={t("takeBack")} success={t("takenBack")} onSubmit={submit} onClose={onClose}>
      <p>
        <strong>
          {name} · {printable(lot)}
        </strong>
      </p>
      <p>{t("takeBackEffect")}</p>
      <PacksField min={0} />
      <Form.Item name="loose" label={t("looseReturned")} rules={[{ type: "integer", min: 0 }]}>
        <InputNumber />
      </Form.Item>
      <Form.Item name="confirmed" valuePropName="checked">
        <Checkbox>{t("unannounced")}</Checkbox>
      </Form.Item>
      <Form.Item name="reason" label={common("reason")}>
        <Input maxLength={200} autoComplete="off" />
      </Form.Item>
      <LateChoice />
    </FormDialog>
  );
}

function PacksField({ min = 1 }: { min?: number }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Form.Item name="quantity" label={t("packs")} rules={[{ required: true, type: "integer", min }]}>
      <InputNumber />
    </Form.Item>
  );
}
