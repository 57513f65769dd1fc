import { useQuery } from "@tanstack/react-query";
import { Button, Checkbox, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { productCode, useMedicineNames, useSettings } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { MONEY, PriceField, typedPrice } from "../../components/price_field.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime, withCurrency } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

type Price = Pick<Schema<"SellingPrice">, "product" | "price">;

/** The current selling prices. */
export function Prices(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const language = useLanguage();
  const mayEdit = useUser().may("post /v1/stock/prices");
  const query = useQuery({ queryKey: ["stock", "prices"], queryFn: () => body(api.GET("/v1/stock/prices")) });
  const nameOf = useMedicineNames(query.data?.prices.map(({ product }) => product) ?? []);
  const [edited, setEdited] = useState<Partial<Price>>();
  return (
    <>
      <Loaded query={query}>
        {({ prices, currency }) => (
          <DataTable
            rows={prices}
            rowKey={({ product }) => product}
            empty={t("noPrices")}
            toolbar={mayEdit && <Button onClick={() => setEdited({})}>{t("setPrice")}</Button>}
            columns={[
              { title: common("medicine"), value: ({ product }) => nameOf(product) },
              { title: common("productCode"), value: ({ product }) => productCode(product) },
              {
                title: t("pack"),
                render: ({ contents: { per_pack: size, unit } }) => size && `${size} ${unitName(unit, language, size)}`,
              },
              {
                title: t("price"),
                align: "right",
                value: ({ price }) => Number(price),
                render: ({ price }) => withCurrency(price, currency),
              },
              { title: t("since"), value: (price) => formatTime(price.since_ms) },
              { title: t("staff"), value: ({ staff }) => staff },
              mayEdit && {
                title: common("actions"),
                render: (price) => (
                  <Button type="link" size="small" onClick={() => setEdited(price)}>
                    {t("change")}
                  </Button>
                ),
              },
            ]}
          />
        )}
      </Loaded>
      {edited && (
        <FormDialog<Price & { isMistyped?: boolean }>
          title={t("setPrice")}
          success={t("priceSaved")}
          initialValues={edited}
          onSubmit={({ product, price, isMistyped }) =>
            api.POST(isMistyped ? "/v1/stock/prices/correct" : "/v1/stock/prices", {
              body: { product, price: typedPrice(price) || null },
            })
          }
          onClose={() => setEdited(undefined)}
        >
          <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
            <MedicineSelect disabled={edited.product !== undefined} />
          </Form.Item>
          <PriceField name="price" label={t("price")} extra={t("priceHint")} currency={query.data?.currency} />
          {edited.product !== undefined && (
            <Form.Item name="isMistyped" valuePropName="checked">
              <Checkbox>{t("mistypedPrice")}</Checkbox>
            </Form.Item>
          )}
        </FormDialog>
      )}
    </>
  );
}

/** Enters the cost of stock that was received without one, or revalues stock. */
export function CostDialog({ onClose }: { onClose: () => void }): ReactNode {
  const [t, common, money] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(MONEY)];
  const currency = useSettings().data?.currency;
  return (
    <FormDialog<Schema<"NewCost">>
      title={t("enterCost")}
      success={t("costSaved")}
      onSubmit={({ lot, price, ...values }) =>
        api.POST("/v1/stock/costs", { body: { ...values, lot: lot?.trim() || null, price: typedPrice(price) } })
      }
      onClose={onClose}
    >
      <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
        <MedicineSelect />
      </Form.Item>
      <Form.Item name="lot" label={common("batch")} extra={t("allBatches")}>
        <Input autoComplete="off" />
      </Form.Item>
      <PriceField name="price" label={money("cost")} extra={t("costHint")} currency={currency} isRequired />
      <Form.Item name="revalue" valuePropName="checked">
        <Checkbox>{t("revalue")}</Checkbox>
      </Form.Item>
    </FormDialog>
  );
}
