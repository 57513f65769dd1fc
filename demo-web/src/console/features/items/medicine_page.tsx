import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Checkbox, Col, Form, Input, InputNumber, Row } from "antd";
import { type ReactNode, useState } from "react";
import { useParams } from "react-router";
import { printable } from "../../../shared/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { localName, medicineName, productCode } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, Code } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useShowsManufacturing } from "../../layout/manufacturing.js";
import { LeafletButton } from "../leaflets/leaflet_dialog.js";
import { LeafletList } from "../leaflets/leaflet_list.js";
import {
  batchStates,
  Facts,
  GoodsLinks,
  Heading,
  limitsText,
  RestrictionAlert,
  Section,
  StateTags,
} from "./display.js";
import { History, INFO_FIELDS } from "./history.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";
import { useNodePage } from "./paging.js";

type Medicine = Schema<"MedicineOverview">;
type Edit = { medicine: Medicine; isTakeOver: boolean };

/** The page of a medicine. */
export function MedicinePage(): ReactNode {
  const [t, form, language] = [useMessages(MESSAGES), useMessages(FORM_MESSAGES), useLanguage()];
  const { product = "" } = useParams();
  const showsManufacturing = useShowsManufacturing();
  const [edit, setEdit] = useState<Edit>();
  const query = useQuery({
    queryKey: ["medicine", product],
    queryFn: () => body(api.GET("/v1/medicines/details", { params: { query: { product } } })),
    gcTime: 0,
  });
  const medicine = query.isSuccess ? query.data : undefined;
  const title = medicine ? medicineName(medicine, language) : printable(productCode(product));
  const actions = medicine && (
    <>
      {showsManufacturing && medicine.actions.includes("take-over") && (
        <Button type="primary" onClick={() => setEdit({ medicine, isTakeOver: true })}>
          {form("takeOver")}
        </Button>
      )}
      {medicine.actions.includes("change") && (
        <Button onClick={() => setEdit({ medicine, isTakeOver: false })}>{form("change")}</Button>
      )}
      <LeafletButton medicine={medicine} />
      <GoodsLinks goods={medicine} />
    </>
  );
  return (
    <Page
      title={title}
      heading={medicine && <Heading title={title} states={[medicine.notice ? "recalled" : medicine.state]} />}
      parent={{ path: "/medicines", label: t("medicines") }}
      actions={actions}
    >
      <Loaded query={query}>{(loaded) => <Content medicine={loaded} />}</Loaded>
      {edit && <DetailsDialog {...edit} onClose={() => setEdit(undefined)} />}
    </Page>
  );
}

function Content({ medicine }: { medicine: Medicine }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const { product, info, aliases, owner, on_hand: onHand } = medicine;
  return (
    <>
      <RestrictionAlert goods={medicine} />
      <Facts
        facts={[
          [t("productCode"), <Code key="code">{productCode(product)}</Code>],
          ...INFO_FIELDS.map(([field, label]): [string, string] => [t(label), printable(info?.[field] ?? "")]),
          [t("aliases"), aliases.length > 0 && <Code>{aliases.map(productCode).join(", ")}</Code>],
          [t("storage"), limitsText(t, info?.limits)],
          [t("owner"), owner ? localName(owner, language) : t("recorded")],
          [t("onHand"), typeof onHand === "number" && formatNumber(onHand)],
        ]}
      />
      <Batches product={product} hasStock={typeof onHand === "number"} />
      <LeafletList medicine={medicine} />
      <History history={medicine.history} />
    </>
  );
}

function Batches({ product, hasStock }: { product: string; hasStock: boolean }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [query, pagination] = useNodePage(["medicine-batches", product], (page) =>
    body(api.GET("/v1/lots", { params: { query: { product, ...page } } })),
  );
  return (
    <Section title={t("batches")}>
      <Loaded query={query}>
        {({ batches }) => (
          <DataTable
            rows={batches}
            rowKey={({ lot }) => lot}
            empty={t("noBatches")}
            hasCard={false}
            hasFilter={false}
            tableProps={{ pagination }}
            columns={[
              { title: common("batch"), render: ({ lot }) => <BatchLink product={product} lot={lot} /> },
              { title: common("expiry"), render: ({ expiry }) => expiry },
              { title: common("status"), render: (batch) => <StateTags states={batchStates(batch)} /> },
              hasStock && { title: t("onHand"), align: "right", render: ({ packs }) => formatNumber(packs ?? 0) },
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}

type Values = Omit<Schema<"MedicineInfo">, "limits"> & {
  hasLimits: boolean;
  min: number;
  max: number;
  minutes: number;
};

/** Corrects a medicine's details, or takes the medicine over with them. */
function DetailsDialog({
  medicine: { product, info },
  isTakeOver,
  onClose,
}: Edit & { onClose: () => void }): ReactNode {
  const [t, words] = [useMessages(FORM_MESSAGES), useMessages(MESSAGES)];
  const [form] = Form.useForm<Values>();
  const isMonitored = Form.useWatch("hasLimits", form);
  const { limits, ...texts } = info ?? {};
  const range = limits && {
    min: limits.min_decicelsius / 10,
    max: limits.max_decicelsius / 10,
    minutes: limits.cumulative_minutes,
  };
  const submit = ({ hasLimits, min, max, minutes, ...typed }: Values): Promise<unknown> => {
    const storage = hasLimits
      ? { min_decicelsius: Math.round(min * 10), max_decicelsius: Math.round(max * 10), cumulative_minutes: minutes }
      : null;
    return body(
      api.POST(isTakeOver ? "/v1/medicines/take-over" : "/v1/medicines/change", {
        body: { ...typed, product, limits: storage },
      }),
    );
  };
  return (
    <FormDialog<Values>
      form={form}
      title={t(isTakeOver ? "takeOver" : "change")}
      width={680}
      success={t("done")}
      {...(isTakeOver && { submitLabel: t("takeOver") })}
      initialValues={{ ...texts, ...range, hasLimits: Boolean(limits) }}
      onSubmit={submit}
      onClose={onClose}
    >
      <Alert
        className="spaced"
        type={isTakeOver ? "warning" : "info"}
        showIcon
        title={t(isTakeOver ? "takeOverEffect" : "changeEffect")}
      />
      <Row gutter={16}>
        {INFO_FIELDS.map(([field, label]) => (
          <Col key={field} xs={24} sm={12}>
            <Form.Item
              name={field}
              label={words(label)}
              rules={[{ required: field.startsWith("name") && Boolean(info?.[field]) }]}
            >
              <Input />
            </Form.Item>
          </Col>
        ))}
      </Row>
      <Form.Item name="hasLimits" valuePropName="checked">
        <Checkbox>{t("hasLimits")}</Checkbox>
      </Form.Item>
      {isMonitored && (
        <Row gutter={16}>
          {(["min", "max", "minutes"] as const).map((field) => (
            <Col key={field} xs={24} sm={8}>
              <Form.Item
                name={field}
                label={t(field)}
                rules={[{ required: true, type: field === "minutes" ? "integer" : "number" }]}
              >
                <InputNumber />
              </Form.Item>
            </Col>
          ))}
        </Row>
      )}
    </FormDialog>
  );
}
