import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import type { Column } from "../../components/data_table.js";
import { BatchLink } from "../../components/display.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { type Translate, useMessages } from "../../i18n/messages.js";

/** Returns the columns for a row's medicine and batch. */
export function useBatchColumns(
  rows: readonly Schema<"BatchReference">[],
): Record<"medicine" | "batch", Column<Schema<"BatchReference">>> {
  const common = useMessages(COMMON);
  const nameOf = useMedicineNames(rows.map(({ product }) => product));
  return {
    medicine: { title: common("medicine"), value: ({ product }) => nameOf(product) },
    batch: batchColumn(common),
  };
}

/** Builds the column that links to a row's batch. */
export const batchColumn = (
  common: Translate<"batch">,
): Column<Pick<Schema<"StockLine">, "product" | "lot" | "printed_lot">> => ({
  title: common("batch"),
  value: ({ lot, printed_lot }) => printed_lot ?? lot,
  render: ({ product, lot, printed_lot }) => <BatchLink product={product} lot={lot} printed={printed_lot} />,
});

/** Builds a column of quantities, which sorts by base units. */
export function quantityColumn<Row>(
  title: string,
  read: (row: Row) => Schema<"Quantity"> | null | undefined,
): Column<Row> {
  const render = (row: Row): ReactNode => {
    const quantity = read(row);
    return quantity && <QuantityText quantity={quantity} />;
  };
  return { title, align: "right", value: (row) => read(row)?.value, render };
}
