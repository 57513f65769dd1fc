// Papers that the browser prints. A dialog shows the paper first, and the printer gets a copy without the console.

import "./printout.css";
import { useIsFetching } from "@tanstack/react-query";
import { Button, type ButtonProps, Modal } from "antd";
import { type ReactNode, useState } from "react";
import { createPortal } from "react-dom";
import { printable } from "@medproof/verify/ui/printable.js";
import { useMemberNames } from "../api/queries.js";
import { useUser } from "../auth/user.js";
import { COMMON } from "../i18n/common.js";
import { formatTime } from "../i18n/format.js";
import { defineMessages, useMessages } from "../i18n/messages.js";
import { useScanner } from "../scanner/scanner.js";
import { playSound } from "../scanner/sounds.js";

/** A button that opens a paper. `children` render only while it is open. */
export function PrintButton({
  label,
  children,
  ...props
}: { label?: string; children: ReactNode } & Pick<ButtonProps, "size" | "type" | "disabled">): ReactNode {
  const common = useMessages(COMMON);
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button {...props} onClick={() => setOpen(true)}>
        {label ?? common("print")}
      </Button>
      {isOpen && <PrintDialog onClose={() => setOpen(false)}>{children}</PrintDialog>}
    </>
  );
}

/** Shows a paper and prints it. Scans go to `onScan`, or are refused. */
export function PrintDialog({
  onScan,
  onClose,
  children,
}: {
  onScan?: () => void;
  onClose: () => void;
  children: ReactNode;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const isLoading = useIsFetching({ predicate: ({ state }) => state.data === undefined }) > 0;
  useScanner(onScan ?? (() => playSound("refusal")), "dialog");
  const footer = [
    <Button key="close" onClick={onClose}>
      {common("close")}
    </Button>,
    <Button key="print" type="primary" disabled={isLoading} onClick={() => print()}>
      {common("print")}
    </Button>,
  ];
  return (
    <Modal open title={t("preview")} width={960} footer={footer} onCancel={onClose}>
      <div className="printout-preview" tabIndex={0}>
        {children}
      </div>
      {createPortal(<div className="printout">{children}</div>, document.body)}
    </Modal>
  );
}

/** A column of a sheet. One without `text` stays empty, for handwriting. `whole` and `number` never wrap. */
export interface SheetColumn<Row> {
  title: string;
  /** Returns the cell's text, or its lines. */
  text?: (row: Row) => string | string[] | null | undefined;
  kind?: "number" | "whole";
}

interface SheetProps<Row> {
  title: string;
  /** Labels and values above the table. Those without a value are left out. */
  facts: [label: string, value: string | null | undefined][];
  rows: readonly Row[];
  columns: SheetColumn<Row>[];
  notes?: (string | false)[];
  /** The people who sign. */
  signatures: string[];
  isLandscape?: boolean;
}

/** A paper with the organisation's name, a table, and lines for signatures. */
export function Sheet<Row>({
  title,
  facts,
  rows,
  columns,
  notes = [],
  signatures,
  isLandscape,
}: SheetProps<Row>): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const memberName = useMemberNames();
  const [printed] = useState(Date.now);
  return (
    <article className={`sheet ${isLandscape ? "sheet-wide" : ""}`}>
      <header>
        <div>{memberName(user.member)}</div>
        <h2>{title}</h2>
      </header>
      <dl>
        {facts.map(
          ([label, value]) =>
            value && (
              <div key={label}>
                <dt>{label}</dt>
                <dd>{printable(value)}</dd>
              </div>
            ),
        )}
      </dl>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.title} scope="col">
                {column.title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={index}>
              {columns.map(({ title: key, text, kind = text ? "text" : "blank" }) => (
                <td key={key} className={`sheet-${kind}`}>
                  {[text?.(row) ?? ""].flat().map((line, at) => (
                    <div key={at}>{printable(line)}</div>
                  ))}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {notes.map((note) => note && <p key={note}>{printable(note)}</p>)}
      <p>{t("printed", { count: rows.length, time: formatTime(printed), name: printable(user.subject) })}</p>
      <div className="sheet-signatures">
        {signatures.map((signature) => (
          <span key={signature}>{signature}</span>
        ))}
      </div>
    </article>
  );
}

const MESSAGES = defineMessages({
  preview: ["Print preview", "打印预览"],
  printed: [
    "{count} row. Printed on {time} by {name}.|{count} rows. Printed on {time} by {name}.",
    "共 {count} 行。打印时间：{time}，打印人：{name}。",
  ],
});
