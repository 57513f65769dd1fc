import { useInfiniteQuery, useMutation, useQuery } from "@tanstack/react-query";
import { Alert, Button, Flex, Form } from "antd";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { printable } from "../../../shared/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber, formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { JOURNAL_KINDS, MESSAGES } from "./messages.js";
import { countedStockQuery } from "./movements/counted_lines.js";
import { useLocationNames } from "./queries.js";

/** Every change to stock without serials, newest first. */
export function Journal(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const [params, setParams] = useSearchParams();
  const product = params.get("product") ?? undefined;
  const journal = useInfiniteQuery({
    queryKey: ["stock", "journal", product],
    initialPageParam: "",
    queryFn: ({ pageParam: before }) =>
      body(
        api.GET("/v1/stock/journal", {
          params: { query: { most: "200", ...(product && { product }), ...(before && { before }) } },
        }),
      ),
    getNextPageParam: ({ next }) => next?.toString(),
    select: ({ pages }) => pages.flatMap(({ entries }) => entries),
  });
  const counted = useQuery(countedStockQuery);
  const check = useMutation({ mutationFn: () => body(api.GET("/v1/stock/verify")), meta: { skipReload: true } });
  return (
    <Flex vertical gap="small">
      <Flex gap="small" align="center" wrap>
        <Form.Item label={common("medicine")} htmlFor="journal-medicine" className="journal-medicine">
          <MedicineSelect
            key={product}
            id="journal-medicine"
            {...(product && { value: product })}
            onChange={(chosen) => setParams({ tab: "journal", product: chosen })}
          />
        </Form.Item>
        {product && <Button onClick={() => setParams({ tab: "journal" })}>{t("allMedicines")}</Button>}
        {user.may("get /v1/stock/verify") && (
          <Button loading={check.isPending} onClick={() => check.mutate()}>
            {t("checkJournal")}
          </Button>
        )}
      </Flex>
      <ErrorAlert error={check.error} />
      {check.data && <CheckResult check={check.data} />}
      <Loaded query={counted}>
        {({ store }) => <Loaded query={journal}>{(entries) => <Entries entries={entries} store={store} />}</Loaded>}
      </Loaded>
      {journal.hasNextPage && (
        <Flex gap="small" align="center" justify="end">
          <span className="secondary">{t("newestShown", { count: journal.data?.length ?? 0 })}</span>
          <Button loading={journal.isFetchingNextPage} onClick={() => void journal.fetchNextPage()}>
            {t("loadOlder")}
          </Button>
        </Flex>
      )}
    </Flex>
  );
}

function CheckResult({ check }: { check: Schema<"JournalCheck"> }): ReactNode {
  const t = useMessages(MESSAGES);
  if (!check.is_intact)
    return <Alert type="error" showIcon title={t("journalBroken")} description={t("journalBrokenNext")} />;
  return (
    <Alert
      type="success"
      showIcon
      title={t("journalIntact", { count: check.entries, anchored: formatNumber(check.anchored_entries) })}
    />
  );
}

const twoLines = (main: string, detail: string): ReactNode => (
  <>
    <div className="journal-main">{main}</div>
    <div className="secondary">{printable(detail)}</div>
  </>
);

/** Returns true for the adjustment that the node books when more is dispensed than the books have. */
const isShortfall = ({ kind, dispensing }: Schema<"JournalEntry">): boolean =>
  kind === "adjustment" && typeof dispensing === "string";

function Entries({ entries, store }: { entries: Schema<"JournalEntry">[]; store: number }): ReactNode {
  const [t, common, kinds] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(JOURNAL_KINDS)];
  const [nameOf, locationOf] = [useMedicineNames(entries.map(({ product }) => product)), useLocationNames()];
  const siteName = (site: number): string => locationOf(site === store ? undefined : site);
  const kindOf = (entry: Schema<"JournalEntry">): string => (isShortfall(entry) ? t("shortfall") : kinds(entry.kind));
  const details = (entry: Schema<"JournalEntry">): string => {
    const { other_site: other, change, supplier, order, delivery_note: note, reason } = entry;
    return [
      typeof other === "number" && t(change < 0 ? "movedTo" : "movedFrom", { location: siteName(other) }),
      supplier,
      order,
      note,
      !isShortfall(entry) && reason,
    ]
      .filter(Boolean)
      .join(" · ");
  };
  return (
    <DataTable
      rows={entries}
      rowKey={({ number }) => number}
      empty={t("noEntries")}
      toolbar={<span className="secondary">{t("journalIntro")}</span>}
      tableProps={{ size: "small" }}
      columns={[
        {
          title: common("time"),
          value: ({ time_ms: time, staff }) => `${formatTime(time)} ${staff}`,
          render: ({ time_ms: time, staff }) => twoLines(formatTime(time), staff),
        },
        {
          title: t("entryKind"),
          value: (entry) => `${kindOf(entry)} ${details(entry)}`,
          render: (entry) => twoLines(kindOf(entry), details(entry)),
        },
        { title: common("medicine"), value: ({ product }) => nameOf(product) },
        {
          title: common("batch"),
          value: ({ lot }) => lot,
          render: ({ product, lot }) => <BatchLink product={product} lot={lot} />,
        },
        { title: common("location"), value: ({ site }) => siteName(site) },
        {
          title: common("quantity"),
          align: "right",
          value: ({ change }) => change,
          render: ({ change }) => `${change > 0 ? "+" : ""}${formatNumber(change)}`,
        },
        { title: t("remaining"), align: "right", value: ({ balance }) => balance },
      ]}
    />
  );
}
