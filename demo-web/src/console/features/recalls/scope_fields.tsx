// The form fields that choose a batch or a whole medicine.

import { useMutation, useQuery } from "@tanstack/react-query";
import { AutoComplete, Flex, Form, Radio } from "antd";
import type { ReactNode } from "react";
import { api, body } from "../../api/client.js";
import { lotKey } from "../../api/stock.js";
import { ErrorAlert, InputError } from "../../components/error_alert.js";
import { CodeInput, MedicineSelect } from "../../components/fields.js";
import { COMMON } from "../../i18n/common.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import { useScanner } from "../../scanner/scanner.js";
import { loadLots, type Scope, scopeOf } from "./api.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";

/** The values of `ScopeFields`. */
export interface ScopeValues {
  product: string;
  isWhole: boolean;
  lot?: string;
}

/** Returns the values that the address names. */
export const initialScope = (params: URLSearchParams): Partial<ScopeValues> => ({
  ...(params.has("product") && { product: params.get("product") ?? "" }),
  lot: params.get("lot") ?? "",
  isWhole: params.has("product") && !params.has("lot"),
});

/** Returns the scope. An empty batch number never means the whole medicine. */
export function chosenScope({ product, isWhole, lot = "" }: Partial<ScopeValues>): Scope | undefined {
  if (!product || !(isWhole || lot.trim())) return undefined;
  return scopeOf(product, isWhole ? null : lot.trim());
}

/** The medicine and its batch, which a scan fills in. */
export function ScopeFields(): ReactNode {
  const [t, words, common] = [useMessages(FORM_MESSAGES), useMessages(MESSAGES), useMessages(COMMON)];
  const form = Form.useFormInstance<ScopeValues>();
  const { product, isWhole }: Partial<ScopeValues> = Form.useWatch([], form) ?? {};
  const fill = useMutation({
    mutationFn: (code: string) => readScope(code, t),
    meta: { skipReload: true },
    onSuccess: (scope) => form.setFieldsValue({ lot: "", ...scope, isWhole: false }),
  });
  useScanner(fill.mutate);
  const batches = useQuery({
    queryKey: ["batch-options", product],
    queryFn: () => loadLots(product ?? ""),
    enabled: Boolean(product),
  });
  return (
    <>
      <Flex vertical gap="small" className="spaced">
        <CodeInput label={t("scanToFill")} submitLabel={t("fillIn")} onCode={fill.mutate} />
        <ErrorAlert error={fill.error} />
      </Flex>
      <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
        <MedicineSelect />
      </Form.Item>
      <Form.Item name="isWhole" label={t("scope")}>
        <Radio.Group
          aria-label={t("scope")}
          options={[
            { value: false, label: t("oneBatch") },
            { value: true, label: words("allBatches") },
          ]}
        />
      </Form.Item>
      {!isWhole && (
        <Form.Item name="lot" label={common("batch")} rules={[{ required: true }]}>
          <AutoComplete
            options={batches.data?.map((lot) => ({ value: lot })) ?? []}
            showSearch={{ filterOption: true }}
          />
        </Form.Item>
      )}
    </>
  );
}

/** Finds the medicine and batch that a scan, a product code or a batch number names. */
export async function readScope(input: string, t: Translate<keyof typeof FORM_MESSAGES>): Promise<Scope> {
  if (/^\d:\S+$/.test(input)) return { product: input };
  const [reading, another] = (await parseCode(await normaliseCode(input))).readings;
  const product = reading?.products[0];
  if (!product || another) return findBatch(input, t);
  if (reading.lot !== null || reading.serial === null) return scopeOf(product, reading.lot);
  // A Chinese trace code states no batch. If the ledger cannot name it, the user types it.
  const item = await body(api.GET("/v1/items", { params: { query: { code: input } } })).catch(() => undefined);
  return scopeOf(product, item?.batch?.lot);
}

/** Finds the one batch whose number is `text`, in any case. */
async function findBatch(text: string, t: Translate<keyof typeof FORM_MESSAGES>): Promise<Scope> {
  const { batches } = await body(api.POST("/v1/search", { body: { text: text.slice(0, MAX_SEARCH_LENGTH) } }));
  const [batch, another] = batches.filter(({ lot }) => lotKey(lot) === lotKey(text));
  if (!batch || another) throw new InputError(t(another ? "sharedBatch" : "unreadable"));
  return scopeOf(batch.product, batch.lot);
}

const MAX_SEARCH_LENGTH = 200;
