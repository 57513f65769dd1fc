// What a contract did or would have done, and why.

import { useInfiniteQuery } from "@tanstack/react-query";
import { Card } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { localText, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag, type Tone } from "../../components/display.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { LoadedPages } from "../orders/load_more.js";
import { MESSAGES } from "./messages.js";

type Entry = Schema<"ContractActivityEntry">;

/** A contract's activity, newest first. */
export function Activity({ contract, empty }: { contract: string; empty: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useInfiniteQuery({
    queryKey: ["contract-activity", contract],
    queryFn: ({ pageParam }) =>
      body(
        api.GET("/v1/contracts/{contract}/activity", {
          params: { path: { contract }, query: { offset: String(pageParam), limit: String(LIMIT) } },
        }),
      ),
    initialPageParam: 0,
    getNextPageParam: (last, _pages, offset) => (last.has_more ? offset + last.entries.length : null),
  });
  return (
    <Card size="small" title={<h2>{t("activity")}</h2>}>
      <LoadedPages query={query}>
        {(pages) => <ActivityTable entries={pages.flatMap(({ entries }) => entries)} empty={empty} />}
      </LoadedPages>
    </Card>
  );
}

/** Entries with their sentences and people's reasons. */
export function ActivityTable({ entries, empty }: { entries: Entry[]; empty: string }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [user, memberName] = [useUser(), useMemberNames()];
  const showText = ({ text, reason, order }: Entry): ReactNode => (
    <>
      {localText(text, language)}
      {reason && <div className="secondary">{t("labelled", { label: common("reason"), value: reason })}</div>}
      {order && (
        <div>
          {user.may("get /v1/purchase-orders/{order}") ? (
            <Link to={paths.order(order)}>{t("order", { number: order })}</Link>
          ) : (
            t("order", { number: order })
          )}
        </div>
      )}
    </>
  );
  return (
    <DataTable
      rows={entries.map((entry, key) => ({ ...entry, key }))}
      rowKey={({ key }) => key}
      empty={empty}
      hasCard={false}
      hasFilter={entries.length > PAGE_SIZE}
      pageSize={PAGE_SIZE}
      columns={[
        { title: common("time"), width: 150, value: (entry) => formatTime(entry.time_ms) },
        {
          title: t("outcome"),
          width: 130,
          value: ({ kind }) => t(`kind.${kind}`),
          render: ({ kind }) => <StatusTag tone={TONES[kind]}>{t(`kind.${kind}`)}</StatusTag>,
        },
        {
          title: t("why"),
          value: ({ text, reason }) => `${localText(text, language)} ${printable(reason ?? "")}`,
          render: showText,
        },
        entries.some(({ member }) => member !== user.member) && {
          title: t("member"),
          value: ({ member }) => memberName(member),
        },
      ]}
    />
  );
}

const TONES: Record<Entry["kind"], Tone> = {
  refused: "error",
  failed: "error",
  overridden: "warning",
  quarantined: "warning",
  alert: "warning",
  note: "neutral",
  proposed: "info",
  sent: "success",
  declined: "neutral",
};

const LIMIT = 100;
const PAGE_SIZE = 10;
