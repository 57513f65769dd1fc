import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { Form } from "antd";
import type { ReactNode } from "react";
import { api, body } from "../../api/client.js";
import { type PacksAndUnits, QuantityInput } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import type { CheckedLine } from "./check.js";
import { MESSAGES } from "./messages.js";

/** The form field `count`, in packs and loose units. For a new medicine, the node reads the units from the typed pack size. */
export function CountField({ checked: { line, preview, isNewMedicine } }: { checked: CheckedLine }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const size = Form.useWatch<string | undefined>(["medicine", "pack_size"]) ?? "";
  const lines = [{ code: line.code, medicine: { name_en: line.reading.products.join(), pack_size: size } }];
  const typed = useQuery({
    queryKey: ["pack-contents", lines],
    queryFn: () => body(api.POST("/v1/goods-in/preview", { body: { lines } })),
    enabled: isNewMedicine && size !== "",
    placeholderData: keepPreviousData,
  });
  const contents = (typed.data?.lines[0] ?? preview)?.contents;
  const validator = (_: unknown, { quantity, loose_units: loose }: PacksAndUnits): Promise<void> => {
    const largest = Math.max(quantity ?? 0, loose ?? 0);
    return largest > 0 && largest <= MAX_COUNT ? Promise.resolve() : Promise.reject(new Error(t("countRequired")));
  };
  return (
    contents && (
      <Form.Item name="count" label={common("quantity")} required rules={[{ validator }]}>
        <QuantityInput label={common("quantity")} contents={contents} />
      </Form.Item>
    )
  );
}

const MAX_COUNT = 1_000_000;
