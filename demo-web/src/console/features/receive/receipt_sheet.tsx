import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { productCode, useMedicineNames, useMedicines } from "../../api/queries.js";
import { MONEY } from "../../components/price_field.js";
import { Sheet } from "../../components/printout.js";
import { quantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime, withCurrency } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useLocationNames } from "../stock/queries.js";
import { useCorrectionTexts } from "./correction.js";
import { MESSAGES } from "./messages.js";

/** A goods receipt on paper. It leaves out packs that were scanned again and are already in stock. */
export function ReceiptSheet({ receipt }: { receipt: Schema<"GoodsReceipt"> }): ReactNode {
  const [t, common, money] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(MONEY)];
  const language = useLanguage();
  const locationName = useLocationNames();
  const nameOf = useMedicineNames(receipt.lines.map(({ product }) => product));
  const medicines = useMedicines(receipt.lines.map(({ product }) => product));
  const corrections = useCorrectionTexts(receipt);
  return (
    <Sheet
      title={t("receiptSheet")}
      isLandscape
      facts={[
        [t("receiptNumber"), String(receipt.number)],
        [common("time"), formatTime(receipt.time_ms)],
        [common("supplier"), receipt.supplier],
        [t("deliveryNote"), receipt.delivery_note],
        [t("order"), receipt.order],
        [t("receivedBy"), receipt.staff],
      ]}
      rows={receipt.lines.filter(({ action }) => action !== "in-stock")}
      columns={[
        { title: common("medicine"), text: ({ product }) => nameOf(product) },
        { title: common("manufacturer"), text: ({ product }) => medicines?.get(product)?.info?.holder },
        { title: t("field.approval_number"), text: ({ product }) => medicines?.get(product)?.info?.approval_number },
        { title: common("productCode"), kind: "whole", text: ({ product }) => productCode(product) },
        { title: common("batch"), kind: "whole", text: ({ lot }) => lot },
        { title: common("expiry"), kind: "whole", text: ({ expiry }) => expiry },
        { title: common("location"), text: ({ ward }) => locationName(ward) },
        {
          title: common("quantity"),
          kind: "number",
          text: ({ quantity, packs }) =>
            quantity ? quantityText(quantity, language) : t("packCount", { count: packs }),
        },
        { title: money("cost"), kind: "number", text: ({ price }) => price ?? money("missing") },
        { title: money("amount"), kind: "number", text: ({ amount }) => amount ?? money("missing") },
      ]}
      notes={[
        t("receiptTotal", { total: receipt.total ? withCurrency(receipt.total, receipt.currency) : money("missing") }),
        !receipt.is_complete && t("interruptedHint"),
        ...corrections,
      ]}
      signatures={[t("signDelivered"), t("signChecked"), t("signStored")]}
    />
  );
}
