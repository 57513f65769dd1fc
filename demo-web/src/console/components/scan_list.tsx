// Collects scanned packs and cases for one action:
//
//   const list = useScanList("ship");
//   <ScanList list={list} />
//   const outcomes = await actOnItems(list.ordered, (codes) => body(api.POST("/v1/packs/ship", { body: codes })));
//   list.remove(acceptedCodes(outcomes));
//   <ItemOutcomes outcomes={outcomes} />

import type { Purpose } from "@medproof/verify";
import { explain } from "@medproof/verify/explain";
import { Alert, Button, Flex } from "antd";
import { type ReactNode, useEffect, useSyncExternalStore } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { leadReason } from "../../shared/answer/hospital_warnings.js";
import { useCatalogue } from "../api/catalogue.js";
import { useMedicineNames } from "../api/queries.js";
import { useUser } from "../auth/user.js";
import { COMMON } from "../i18n/common.js";
import { useLanguage } from "../i18n/language.js";
import { useMessages } from "../i18n/messages.js";
import {
  isPlainBox,
  type ScannedItem,
  type ScanNotice,
  type ScanOptions,
  type ScanState,
  ScanStore,
} from "../scanner/scan_store.js";
import { useScanner } from "../scanner/scanner.js";
import { type Column, DataTable } from "./data_table.js";
import { Code, StatusTag, type Tone } from "./display.js";
import { describeError, ErrorAlert } from "./error_alert.js";
import { CodeInput } from "./fields.js";
import { LeaveGuard } from "./leave_guard.js";
import { MESSAGES } from "./scan_messages.js";

export type { ScannedItem };

/** A list of scanned items, and the ways to change it. */
export interface ScanListHandle extends ScanState {
  /** The items in the order to send them: cases first, then packs as they were scanned. */
  ordered: ScannedItem[];
  /** The codes of `ordered`. */
  codes: string[];
  purpose: Purpose;
  add: (code: string) => void;
  check: (item: ScannedItem) => void;
  remove: (codes: readonly string[]) => void;
  clear: () => void;
}

const stores = new Map<string, ScanStore>();

/** Returns the user's list called `name`, and adds the page's scans to it. The list survives an expired session. */
export function useScanList(
  name: string,
  { isPaused = false, ...options }: ScanOptions & { isPaused?: boolean } = {},
): ScanListHandle {
  const { member, subject } = useUser();
  const key = JSON.stringify([member, subject, name]);
  const store = stores.get(key) ?? new ScanStore();
  stores.set(key, store);
  const state = useSyncExternalStore(store.subscribe, store.state);
  const add = (code: string): void => void store.add(code, options);
  useScanner(isPaused ? undefined : add);
  const purpose = options.purpose ?? "receiver";
  useEffect(() => {
    const refresh = (): void => void store.refresh({ purpose });
    refresh();
    addEventListener("focus", refresh);
    return () => removeEventListener("focus", refresh);
  }, [store, purpose]);
  const remove = (codes: readonly string[]): void => {
    store.remove(codes);
    // After an action, the items that stay are those that the node refused.
    void store.refresh({ purpose });
  };
  const ordered = state.items
    .toReversed()
    .toSorted((a, b) => Number(a.reading.sscc === null) - Number(b.reading.sscc === null));
  return {
    ...state,
    ordered,
    codes: ordered.map(({ code }) => code),
    purpose,
    add,
    check: (item) => void store.check(item, options),
    remove,
    clear: () => store.clear(),
  };
}

interface ScanListProps {
  list: ScanListHandle;
  /** Further columns, after the verdict. */
  columns?: Column<ScannedItem>[];
  /** False if the page has its own `LeaveGuard`. */
  isGuarded?: boolean;
}

