// The input for one line of a letter.

import { useQuery } from "@tanstack/react-query";
import { AutoComplete, Form, Input, InputNumber, Select } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body } from "../../../api/client.js";
import { medicineName, productCode, useMedicineNames } from "../../../api/queries.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { type DraftLine, NO_DECISIONS, takesText } from "./draft.js";
import { ENTRY_MESSAGES } from "./messages.js";

/** A line, and the way to change it. */
export interface LineProps {
  line: DraftLine;
  onChange: (changes: Partial<DraftLine>) => void;
}

/** The medicine, the scope, and the fields that the scope needs. */
export function LineFields({ line, onChange }: LineProps): ReactNode {
  const t = useMessages(ENTRY_MESSAGES);
  const { scope } = line;
  const id = (name: keyof DraftLine): string => `${name}-${line.key}`;
  const field = (
    name: "number" | "maker" | "lot" | "expiry_from" | "expiry_until",
    hint: string,
    more?: Partial<DraftLine>,
  ): ReactNode => (
    <Form.Item label={t(name)} htmlFor={id(name)}>
      <Input
        id={id(name)}
        autoComplete="off"
        placeholder={hint}
        value={line[name] ?? ""}
        onChange={({ target }) => onChange({ ...more, [name]: target.value })}
      />
    </Form.Item>
  );
  // A medicine that was picked from the list has no text to look up again.
  const lookUpAgain = line.medicine ? NO_DECISIONS : {};
  return (
    <div className="letter-fields">
      <Form.Item label={t("medicine")} htmlFor={id("medicine")}>
        <MedicineInput id={id("medicine")} line={line} onChange={onChange} />
      </Form.Item>
      {field("number", t("optional"), lookUpAgain)}
      {field("maker", t("optional"), lookUpAgain)}
      <Form.Item label={t("scope")} htmlFor={id("scope")}>
        <Select
          id={id("scope")}
          value={scope}
          popupMatchSelectWidth={false}
          options={SCOPES.map((value) => ({ value, label: t(`scope.${value}`) }))}
          onChange={(chosen) => onChange({ scope: chosen })}
        />
      </Form.Item>
      {takesText(scope) && (
        <Form.Item label={t(`text.${scope}`)} htmlFor={id("text")} className="letter-wide">
          <Input.TextArea
            id={id("text")}
            rows={2}
            spellCheck={false}
            placeholder={scope === "batches" ? t("batchesHint") : ""}
            value={line.text}
            onChange={({ target }) => onChange({ text: target.value })}
          />
        </Form.Item>
      )}
      {scope === "serials" && field("lot", t("optional"))}
      {scope === "expiry" && field("expiry_from", t("monthHint"))}
      {scope === "expiry" && field("expiry_until", t("monthHint"))}
      {scope === "made-so-far" && (
        <Form.Item
          label={t("shelfLife")}
          htmlFor={id("shelf_life_months")}
          extra={t("shelfLifeHint")}
          className="letter-wide"
        >
          <InputNumber<number>
            id={id("shelf_life_months")}
            min={1}
            max={255}
            precision={0}
            controls={false}
            value={line.shelf_life_months}
            onChange={(months) => onChange({ shelf_life_months: months })}
          />
        </Form.Item>
      )}
    </div>
  );
}

/** Takes any text, and suggests the registered medicines that match it. */
function MedicineInput({ id, line: { medicine, products }, onChange }: LineProps & { id: string }): ReactNode {
  const t = useMessages(ENTRY_MESSAGES);
  const language = useLanguage();
  const [search, setSearch] = useState("");
  const nameOf = useMedicineNames(products);
  const { data } = useQuery({
    queryKey: ["medicine-options", search],
    queryFn: () => body(api.GET("/v1/medicines", { params: { query: { q: search } } })),
    enabled: search !== "",
  });
  const options = (search ? (data?.medicines ?? []) : []).map(({ product, info }) => ({
    value: product,
    label: printable(
      [medicineName({ product, info }, language), info?.pack_size, info?.holder, productCode(product)]
        .filter(Boolean)
        .join(" · "),
    ),
  }));
  const type = (text: string): void => {
    setSearch(text.trim());
    onChange({ ...NO_DECISIONS, medicine: text });
  };
  return (
    <AutoComplete<string>
      id={id}
      placeholder={t("medicineHint")}
      popupMatchSelectWidth={false}
      options={options}
      value={medicine || (products[0] ? nameOf(products[0]) : "")}
      showSearch={{ onSearch: type }}
      onSelect={(product) => onChange({ ...NO_DECISIONS, medicine: "", products: [product] })}
    />
  );
}

const SCOPES: DraftLine["scope"][] = ["batches", "prefix", "suffix", "expiry", "made-so-far", "all", "serials"];
