import { useQuery } from "@tanstack/react-query";
import { Select } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { medicineName, productCode, useMedicineNames } from "../../api/queries.js";
import { describeError } from "../../components/error_alert.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

interface ProductSelectProps {
  id?: string;
  value?: string;
  onChange?: (product: string) => void;
  /** Gets the chosen product's name, or an empty text for a typed code. */
  onName?: (name: string) => void;
}

/** Chooses a product from the ledger or the catalogue, or takes the typed barcode number of any other. */
export function ProductSelect({ onChange, onName, ...props }: ProductSelectProps): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const [text, setText] = useState("");
  const nameOf = useMedicineNames(props.value ? [props.value] : []);
  const found = useQuery({ queryKey: ["product-options", text], queryFn: () => findProducts(text.trim()) });
  const names = new Map(found.data?.map((medicine) => [medicine.product, medicineName(medicine, language)]));
  const options = [...names].map(([value, name]) => ({ value, label: `${name} · ${productCode(value)}` }));
  const typed = /^\d{12,14}$/.test(text.trim()) ? `1:${text.trim().padStart(14, "0")}` : undefined;
  if (typed && found.isSuccess && !names.has(typed))
    options.unshift({ value: typed, label: t("useCode", { code: productCode(typed) }) });
  const choose = (product: string): void => {
    onChange?.(product);
    onName?.(names.get(product) ?? "");
  };
  return (
    <Select<string>
      {...props}
      onChange={choose}
      showSearch={{ filterOption: false, onSearch: setText }}
      placeholder={t("searchProduct")}
      options={options}
      loading={found.isFetching}
      labelRender={({ value }) => nameOf(String(value))}
      notFoundContent={found.error ? describeError(found.error, language).title : t("typeCode")}
    />
  );
}

async function findProducts(q: string): Promise<Pick<Schema<"Medicine">, "product" | "info">[]> {
  const params = { query: { q, most: "20" } };
  const [{ medicines }, listed] = await Promise.all([
    body(api.GET("/v1/medicines", { params })),
    q ? body(api.GET("/v1/catalogues/entries", { params })) : undefined,
  ]);
  return [
    ...medicines,
    ...(listed?.entries ?? []).flatMap(({ codes: [product], info }) => (product ? [{ product, info }] : [])),
  ];
}
