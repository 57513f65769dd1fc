import { SearchOutlined } from "@ant-design/icons";
import { Card, Flex, Input, Table, type TableColumnType, type TableProps } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { COMMON } from "../i18n/common.js";
import { formatNumber } from "../i18n/format.js";
import { useLanguage } from "../i18n/language.js";
import { useMessages } from "../i18n/messages.js";

/** A column. With `value` it can be sorted and filtered; `render` replaces the value on screen. */
export interface Column<Row> {
  title: string;
  value?: (row: Row) => string | number | null | undefined;
  render?: (row: Row) => ReactNode;
  align?: "right";
  width?: number;
}

interface DataTableProps<Row> {
  rows: readonly Row[];
  rowKey: (row: Row) => string | number;
  columns: (Column<Row> | false)[];
  /** The text for a table without rows. */
  empty: string;
  /** Controls above the table, such as tabs. */
  toolbar?: ReactNode;
  /** False hides the filter field, for short tables and for lists that the node filters. */
  hasFilter?: boolean;
  /** False leaves out the surrounding card. */
  hasCard?: boolean;
  pageSize?: number;
  /** Further properties of Ant Design's table, such as `rowSelection` or `expandable`. */
  tableProps?: TableProps<Row>;
}

/** A table that sorts, filters and pages its rows. */
export function DataTable<Row extends object>(props: DataTableProps<Row>): ReactNode {
  const { rows, rowKey, empty, toolbar, hasFilter = true, hasCard = true, pageSize = 20, tableProps } = props;
  const t = useMessages(COMMON);
  const collator = new Intl.Collator(useLanguage(), { numeric: true });
  const [filter, setFilter] = useState("");
  const columns = props.columns.filter((column) => column !== false);
  const words = fold(filter).split(/\s+/).filter(Boolean);
  const matches = (row: Row): boolean => {
    const text = fold(columns.map(({ value }) => value?.(row) ?? "").join(" "));
    return words.every((word) => text.includes(word));
  };
  const content = (
    <Flex vertical gap="small">
      {(toolbar || hasFilter) && (
        <Flex justify="space-between" align="center" gap="small" wrap>
          <Flex gap="small" align="center" wrap className="toolbar">
            {toolbar}
          </Flex>
          {hasFilter && (
            <Input
              className="table-filter"
              prefix={<SearchOutlined aria-hidden />}
              aria-label={t("filter")}
              placeholder={t("filter")}
              value={filter}
              onChange={({ target }) => setFilter(target.value)}
            />
          )}
        </Flex>
      )}
      <div className="table-scroll" tabIndex={0}>
        <Table<Row>
          size="medium"
          rowKey={rowKey}
          dataSource={words.length > 0 ? rows.filter(matches) : rows}
          columns={columns.map((column, index) => toAntColumn(column, index, collator))}
          locale={{ emptyText: rows.length > 0 ? t("noMatch") : empty }}
          showSorterTooltip={false}
          pagination={{
            pageSize,
            hideOnSinglePage: true,
            showSizeChanger: false,
            showTotal: (count) => t("total", { count }),
          }}
          {...tableProps}
        />
      </div>
    </Flex>
  );
  return hasCard ? <Card size="small">{content}</Card> : content;
}

/** Ignores case and the full-width characters of Chinese input methods. */
const fold = (text: string): string => text.normalize("NFKC").toLowerCase();

function toAntColumn<Row>(
  { title, value, render, align, width }: Column<Row>,
  key: number,
  collator: Intl.Collator,
): TableColumnType<Row> {
  const show = (row: Row): ReactNode => {
    const cell = value?.(row) ?? "";
    return typeof cell === "number" ? formatNumber(cell) : printable(cell);
  };
  const sorter = (first: Row, second: Row): number => {
    const [a, b] = [value?.(first) ?? "", value?.(second) ?? ""];
    return typeof a === "number" && typeof b === "number" ? a - b : collator.compare(String(a), String(b));
  };
  return {
    key,
    title,
    render: (_: unknown, row: Row) => (render ?? show)(row),
    ...(value && { sorter }),
    ...(align && { align }),
    ...(width && { width }),
  };
}
