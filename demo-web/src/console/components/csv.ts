import type { Column } from "./data_table.js";

/** Writes a table for Excel, which needs the byte order mark and would run text that starts like a formula. */
export function toCsv<Row>(rows: Row[], columns: Column<Row>[]): string {
  const quote = (cell: string | number): string =>
    typeof cell === "number" || /^-?\d+\.\d+$/.test(cell)
      ? String(cell)
      : `"${cell.replace(/^[=+\-@\t\r]/, "'$&").replaceAll('"', '""')}"`;
  const lines = [
    columns.map(({ title }) => title),
    ...rows.map((row) => columns.map(({ value }) => value?.(row) ?? "")),
  ];
  return `\ufeff${lines.map((cells) => cells.map(quote).join(",")).join("\r\n")}\r\n`;
}
