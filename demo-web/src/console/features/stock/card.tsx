import { useInfiniteQuery } from "@tanstack/react-query";
import { Button, Flex, Form } from "antd";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { FIGURES } from "./balance.js";
import { batchColumn, quantityColumn } from "./columns.js";
import { JournalCheck } from "./journal_check.js";
import { MESSAGES } from "./messages.js";
import { useLocationNames } from "./queries.js";
import { ReverseButton } from "./reverse_button.js";

type Entry = Schema<"StockCardEntry"> & { key: number };

/** Every movement of the medicine or batch in the address, newest first. */
export function StockCard(): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const user = useUser();
  const [params, setParams] = useSearchParams();
  const product = params.get("product");
  const lot = params.get("lot");
  return (
    <Flex vertical gap="small">
      <Flex gap="small" align="center" wrap>
        <Form.Item label={common("medicine")} htmlFor="card-medicine" className="card-medicine">
          <MedicineSelect
            key={product}
            id="card-medicine"
            {...(product && { value: product })}
            onChange={(chosen) => setParams({ product: chosen })}
          />
        </Form.Item>
        {product && lot && <Button onClick={() => setParams({ product })}>{t("allBatches")}</Button>}
        {user.may("get /v1/stock/verify") && <JournalCheck />}
      </Flex>
      {product ? (
        <Movements filter={{ product, ...(lot && { lot }) }} />
      ) : (
        <span className="secondary">{t("cardIntro")}</span>
      )}
    </Flex>
  );
}

function Movements({ filter }: { filter: { product: string; lot?: string } }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const user = useUser();
  const locationOf = useLocationNames();
  const card = useInfiniteQuery({
    queryKey: ["stock", "card", filter],
    initialPageParam: "0",
    queryFn: ({ pageParam: offset }) =>
      body(api.GET("/v1/stock/card", { params: { query: { ...filter, offset, most: "200" } } })),
    getNextPageParam: ({ next }) => next?.toString(),
    select: ({ pages }) => pages.flatMap(({ entries }) => entries).map((entry, key) => ({ ...entry, key })),
  });
  const columns: (Column<Entry> | false)[] = [
    { title: common("time"), width: 150, value: (entry) => formatTime(entry.time_ms) },
    { title: t("entryKind"), value: (entry) => t(kindOf(entry)) },
    batchColumn(common),
    { title: common("location"), value: ({ ward }) => locationOf(ward) },
    quantityColumn(common("quantity"), (entry) => entry.change),
    quantityColumn(t("lineBalance"), (entry) => entry.line_balance),
    quantityColumn(t(filter.lot ? "batchBalance" : "remaining"), (entry) => entry.balance),
    { title: t("document"), value: documentOf },
    { title: t("staff"), value: ({ staff, countersigner }) => [staff, countersigner].filter(Boolean).join(" + ") },
    user.may("post /v1/stock/reverse") && {
      title: common("actions"),
      render: (entry) => entry.removal && <ReverseButton number={entry.removal} entry={entry} />,
    },
  ];
  return (
    <>
      <Loaded query={card}>
        {(entries) => (
          <DataTable
            rows={entries}
            rowKey={({ key }) => key}
            empty={t("noEntries")}
            tableProps={{ size: "small" }}
            columns={columns}
          />
        )}
      </Loaded>
      {card.hasNextPage && (
        <Flex gap="small" align="center" justify="end">
          <span className="secondary">{t("newestShown", { count: card.data?.length ?? 0 })}</span>
          <Button loading={card.isFetchingNextPage} onClick={() => void card.fetchNextPage()}>
            {t("loadOlder")}
          </Button>
        </Flex>
      )}
    </>
  );
}

/** Returns an entry's document or reason. */
export const documentOf = (entry: Schema<"StockCardEntry">): string =>
  ["shortfall", "countExplained"].includes(kindOf(entry)) ? "" : (entry.document ?? "");

/** Returns the key of the text that names an entry's kind. */
export function kindOf({ kind, reversal, document }: Schema<"StockCardEntry">): keyof typeof MESSAGES {
  if (reversal) return reversal === "undo" ? "undone" : "takenBack";
  if (kind === "adjusted" && document === "shortfall") return "shortfall";
  if (kind === "adjusted" && document === "count-explained") return "countExplained";
  if (kind === "batch_corrected") return "batchCorrected";
  return FIGURES.find((figure) => figure === kind) ?? "adjusted";
}
