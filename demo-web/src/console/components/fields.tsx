// Form controls that several features use. Each works inside `Form.Item`.

import { ScanOutlined } from "@ant-design/icons";
import { useQuery } from "@tanstack/react-query";
import { Button, Input, Select, type SelectProps, Space } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../api/client.js";
import { localName, medicineName, productCode, useMedicineNames, useMembers } from "../api/queries.js";
import { useLanguage } from "../i18n/language.js";
import { useMessages } from "../i18n/messages.js";
import { describeError } from "./error_alert.js";
import { MESSAGES } from "./messages.js";

interface ControlProps<Value> {
  id?: string;
  value?: Value;
  onChange?: (value: Value) => void;
  disabled?: boolean;
  allowClear?: boolean;
}

/** A field for typing a code that does not scan. Pass the same handler to `useScanner`. */
export function CodeInput({
  label,
  submitLabel,
  onCode,
}: {
  label?: string;
  submitLabel?: string;
  onCode: (code: string) => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const [text, setText] = useState("");
  const submit = (): void => {
    if (text.trim()) onCode(text.trim());
    setText("");
  };
  return (
    <Space.Compact block size="large">
      <Input
        prefix={<ScanOutlined aria-hidden />}
        aria-label={label ?? t("scanOrType")}
        placeholder={label ?? t("scanOrType")}
        autoComplete="off"
        value={text}
        onChange={({ target }) => setText(target.value)}
        onPressEnter={(event) => (event.preventDefault(), submit())}
      />
      <Button onClick={submit}>{submitLabel ?? t("add")}</Button>
    </Space.Compact>
  );
}

/** Chooses a medicine by name, pinyin initials or code. The value is its product code. */
export function MedicineSelect(props: ControlProps<string>): ReactNode {
  return <Select<string> {...props} {...useMedicineSearch(props.value ? [props.value] : [])} />;
}

/** Chooses several medicines. */
export function MedicinesSelect(props: ControlProps<string[]>): ReactNode {
  return <Select<string[]> {...props} mode="multiple" {...useMedicineSearch(props.value ?? [])} />;
}

function useMedicineSearch(
  chosen: string[],
): Pick<SelectProps, "showSearch" | "placeholder" | "options" | "loading" | "labelRender" | "notFoundContent"> {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const [text, setText] = useState("");
  const nameOf = useMedicineNames(chosen);
  const found = useQuery({
    queryKey: ["medicine-options", text],
    queryFn: () => body(api.GET("/v1/medicines", { params: { query: { q: text } } })),
  });
  const options = found.data?.medicines.map((medicine) => ({
    value: medicine.product,
    label: `${medicineName(medicine, language)} · ${productCode(medicine.product)}`,
  }));
  return {
    showSearch: { filterOption: false, onSearch: setText },
    placeholder: t("searchMedicine"),
    options: options ?? [],
    loading: found.isFetching,
    labelRender: ({ value }) => nameOf(String(value)),
    notFoundContent: found.error ? describeError(found.error, language).title : undefined,
  };
}

/** Chooses an admitted member for which `filter` is true, by its name in either language. */
export function MemberSelect({
  filter,
  ...props
}: ControlProps<number> & { filter?: (member: Schema<"Member">) => boolean }): ReactNode {
  const language = useLanguage();
  const members = useMembers();
  const options = (members.data ?? [])
    .filter((member) => member.state === "admitted" && (filter?.(member) ?? true))
    .map((member) => ({
      value: member.member,
      label: localName(member, language),
      names: `${member.name_en} ${member.name_zh}`,
    }));
  return (
    <Select<number>
      {...props}
      showSearch={{ optionFilterProp: "names" }}
      options={options}
      loading={members.isPending}
    />
  );
}
