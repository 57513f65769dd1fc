import { useQuery } from "@tanstack/react-query";
import { Select } from "antd";
import { type ReactNode, useState } from "react";
import { api, body } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { describeError } from "../../components/error_alert.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Chooses a medicine that has no barcode among the stock without serials, which loads when the list is opened. */
export function MedicineByName({ onSelect }: { onSelect: (product: string) => void }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const [isOpen, setOpen] = useState(false);
  const { data, error, isFetching } = useQuery({
    queryKey: ["medicines-by-name"],
    queryFn: () => body(api.GET("/v1/stock/counted")),
    enabled: isOpen,
  });
  const medicines = new Map(data?.balances.map((balance) => [balance.product, balance]));
  const nameOf = useMedicineNames(medicines.keys());
  const options = [...medicines].map(([value, balance]) => ({
    value,
    label: nameOf(value),
    names: `${balance.name_en} ${balance.name_zh}`,
  }));
  return (
    <Select<string | null>
      className="dispense-by-name"
      size="large"
      aria-label={t("byName")}
      placeholder={t("byName")}
      value={null}
      options={options}
      loading={isFetching}
      popupMatchSelectWidth={false}
      showSearch={{ optionFilterProp: ["label", "names"] }}
      onOpenChange={setOpen}
      onSelect={(product) => product && onSelect(product)}
      notFoundContent={error ? describeError(error, language).title : isFetching ? "…" : t("noCounted")}
    />
  );
}
