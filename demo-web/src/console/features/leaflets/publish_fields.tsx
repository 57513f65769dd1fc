// The fields of the publishing form.

import { UploadOutlined } from "@ant-design/icons";
import { useQuery } from "@tanstack/react-query";
import { Button, Checkbox, Form, Input, Radio, Select, Upload, type UploadFile } from "antd";
import { type ReactNode, useMemo } from "react";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { Section } from "../items/display.js";
import { loadBatches } from "./api.js";
import { languageChoices, marketChoices } from "./labels.js";
import { MESSAGES, PUBLISH_MESSAGES } from "./messages.js";

/** The source with its pictures, the pack's photo and the original. */
export function ContentFields(): ReactNode {
  const t = useMessages(PUBLISH_MESSAGES);
  const isPasted = Form.useWatch<boolean>("isPasted");
  return (
    <Section title={t("content")}>
      <Form.Item name="isPasted">
        <Radio.Group
          optionType="button"
          options={[
            { value: false, label: t("fromFile") },
            { value: true, label: t("fromText") },
          ]}
        />
      </Form.Item>
      {isPasted ? (
        <Form.Item name="text" label={t("text")} extra={t("textHint")} rules={[{ required: true, whitespace: true }]}>
          <Input.TextArea rows={10} />
        </Form.Item>
      ) : (
        <>
          <FileItem name="source" />
          <FileItem name="pictures" accept={PICTURE_TYPES} />
        </>
      )}
      <FileItem name="photo" accept="image/*" />
      <FileItem name="original" />
    </Section>
  );
}

/** The language, market and batches, and whether it is a safety change. */
export function ScopeFields({ product }: { product: string }): ReactNode {
  const [t, words, language] = [useMessages(PUBLISH_MESSAGES), useMessages(MESSAGES), useLanguage()];
  const hasLots = Form.useWatch<boolean | undefined>("hasLots") ?? false;
  const [languages, markets] = useMemo(() => [languageChoices(language), marketChoices(language)] as const, [language]);
  const { data: batches = [] } = useQuery({
    queryKey: ["leaflet-batches", product],
    queryFn: () => loadBatches(product),
    enabled: hasLots,
  });
  return (
    <Section title={t("scope")}>
      <Form.Item name="language" label={t("language")} extra={t("languageHint")}>
        <Select
          allowClear
          showSearch={{ optionFilterProp: "label" }}
          placeholder={t("languageDefault")}
          options={languages}
        />
      </Form.Item>
      <Form.Item name="market" label={t("market")}>
        <Select
          allowClear
          showSearch={{ optionFilterProp: "label" }}
          placeholder={words("allMarkets")}
          options={markets}
        />
      </Form.Item>
      <Form.Item name="hasLots" label={words("batches")}>
        <Radio.Group
          options={[
            { value: false, label: words("allBatches") },
            { value: true, label: t("someBatches") },
          ]}
        />
      </Form.Item>
      {hasLots && (
        <Form.Item
          name="lots"
          label={t("lots")}
          extra={t("lotsHint")}
          rules={[{ required: true, type: "array", message: t("lotsMissing") }]}
        >
          <Select
            mode="tags"
            tokenSeparators={[",", "，", "、", "\n"]}
            options={batches.map(({ lot }) => ({ value: lot }))}
          />
        </Form.Item>
      )}
      <Form.Item name="isSafetyChange" valuePropName="checked" extra={t("safetyHint")}>
        <Checkbox>{words("safetyChange")}</Checkbox>
      </Form.Item>
    </Section>
  );
}

function FileItem({
  name,
  accept = "",
}: {
  name: "source" | "pictures" | "photo" | "original";
  accept?: string;
}): ReactNode {
  const t = useMessages(PUBLISH_MESSAGES);
  const isMultiple = name === "pictures";
  const action = t(isMultiple ? "chooseFiles" : "chooseFile");
  return (
    <Form.Item
      name={name}
      label={t(name)}
      extra={t(`${name}Hint`)}
      valuePropName="fileList"
      initialValue={[]}
      getValueFromEvent={latestByName}
      rules={name === "source" ? [{ required: true, type: "array", message: t("sourceMissing") }] : []}
    >
      <Upload accept={accept} beforeUpload={() => false} {...(isMultiple ? { multiple: true } : { maxCount: 1 })}>
        <Button icon={<UploadOutlined aria-hidden />} aria-label={`${action}: ${t(name)}`}>
          {action}
        </Button>
      </Upload>
    </Form.Item>
  );
}

/** Lets a file that is chosen again replace its earlier copy. */
const latestByName = ({ fileList }: { fileList: UploadFile[] }): UploadFile[] => [
  ...new Map(fileList.map((file) => [file.name, file])).values(),
];

const PICTURE_TYPES = "image/png,image/jpeg,image/gif,image/webp";
