// The correction of a goods receipt, and the history of its corrections.

import { Checkbox, Flex, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { FormDialog } from "../../components/form_dialog.js";
import { MONEY, PriceField, typedPrice } from "../../components/price_field.js";
import { quantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { defineMessages, useMessages } from "../../i18n/messages.js";
import { useLocationNames } from "../stock/queries.js";

type Receipt = Schema<"GoodsReceipt">;
type Line = Schema<"ReceiptLine">;
type LineValues = Partial<Record<"packs" | "loose" | "price" | "lot" | "restLot" | "expiry", string>>;

interface Values {
  reason: string;
  supplier?: string;
  withoutOrder?: boolean;
  order?: string;
  lines?: (LineValues | undefined)[];
}

/** Asks for the right values of a receipt. It sends only the changed ones, so a colleague's correction stays. */
export function CorrectionDialog({ receipt, onClose }: { receipt: Receipt; onClose: () => void }): ReactNode {
  const t = useMessages(CORRECTION);
  const common = useMessages(COMMON);
  const nameOf = useMedicineNames(receipt.lines.map(({ product }) => product));
  const [reverse, setReverse] = useState(false);
  const isReversible = receipt.lines.every(({ action }) => action !== "receive");
  const submit = ({ reason, supplier, withoutOrder = false, order, lines }: Values): Promise<unknown> =>
    api.POST("/v1/goods-in/{number}/correct", {
      params: { path: { number: String(receipt.number) } },
      body: {
        reason,
        reverse,
        without_order: withoutOrder,
        ...(order?.trim() && { order }),
        ...(supplier && supplier !== receipt.supplier && { supplier }),
        lines: receipt.lines.flatMap((line, index) => changeOf(line, index, lines?.[index] ?? {})),
      },
    });
  return (
    <FormDialog<Values>
      title={t("title", { number: String(receipt.number) })}
      success={t("saved")}
      width={720}
      isLong
      initialValues={{ supplier: receipt.supplier ?? "", lines: receipt.lines.map(valuesOf) }}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>{t("hint")}</p>
      <p>
        {isReversible ? (
          <Checkbox checked={reverse} onChange={({ target }) => setReverse(target.checked)}>
            {t("reverse")}
          </Checkbox>
        ) : (
          t("serials")
        )}
      </p>
      {!reverse && (
        <>
          <Form.Item name="supplier" label={common("supplier")}>
            <Input autoComplete="off" />
          </Form.Item>
          {receipt.order && (isReversible || receipt.corrections?.some((it) => it.new_order)) && (
            <Form.Item name="withoutOrder" valuePropName="checked">
              <Checkbox>{t("withoutOrder", { order: printable(receipt.order) })}</Checkbox>
            </Form.Item>
          )}
          {!receipt.order && (
            <Form.Item name="order" label={t("forOrder")}>
              <Input autoComplete="off" />
            </Form.Item>
          )}
          {receipt.lines.map(
            (line, index) =>
              line.action !== "in-stock" && (
                <LineFields
                  key={index}
                  index={index}
                  line={line}
                  name={nameOf(line.product)}
                  currency={receipt.currency ?? undefined}
                />
              ),
          )}
        </>
      )}
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true, whitespace: true }]}>
        <Input autoComplete="off" />
      </Form.Item>
    </FormDialog>
  );
}

/** Returns one sentence for each change to a receipt, oldest first. */
export function useCorrectionTexts({ lines, corrections = [], late }: Receipt): string[] {
  const t = useMessages(CORRECTION);
  const money = useMessages(MONEY);
  const language = useLanguage();
  const nameOf = useMedicineNames(lines.map(({ product }) => product));
  const describe = ({ lot, quantity, packs, price }: Line): string =>
    `${lot} ${quantity ? quantityText(quantity, language) : packs} × ${price ?? money("missing")}`;
  const texts = corrections.flatMap(
    ({ time_ms: time, staff, countersigner, reason, supplier, order, new_order: newOrder, lines: pairs }) => {
      const changes = pairs.map((pair) => `${nameOf(pair[0]?.product ?? "")} ${pair.map(describe).join(" → ")}`);
      if (order) changes.push(t("withoutOrder", { order }));
      if (newOrder) changes.push(t("withOrder", { order: newOrder }));
      const name = [staff, countersigner].filter(Boolean).join(" / ");
      return [...(supplier ? [supplier.join(" → ")] : []), ...changes].map((change) =>
        printable(t("history", { time: formatTime(time), name, change, reason })),
      );
    },
  );
  return late ? [printable(t("late", { time: formatTime(late.time_ms), reason: late.reason })), ...texts] : texts;
}

interface LineProps {
  index: number;
  line: Line;
  name: string;
  currency: string | undefined;
}