/** A field for codes, the result of the latest scan, and the scanned items with their verdicts. */
export function ScanList({ list, columns = [], isGuarded = true }: ScanListProps): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const itemColumns = useItemColumns(list.items);
  return (
    <Flex vertical gap="small" className="scan-list">
      <CodeInput onCode={list.add} />
      <Notice notice={list.notice} />
      <DataTable
        rows={list.items}
        rowKey={({ key }) => key}
        empty={t("empty")}
        hasCard={false}
        hasFilter={list.items.length > PAGE_SIZE}
        pageSize={PAGE_SIZE}
        toolbar={list.items.length > 0 && <strong>{t("scanned", { count: list.items.length })}</strong>}
        columns={[
          ...itemColumns,
          { title: t("check"), render: (item) => <ItemVerdict item={item} list={list} /> },
          ...columns,
          {
            title: common("actions"),
            render: (item) => (
              <Button
                type="link"
                size="small"
                aria-label={t("removeItem", { name: serialOf(item) })}
                onClick={() => list.remove([item.code])}
              >
                {common("remove")}
              </Button>
            ),
          },
        ]}
      />
      {isGuarded && list.items.length > 0 && <LeaveGuard onDiscard={list.clear} />}
    </Flex>
  );
}

/** Returns the columns that identify an item: medicine, batch and serial number. */
export function useItemColumns(
  items: readonly Pick<ScannedItem, "reading" | "verdict">[],
): Column<Pick<ScannedItem, "reading" | "verdict">>[] {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const nameOf = useMedicineNames(items.flatMap((item) => productOf(item) ?? []));
  const lotOf = ({ reading, verdict }: Pick<ScannedItem, "reading" | "verdict">): string =>
    reading.lot ?? verdict?.axes.lot_ledger ?? "";
  return [
    {
      title: common("medicine"),
      value: (item) => (item.reading.sscc === null ? nameOf(productOf(item) ?? "") : t("case")),
    },
    { title: common("batch"), value: lotOf, render: (item) => <Code>{lotOf(item)}</Code> },
    { title: common("serial"), value: serialOf, render: (item) => <Code>{serialOf(item)}</Code> },
  ];
}

const productOf = ({ reading, verdict }: Pick<ScannedItem, "reading" | "verdict">): string | undefined =>
  verdict?.counted_lots?.[0]?.product ?? reading.products[0];

const serialOf = ({ reading }: Pick<ScannedItem, "reading">): string => printable(reading.sscc ?? reading.serial ?? "");

function Notice({ notice }: { notice: ScanNotice | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  if (!notice) return null;
  if (notice.kind === "failed") return <ErrorAlert error={notice.error} />;
  if (!("item" in notice)) return <Alert type="error" showIcon title={t(notice.kind)} />;
  return (
    <Alert
      type={notice.kind === "added" ? "info" : "warning"}
      showIcon
      title={t(notice.kind, { name: serialOf(notice.item) })}
    />
  );
}

function ItemVerdict({ item, list }: { item: ScannedItem; list: ScanListHandle }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [catalogue, language] = [useCatalogue(), useLanguage()];
  const { verdict, reading, error } = item;
  if (error) {
    return (
      <>
        <StatusTag tone="warning">{t("notChecked")}</StatusTag> {describeError(error, language).title}
        <Button type="link" size="small" onClick={() => list.check(item)}>
          {common("retry")}
        </Button>
      </>
    );
  }
  if (!verdict || !catalogue)
    return (
      <span aria-busy className="secondary">
        {t("checking")}
      </span>
    );
  if (isPlainBox(verdict)) return <StatusTag tone="neutral">{t("countedBox")}</StatusTag>;
  const explanation = explain(catalogue, verdict, { purpose: list.purpose, language, reading });
  const { overall } = explanation;
  if (overall.severity === "ok") {
    if (verdict.waiting !== null) return <StatusTag tone="warning">{t("waiting")}</StatusTag>;
    // The verdict on a case says nothing about the packs in it, which may be recalled.
    return reading.sscc === null ? (
      <StatusTag tone="success">{t("noProblem")}</StatusTag>
    ) : (
      <StatusTag tone="neutral">{t("caseOnly")}</StatusTag>
    );
  }
  const tone: Tone = overall.severity === "bad" || overall.severity === "unknown" ? "error" : "warning";
  return <StatusTag tone={tone}>{leadReason(explanation).title}</StatusTag>;
}

const PAGE_SIZE = 10;
