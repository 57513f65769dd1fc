import { useMutation } from "@tanstack/react-query";
import { App, Button, Card, Flex, Form, Input, InputNumber, Space } from "antd";
import { type Dispatch, type ReactNode, type SetStateAction, useState } from "react";
import { api, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES as STOCK } from "../stock/messages.js";
import { MESSAGES } from "./messages.js";

type Difference = Schema<"StocktakeDifference">;
type Count = Schema<"StocktakeBatchCount">;

/** Quantities that are typed and not saved yet, by `batchKey`. */
export type Drafts = Record<string, number | null>;

export const batchKey = ({ product, lot }: Difference | Count): string => `${product}\n${lot ?? ""}`;

export const isBatch = ({ kind }: Difference): boolean => kind === "not-counted" || kind === "quantity";

interface BatchCountsProps {
  number: string;
  differences: Difference[];
  drafts: Drafts;
  setDrafts: Dispatch<SetStateAction<Drafts>>;
}

/** The batches without serials that are not counted yet or differ from the books, each with a field for its count. */
export function BatchCounts({ number, differences, drafts, setDrafts }: BatchCountsProps): ReactNode {
  const [t, common, stock] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(STOCK)];
  const { message } = App.useApp();
  const batches = differences.filter(isBatch);
  const nameOf = useMedicineNames(batches.map(({ product }) => product));
  const [isAdding, setAdding] = useState(false);
  const send = async (count: Count): Promise<void> => {
    await api.POST("/v1/stocktakes/{number}/count", { params: { path: { number } }, body: { batches: [count] } });
    setDrafts((known) => (known[batchKey(count)] === count.quantity ? { ...known, [batchKey(count)]: null } : known));
    void message.success(t("saved"));
  };
  const save = useMutation({ mutationFn: send });
  const field = (batch: Difference): ReactNode => {
    const quantity = drafts[batchKey(batch)] ?? null;
    const isValid = quantity !== null && Number.isSafeInteger(quantity) && quantity >= 0;
    const submit = (): void =>
      isValid ? save.mutate({ product: batch.product, lot: batch.lot ?? "", quantity }) : undefined;
    return (
      <Space.Compact>
        <InputNumber
          aria-label={t("foundOf", { lot: batch.lot ?? "" })}
          value={quantity}
          placeholder={batch.kind === "quantity" ? String(batch.found) : ""}
          status={quantity === null || isValid ? "" : "error"}
          onChange={(value) => setDrafts((known) => ({ ...known, [batchKey(batch)]: value }))}
          onPressEnter={submit}
        />
        <Button disabled={!isValid} onClick={submit}>
          {common("save")}
        </Button>
      </Space.Compact>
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
        <DataTable
          rows={batches}
          rowKey={batchKey}
          empty={t("noBatches")}
          hasCard={false}
          hasFilter={batches.length > 10}
          pageSize={10}
          toolbar={<span className="secondary">{t("batchesHint")}</span>}
          columns={[
            { title: common("medicine"), value: ({ product }) => nameOf(product) },
            { title: common("batch"), value: ({ lot }) => lot, render: ({ lot }) => <Code>{lot ?? ""}</Code> },
            { title: t("booked"), align: "right", value: ({ booked }) => booked },
            { title: t("found"), render: field },
          ]}
        />
      </Flex>
      {isAdding && (
        <FormDialog<Count>
          title={t("otherBatch")}
          onSubmit={(count) => send({ ...count, lot: count.lot.trim() })}
          onClose={() => setAdding(false)}
        >
          <p>{t("otherBatchHint")}</p>
          <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
            <MedicineSelect />
          </Form.Item>
          <Form.Item name="lot" label={common("batch")} rules={[{ required: true, whitespace: true }]}>
            <Input autoComplete="off" />
          </Form.Item>
          <Form.Item
            name="quantity"
            label={t("found")}
            rules={[{ required: true, type: "integer", min: 0, message: stock("wholeNumber") }]}
          >
            <InputNumber />
          </Form.Item>
        </FormDialog>
      )}
    </Card>
  );
}