function LineFields({ index, line, name, currency }: LineProps): ReactNode {
  const t = useMessages(CORRECTION);
  const money = useMessages(MONEY);
  const common = useMessages(COMMON);
  const { lot = line.lot, packs, restLot } = Form.useWatch((values: Values) => values.lines?.[index]) ?? {};
  const rest = line.packs - Number(typedPrice(packs));
  const canSplit = line.action === "count" && lot === line.lot && rest > 0 && rest < line.packs;
  const locationName = useLocationNames();
  const label = [name, printable(line.lot), locationName(line.ward)].join(" · ");
  const count = (field: "packs" | "loose"): ReactNode => (
    <Form.Item
      name={["lines", index, field]}
      label={t(field)}
      rules={[{ required: true, transform: typedPrice, pattern: /^\d{1,9}$/, message: t("wholeNumber") }]}
    >
      <Input inputMode="numeric" autoComplete="off" disabled={line.action === "receive"} />
    </Form.Item>
  );
  return (
    <div role="group" aria-label={label}>
      <strong>{label}</strong>
      <Flex gap="small">
        <Form.Item
          name={["lines", index, "lot"]}
          label={common("batch")}
          rules={[{ required: true, whitespace: true }]}
        >
          <Input autoComplete="off" disabled={line.action === "receive"} />
        </Form.Item>
        {count("packs")}
        {line.action === "count" && (line.quantity?.per_pack ?? 1) > 1 && count("loose")}
        <PriceField
          name={["lines", index, "price"]}
          label={money("cost")}
          currency={currency}
          isRequired={Boolean(line.price)}
        />
      </Flex>
      {canSplit && (
        <Form.Item name={["lines", index, "restLot"]} label={t("restLot")} extra={t("restHint")}>
          <Input autoComplete="off" />
        </Form.Item>
      )}
      {(lot !== line.lot || (canSplit && restLot)) && (
        <Form.Item
          name={["lines", index, "expiry"]}
          label={common("expiry")}
          extra={t(lot === line.lot ? "splitHint" : "batchHint")}
        >
          <Input type="date" />
        </Form.Item>
      )}
    </div>
  );
}

const valuesOf = ({ lot, expiry, packs, quantity, price }: Line): LineValues => ({
  lot,
  expiry: expiry ?? "",
  packs: String(packs),
  loose: String(quantity ? quantity.value - packs * (quantity.per_pack ?? 1) : 0),
  price: price ?? "",
});

function changeOf(line: Line, index: number, typed: LineValues): Schema<"ReceiptLineChange">[] {
  const [packs, loose, price] = (["packs", "loose", "price"] as const).map((field) =>
    typed[field] === valuesOf(line)[field] ? "" : typedPrice(typed[field]),
  );
  const { lot, restLot, expiry } = typed;
  const change = {
    ...(lot && lot !== line.lot && { lot, ...(expiry && { expiry }) }),
    ...(restLot?.trim() && { rest_lot: restLot, ...(expiry && { expiry }) }),
    ...(packs && { quantity: Number(packs) }),
    ...(loose && { loose_units: Number(loose) }),
    ...(price && { price }),
  };
  return Object.keys(change).length > 0 ? [{ line: index + 1, ...change }] : [];
}

export const CORRECTION = defineMessages({
  correct: ["Correct", "更正"],
  corrected: ["Corrected", "已更正"],
  reversed: ["Reversed", "已冲红"],
  title: ["Correct receipt {number}", "更正入库单 {number}"],
  hint: [
    "Enter what really arrived. The difference is booked today, and the earlier values stay on record.",
    "请按实际到货填写。差额计入今天，原记录保留备查。",
  ],
  reverse: ["Reverse the whole receipt", "整单冲红"],
  serials: [
    "To remove a pack that a member shipped, return it on its own page.",
    "成员单位发来的药品如需冲减，请在该盒的页面退货。",
  ],
  batchHint: [
    "Check the date on the pack. Stock and patients' records follow the new number.",
    "请核对包装上的有效期。库存和用药记录将随批号一并更正。",
  ],
  late: ["Late entry: the goods arrived on {time}. Reason: {reason}", "补录：实际到货时间 {time}。原因：{reason}"],
  forOrder: ["Number of the order that these goods were for", "所属订单号"],
  withOrder: ["These goods were for order {order}", "本单药品属于订单 {order}"],
  withoutOrder: ["These goods were not for order {order}", "本单药品不属于订单 {order}"],
  splitHint: [
    "Check the date on the pack. Patients so far count as possibly having either batch.",
    "请核对包装上的有效期。已领药的患者按可能涉及两个批号处理。",
  ],
  restLot: ["Batch of the other packs", "调减部分的实际批号"],
  restHint: ["Leave it empty if they never arrived.", "调减部分并未到货的，不必填写。"],
  packs: ["Whole packs", "整包装数"],
  loose: ["Loose units", "拆零数"],
  wholeNumber: ["Enter a whole number", "请输入整数"],
  saved: ["The receipt is corrected", "入库单已更正"],
  history: [
    "{name} corrected this on {time}: {change}. Reason: {reason}",
    "{time} 由 {name} 更正：{change}。原因：{reason}",
  ],
});
