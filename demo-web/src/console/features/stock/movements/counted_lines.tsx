// Chooses quantities of stock without serials for a move, write-off or return.

import type { Reading } from "@medproof/verify";
import { queryOptions, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { Alert, Button, Flex, InputNumber, Select } from "antd";
import { type ReactNode, useState } from "react";
import { useSearchParams } from "react-router";
import { printable } from "../../../../shared/printable.js";
import { api, body, type Schema } from "../../../api/client.js";
import { useMedicineNames } from "../../../api/queries.js";
import { DataTable } from "../../../components/data_table.js";
import { Code } from "../../../components/display.js";
import { Loaded } from "../../../components/error_alert.js";
import { COMMON } from "../../../i18n/common.js";
import { useMessages } from "../../../i18n/messages.js";
import { playSound } from "../../../scanner/sounds.js";
import { useLocationNames } from "../queries.js";
import { MESSAGES } from "./messages.js";

type Balance = Schema<"CountedBalance">;

/** A quantity of one batch at one location. It is null while its field is empty. */
export interface Line {
  product: string;
  lot: string;
  site: number;
  quantity: number | null;
}

/** The chosen lines, and the ways to change them. */
export interface CountedLinesHandle {
  stock: UseQueryResult<Schema<"CountedBalances">>;
  lines: Line[];
  /** The batches that fit the latest barcode, unless it was added at once. */
  candidates: Balance[] | undefined;
  add: (balance: Balance) => void;
  addScan: (reading: Reading) => void;
  setQuantity: (line: Line, quantity: number | null) => void;
  remove: (lines: Line[]) => void;
}

export const countedStockQuery = queryOptions({
  queryKey: ["stock", "counted"],
  queryFn: () => body(api.GET("/v1/stock/counted")),
});

const keyOf = ({ product, lot, site }: Line | Balance): string => [product, lot, site].join("\n");

/** Holds the lines. Each scan of a batch's barcode adds one pack. A batch in the address is offered first. */
export function useCountedLines(): CountedLinesHandle {
  const stock = useQuery(countedStockQuery);
  const [lines, setLines] = useState<Line[]>([]);
  const [scanned, setScanned] = useState<{ candidates?: Balance[] }>();
  const [params] = useSearchParams();
  const linked = stock.data?.balances.filter(
    ({ product, lot }) => product === params.get("product") && lot === params.get("lot"),
  );
  const candidates = scanned ? scanned.candidates : linked?.length ? linked : undefined;
  const add = (balance: Balance): void => {
    const isSame = (line: Line): boolean => keyOf(line) === keyOf(balance);
    setScanned({});
    setLines((known) =>
      known.some(isSame)
        ? known.map((line) => (isSame(line) ? { ...line, quantity: (line.quantity ?? 0) + 1 } : line))
        : [{ ...balance, quantity: 1 }, ...known],
    );
  };
  const addScan = ({ products, lot }: Reading): void => {
    const fitting =
      stock.data?.balances.filter(
        (balance) => products.includes(balance.product) && (lot === null || lot === balance.lot),
      ) ?? [];
    const listed = fitting.filter((balance) => lines.some((line) => keyOf(line) === keyOf(balance)));
    const [only, another] = listed.length > 0 ? listed : fitting;
    // A barcode without a batch number may be a stray scan from any pack of the medicine, so the user must confirm it.
    const isCertain = only && !another && lot !== null;
    playSound(isCertain ? "success" : only ? "warning" : "refusal");
    if (isCertain) add(only);
    else setScanned({ candidates: fitting });
  };
  return {
    stock,
    lines,
    candidates,
    add,
    addScan,
    setQuantity: (changed, quantity) =>
      setLines((known) => known.map((line) => (keyOf(line) === keyOf(changed) ? { ...line, quantity } : line))),
    remove: (removed) =>
      setLines((known) => known.filter((line) => !removed.some((other) => keyOf(other) === keyOf(line)))),
  };
}

/** A search for batches, and the chosen ones with their quantities. */
export function CountedLines({ counted }: { counted: CountedLinesHandle }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const { stock, lines, candidates, add, setQuantity, remove } = counted;
  const { balances = [], store } = stock.data ?? {};
  const [nameOf, locationOf] = [
    useMedicineNames([...balances, ...lines].map(({ product }) => product)),
    useLocationNames(),
  ];
  const siteName = (site: number): string => locationOf(site === store ? undefined : site);
  const describe = ({ product, lot, site, quantity }: Balance): string =>
    t("batchOption", { name: nameOf(product), lot: printable(lot), location: siteName(site), count: quantity });
  const options = balances.map((balance) => ({
    value: keyOf(balance),
    label: describe(balance),
    names: `${balance.name_en} ${balance.name_zh}`,
    balance,
  }));
  const onHand = (line: Line): number => balances.find((balance) => keyOf(balance) === keyOf(line))?.quantity ?? 0;
  const field = (line: Line): ReactNode => (
    <InputNumber
      aria-label={t("quantityOf", { lot: line.lot, location: siteName(line.site) })}
      status={(line.quantity ?? 0) > onHand(line) ? "error" : ""}
      value={line.quantity}
      onChange={(quantity) => setQuantity(line, quantity)}
    />
  );
  return (
    <Flex vertical gap="small">
      <Loaded query={stock}>
        {() => (
          <Select
            className="batch-select"
            size="large"
            aria-label={t("addBatch")}
            placeholder={t("searchBatch")}
            value={null}
            options={options}
            showSearch={{ optionFilterProp: ["label", "names"] }}
            onSelect={(_key, { balance }) => add(balance)}
          />
        )}
      </Loaded>
      {candidates?.length === 0 && stock.isSuccess && <Alert type="error" showIcon title={t("noSuchBatch")} />}
      {candidates && candidates.length > 0 && (
        <Alert
          type="warning"
          showIcon
          title={t("whichBatch")}
          description={
            <Flex gap="small" wrap>
              {candidates.map((balance) => (
                <Button key={keyOf(balance)} onClick={() => add(balance)}>
                  {describe(balance)}
                </Button>
              ))}
            </Flex>
          }
        />
      )}
      {lines.length > 0 && (
        <DataTable
          rows={lines}
          rowKey={keyOf}
          empty=""
          hasCard={false}
          hasFilter={false}
          columns={[
            { title: common("medicine"), value: ({ product }) => nameOf(product) },
            { title: common("batch"), render: ({ lot }) => <Code>{lot}</Code> },
            { title: common("location"), value: ({ site }) => siteName(site) },
            { title: t("onHand"), align: "right", value: onHand },
            { title: common("quantity"), render: field },
            {
              title: common("actions"),
              render: (line) => (
                <Button type="link" size="small" onClick={() => remove([line])}>
                  {common("remove")}
                </Button>
              ),
            },
          ]}
        />
      )}
    </Flex>
  );
}
