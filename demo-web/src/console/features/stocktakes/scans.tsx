// Scans for a stocktake. Each goes to the node at once, so that several people can count together.

import type { Reading } from "@medproof/verify";
import { Alert, Button, Card, Flex, Form, InputNumber } from "antd";
import { type ReactNode, useRef, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Answered } from "../../../shared/hospital/node.js";
import { api, body, Refusal } from "../../api/client.js";
import { queryClient, useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { describeError } from "../../components/error_alert.js";
import { CodeInput } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import { playSound } from "../../scanner/sounds.js";
import { MESSAGES } from "./messages.js";

interface Scan {
  id: number;
  code: string;
  /** The number that is printed on the pack or case, once the code is read. */
  label?: string;
  product?: string | undefined;
  status: keyof typeof TONES;
  problem?: string;
  error?: unknown;
}

/** The scans of this visit, newest first. */
export interface Scans {
  scans: Scan[];
  hasUnsaved: boolean;
  /** Saves what is left in a scanned pack. */
  countContents: (code: string, left: number) => Promise<void>;
  add: (code: string) => void;
  retry: () => void;
}

const TONES = { sending: "neutral", counted: "info", repeated: "warning", rejected: "error", unsent: "error" } as const;

/** Sends scans in their order, and keeps those that did not reach the node. */
export function useScans(number: string): Scans {
  const [scans, setScans] = useState<Scan[]>([]);
  const queue = useRef({ nextId: 0, length: 0, tail: Promise.resolve() });
  const replace = (scan: Scan): void =>
    setScans((known) => known.map((other) => (other.id === scan.id ? scan : other)));
  const enqueue = (scan: Scan): void => {
    const { current } = queue;
    current.length += 1;
    current.tail = current.tail.then(async () => {
      const result = await send(number, scan);
      replace(result);
      playSound(result.status === "counted" ? "success" : result.status === "repeated" ? "warning" : "refusal");
      current.length -= 1;
      // The node compares the whole location for each report, so reload it only when the queue is empty.
      if (current.length === 0) void queryClient.invalidateQueries({ queryKey: ["stocktakes", number] });
    });
  };
  const add = (code: string): void => {
    const scan: Scan = { id: queue.current.nextId++, code, status: "sending" };
    setScans((known) => [scan, ...known]);
    enqueue(scan);
  };
  const retry = (): void => {
    for (const { id, code } of scans.filter(({ status }) => status === "unsent").toReversed()) {
      replace({ id, code, status: "sending" });
      enqueue({ id, code, status: "sending" });
    }
  };
  const countContents = async (code: string, left: number): Promise<void> => {
    const opened = [{ code: await normaliseCode(code), left }];
    await body(api.POST("/v1/stocktakes/{number}/count", { params: { path: { number } }, body: { opened } }));
  };
  return {
    scans,
    add,
    retry,
    countContents,
    hasUnsaved: scans.some(({ status }) => status === "sending" || status === "unsent"),
  };
}

async function send(number: string, { id, code }: Scan): Promise<Scan> {
  try {
    const scan = await normaliseCode(code);
    const [reading] = (await parseCode(scan)).readings;
    const known = { id, code, label: (reading && printedNumber(reading)) ?? code, product: reading?.products[0] };
    const {
      rejected: [rejection],
      repeated,
    } = await body(
      api.POST("/v1/stocktakes/{number}/count", { params: { path: { number } }, body: { scans: [scan] } }),
    );
    if (!rejection) return { ...known, status: repeated > 0 ? "repeated" : "counted" };
    const { title, detail, next } = rejection.problem as Answered;
    return { ...known, status: "rejected", problem: [title, detail, next].filter(Boolean).join(" · ") };
  } catch (error) {
    return { id, code, error, status: error instanceof Refusal && error.isFinal ? "rejected" : "unsent" };
  }
}

/** Returns the SSCC or the serial number. A Chinese trace code is printed as one number, with the product's code first. */
function printedNumber({ sscc, serial, products: [product = ""] }: Reading): string | null {
  const traceCode = `${product.replace(/^3:/, "")}${serial ?? ""}`;
  return /^\d{20}$/.test(traceCode) ? traceCode : (sscc ?? serial);
}

/** The field for codes, and the result of each scan. The results stay when somebody closes the stocktake. */
export function ScanCard(props: { scans: Scans; isOpen: boolean }): ReactNode {
  const {
    scans: { scans, add, retry, countContents },
    isOpen,
  } = props;
  const [opened, setOpened] = useState<Scan>();
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const nameOf = useMedicineNames(scans.flatMap(({ product }) => product ?? []));
  const unsent = scans.filter(({ status }) => status === "unsent").length;
  const result = (scan: Scan): ReactNode => (
    <>
      <StatusTag tone={TONES[scan.status]}>{t(scan.status)}</StatusTag>{" "}
      {scan.error ? describeError(scan.error, language).title : printable(scan.problem ?? "")}
      {isOpen && scan.product && (scan.status === "counted" || scan.status === "repeated") && (
        <Button type="link" size="small" onClick={() => setOpened(scan)}>
          {t("notFull")}
        </Button>
      )}
    </>
  );
  return (
    <Card size="small" title={<h2>{t("scanTitle")}</h2>}>
      <Flex vertical gap="small">
        {isOpen && <span className="secondary">{t("scanHint")}</span>}
        {isOpen && <CodeInput onCode={add} />}
        {unsent > 0 && (
          <Alert
            type="error"
            showIcon
            title={t("unsentCount", { count: unsent })}
            action={<Button onClick={retry}>{common("retry")}</Button>}
          />
        )}
        <div aria-live="polite">
          {scans.length > 0 && (
            <DataTable
              rows={scans}
              rowKey={({ id }) => id}
              empty=""
              hasCard={false}
              hasFilter={false}
              pageSize={5}
              columns={[
                { title: common("medicine"), render: ({ product }) => product && nameOf(product) },
                { title: t("code"), width: 280, render: ({ label, code }) => <Code>{label ?? code}</Code> },
                { title: t("result"), value: ({ status }) => t(status), render: result },
              ]}
            />
          )}
        </div>
      </Flex>
      {opened && (
        <FormDialog<{ left: number }>
          title={t("leftIn", { serial: printable(opened.label ?? opened.code) })}
          success={t("saved")}
          onSubmit={({ left }) => countContents(opened.code, left)}
          onClose={() => setOpened(undefined)}
        >
          <Form.Item name="left" label={t("left")} extra={t("leftHint")} rules={[{ required: true }]}>
            <InputNumber<number> min={0} precision={0} controls={false} />
          </Form.Item>
        </FormDialog>
      )}
    </Card>
  );
}
