import { Alert, Button, Flex, Select } from "antd";
import { type Key, type ReactNode, useState } from "react";
import { Link, useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { BatchLink, Code, LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import {
  awaitsDecision,
  type Failure,
  type HeldItem,
  heldNumber,
  isReleasable,
  recordCode,
  useHeldItems,
} from "./api.js";
import { HeldExtent, useHeldLocations } from "./extent.js";
import { MESSAGES, NEXT_STEPS, REASONS } from "./messages.js";
import { ReleaseDialog } from "./release_dialog.js";

/** All holds, each with its reason and next step. */
export function QuarantineList(): ReactNode {
  const [t, user, query] = [useMessages(MESSAGES), useUser(), useHeldItems()];
  const [releasing, setReleasing] = useState<HeldItem[]>();
  const [failures, setFailures] = useState<Failure[]>([]);
  return (
    <Page
      title={t("quarantine")}
      actions={user.may("post /v1/stock/holds") && <LinkButton to="/quarantine/new">{t("quarantinePacks")}</LinkButton>}
    >
      <ReleaseFailures failures={failures} />
      <Loaded query={query}>
        {(items) => <HeldTable items={items} onRelease={(chosen) => setReleasing(withWholeCases(chosen, items))} />}
      </Loaded>
      {releasing && <ReleaseDialog items={releasing} onResult={setFailures} onClose={() => setReleasing(undefined)} />}
    </Page>
  );
}

/** The items that the node did not release, each with its reason. */
export function ReleaseFailures({ failures }: { failures: Failure[] }): ReactNode {
  const t = useMessages(MESSAGES);
  if (failures.length === 0) return null;
  const lines = failures.map(({ item, answer }) => (
    <div key={item.key}>
      <Code>{heldNumber(item)}</Code> ·{" "}
      {printable([answer.title ?? t("noAnswer"), answer.next].filter(Boolean).join(" · "))}
    </div>
  ));
  return <Alert type="error" showIcon title={t("notReleased", { count: failures.length })} description={lines} />;
}

/** Releasing a case releases all batches in it, so the dialog must name them all. */
const withWholeCases = (chosen: HeldItem[], all: HeldItem[]): HeldItem[] =>
  all.filter((item) => chosen.some(({ key, sscc }) => (sscc ? sscc === item.sscc : key === item.key)));

function HeldTable({ items, onRelease }: { items: HeldItem[]; onRelease: (items: HeldItem[]) => void }): ReactNode {
  const [t, common, reasonOf] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(REASONS)];
  const [params, setParams] = useSearchParams();
  const [keys, setKeys] = useState<Key[]>([]);
  const columns = useColumns(items);
  const user = useUser();
  const mayRelease = items.some((item) => isReleasable(item, user));
  const reasons = Object.keys(REASONS) as (keyof typeof REASONS)[];
  const reason = reasons.find((known) => known === params.get("reason"));
  const rows = items.filter((item) => !reason || item.reasons.includes(reason));

  const selected = rows.filter((item) => keys.includes(item.key) && isReleasable(item, user));
  const toolbar = (
    <>
      <Select<string>
        aria-label={common("reason")}
        style={{ width: 210 }}
        value={reason ?? ""}
        onChange={(value) => setParams(value ? { reason: value } : {})}
        options={[
          { value: "", label: t("allReasons") },
          ...reasons.map((value) => ({ value, label: reasonOf(value) })),
        ]}
      />
      {mayRelease && (
        <Button disabled={selected.length === 0} onClick={() => onRelease(selected)}>
          {t("releaseSelected", { count: selected.length })}
        </Button>
      )}
    </>
  );
  const rowSelection = {
    selectedRowKeys: selected.map(({ key }) => key),
    onChange: setKeys,
    getCheckboxProps: (item: HeldItem) => ({
      disabled: !isReleasable(item, user),
      "aria-label": t("select", { name: printable(heldNumber(item)) }),
    }),
  };
  return (
    <DataTable
      rows={rows}
      rowKey={({ key }) => key}
      empty={t(reason ? "noneForReason" : "none")}
      toolbar={toolbar}
      tableProps={mayRelease && rows.length > 0 ? { rowSelection } : {}}
      columns={[
        ...columns,
        {
          title: common("actions"),
          render: (item) => (
            <Flex gap={4} wrap>
              {isReleasable(item, user) && (
                <Button size="small" onClick={() => onRelease([item])}>
                  {t("release")}
                </Button>
              )}
              {awaitsDecision(item) &&
                DISPOSALS.map(
                  ([action, label]) =>
                    user.may(`post /v1/stock/${action}`) && (
                      <LinkButton key={action} size="small" to={`/stock/${action}?${disposalQuery(item)}`}>
                        {t(label)}
                      </LinkButton>
                    ),
                )}
            </Flex>
          ),
        },
      ]}
    />
  );
}

const DISPOSALS = [
  ["write-off", "writeOff"],
  ["return", "return"],
] as const;

/** Builds the query that fills in a write-off or a return. */
function disposalQuery({ hold, code, product, lot }: HeldItem): URLSearchParams {
  if (hold?.quantity) return new URLSearchParams({ hold: hold.id });
  return new URLSearchParams(code ? { code } : { product, lot: lot ?? "" });
}

function useColumns(items: HeldItem[]): Column<HeldItem>[] {
  const [t, common, reasonOf, stepOf] = [
    useMessages(MESSAGES),
    useMessages(COMMON),
    useMessages(REASONS),
    useMessages(NEXT_STEPS),
  ];
  const nameOf = useMedicineNames(items.map(({ product }) => product));
  const user = useUser();
  const location = useHeldLocations();
  const reason = ({ reasons, since, hold }: HeldItem): ReactNode => (
    <>
      <Flex gap={4} wrap>
        {reasons.map((known) => (
          <StatusTag key={known} tone="warning">
            {reasonOf(known)}
          </StatusTag>
        ))}
      </Flex>
      <div className="secondary">{printable([since, hold?.staff, hold?.note].filter(Boolean).join(" · "))}</div>
    </>
  );
  const step = (item: HeldItem): ReactNode =>
    item.next === "assess-excursion" && user.may("get /v1/readings") ? (
      <Link to={paths.temperature(recordCode(item))}>{stepOf(item.next)}</Link>
    ) : (
      stepOf(item.next)
    );
  return [
    {
      title: common("medicine"),
      value: ({ product, lot }) => `${nameOf(product)} ${lot ?? ""}`,
      render: ({ product, lot }) => (
        <>
          {nameOf(product)}
          <div>{lot && <BatchLink product={product} lot={lot} />}</div>
        </>
      ),
    },
    {
      title: t("item"),
      value: (row) => `${location(row)} ${heldNumber(row)}`,
      render: (item) => <HeldExtent item={item} />,
    },
    {
      title: common("reason"),
      value: ({ since, reasons }) => [since, ...reasons.map((known) => reasonOf(known))].join(" "),
      render: reason,
    },
    { title: t("nextStep"), value: ({ next }) => stepOf(next), render: step },
  ];
}
