import { useMutation, useQuery } from "@tanstack/react-query";
import { App, Button, Card, Flex, Form, Input, Radio, Typography } from "antd";
import { type Dispatch, type ReactNode, type SetStateAction, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { type PacksAndUnits, QuantityInput, WHOLE_PACKS } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { quantityColumn } from "../stock/columns.js";
import { linesQuery } from "../stock/lines.js";
import { medicineQuery } from "../stock/queries.js";
import { Found } from "./differences.js";
import { MESSAGES } from "./messages.js";

type Difference = Schema<"StocktakeDifference">;

/** A count of one batch. With `add`, it is added to the earlier counts. */
interface Count extends Schema<"BatchReference"> {
  amount: PacksAndUnits;
  add: boolean;
}

/** Quantities that are typed and not saved yet, by `draftKey`. */
export type Drafts = Record<string, PacksAndUnits | undefined>;

/** Returns the key of a batch or an opened pack. */
export const draftKey = ({ product, lot, serial }: Pick<Difference, "product" | "lot" | "serial">): string =>
  [product, lot, serial].join("\n");

/** Returns true if any field of a quantity is filled in, even with 0. */
export const isTyped = (amount: PacksAndUnits | undefined): amount is PacksAndUnits =>
  typeof (amount?.quantity ?? amount?.loose_units) === "number";

/** The properties of a card that takes counts. */
export interface CountsProps {
  report: Schema<"StocktakeReport">;
  drafts: Drafts;
  setDrafts: Dispatch<SetStateAction<Drafts>>;
}

/** Returns a function that saves a count, and clears its draft unless the user has typed on. */
export function useSendCount({
  report,
  drafts,
  setDrafts,
}: CountsProps): (key: string, count: Schema<"StocktakeCount">) => Promise<void> {
  const t = useMessages(MESSAGES);
  const { message } = App.useApp();
  return async (key, count) => {
    const { warnings } = await body(
      api.POST("/v1/stocktakes/{number}/count", { params: { path: { number: String(report.number) } }, body: count }),
    );
    setDrafts((known) => (known[key] === drafts[key] ? { ...known, [key]: undefined } : known));
    void (warnings?.includes("count-replaced") ? message.warning(t("replaced")) : message.success(t("saved")));
  };
}

/** The batches that are not counted yet or differ from the books, each with fields for its count. */
export function BatchCounts(props: CountsProps): ReactNode {
  const { report, drafts, setDrafts } = props;
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const batches = report.differences.filter(
    ({ kind, serial }) => !serial && (kind === "not-counted" || kind === "quantity"),
  );
  const nameOf = useMedicineNames(batches.map(({ product }) => product));
  const [isAdding, setAdding] = useState(false);
  const sendCount = useSendCount(props);
  const send = ({ amount, ...count }: Count): Promise<void> =>
    sendCount(draftKey(count), {
      batches: [
        { ...count, lot: count.lot.trim(), quantity: amount.quantity ?? 0, loose_units: amount.loose_units ?? 0 },
      ],
    });
  const save = useMutation({ mutationFn: send });

  const { data: lines = [] } = useQuery(linesQuery(useLanguage()));
  const hasScannedPacks = ({ product, lot }: Difference): boolean =>
    lines.some(
      (line) =>
        line.product === product &&
        line.lot === lot &&
        line.ward === (report.ward ?? null) &&
        line.on_hand.value > line.counted.value,
    );
  const field = (batch: Difference): ReactNode => {
    const amount = drafts[draftKey(batch)];
    const lot = batch.lot ?? "";
    const isReady = isTyped(amount) && !save.isPending;
    const isFirst = batch.kind === "not-counted";
    const submit = (add: boolean): void =>
      isReady ? save.mutate({ product: batch.product, lot, amount, add }) : undefined;
    // A first count adds too, so that it never erases a colleague's that this page has not loaded.
    return (
      <Form onFinish={() => isFirst && submit(true)}>
        <Flex gap="small" wrap>
          <QuantityInput
            label={t("foundOf", { lot })}
            contents={batch.booked_quantity ?? WHOLE_PACKS}
            {...(amount && { value: amount })}
            onChange={(value) => setDrafts((known) => ({ ...known, [draftKey(batch)]: value }))}
          />
          {isFirst ? (
            <Button htmlType="submit" disabled={!isReady}>
              {common("save")}
            </Button>
          ) : (
            <>
              <Button disabled={!isReady} onClick={() => submit(true)}>
                {t("add")}
              </Button>
              <Button disabled={!isReady} onClick={() => submit(false)}>
                {t("replace")}
              </Button>
            </>
          )}
        </Flex>
        {hasScannedPacks(batch) && <Typography.Text type="warning">{t("scanFirst")}</Typography.Text>}
      </Form>
    );
  };
  return (
    <Card
      size="small"
      title={<h2>{t("batchesTitle")}</h2>}
      extra={
        <Button type="link" onClick={() => setAdding(true)}>
          {t("otherBatch")}
        </Button>
      }
    >
      <Flex vertical gap="small">
        <ErrorAlert error={save.error} />
        <DataTable<Difference>
          rows={batches}
          rowKey={draftKey}
          empty={t("noBatches")}
          hasCard={false}
          hasFilter={batches.length > 10}
          pageSize={10}
          toolbar={<span className="secondary">{t("batchesHint")}</span>}
          columns={[
            { title: common("medicine"), value: ({ product }) => nameOf(product) },
            { title: common("batch"), value: ({ lot }) => lot, render: ({ lot }) => <Code>{lot ?? ""}</Code> },
            quantityColumn(t("booked"), (batch) => batch.booked_quantity),
            { title: t("soFar"), align: "right", render: (batch) => <Found difference={batch} /> },
            { title: t("yourCount"), render: field },
          ]}
        />
      </Flex>
      {isAdding && (
        <FormDialog<Count> title={t("otherBatch")} onSubmit={send} onClose={() => setAdding(false)}>
          <OtherBatchFields />
        </FormDialog>
      )}
    </Card>
  );
}

function OtherBatchFields(): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const product = Form.useWatch<string | undefined>("product");
  return (
    <>
      <p>{t("otherBatchHint")}</p>
      <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
        <MedicineSelect />
      </Form.Item>
      <Form.Item name="lot" label={common("batch")} rules={[{ required: true, whitespace: true }]}>
        <Input autoComplete="off" />
      </Form.Item>
      {product && <AmountField key={product} product={product} />}
      <Form.Item name="add" label={t("earlierCounts")} rules={[{ required: true, message: t("chooseOne") }]}>
        <Radio.Group
          aria-label={t("earlierCounts")}
          options={[
            { value: true, label: t("add") },
            { value: false, label: t("replace") },
          ]}
        />
      </Form.Item>
    </>
  );
}

function AmountField({ product }: { product: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const { data, error } = useQuery(medicineQuery(product));
  const validator = (_: unknown, amount?: PacksAndUnits): Promise<void> =>
    isTyped(amount) ? Promise.resolve() : Promise.reject(new Error(t("enterCount")));
  return (
    <Form.Item
      name="amount"
      label={t("found")}
      required
      preserve={false}
      rules={[{ validator }]}
      extra={<ErrorAlert error={error} />}
    >
      <QuantityInput label={t("found")} contents={data?.contents ?? WHOLE_PACKS} disabled={!data} />
    </Form.Item>
  );
}
