import { useQuery } from "@tanstack/react-query";
import { Card } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { Change } from "../explorer/change.js";
import { formatSeconds } from "../explorer/tables.js";
import { roleNames } from "../settings/roles.js";
import { describeAction } from "./actions.js";
import { MESSAGES } from "./messages.js";

type Entry = Schema<"AuditRow">;

/** Audit entries in words. `isCompact` is for the dashboard. */
export function EntryTable({ entries, isCompact = false }: { entries: Entry[]; isCompact?: boolean }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [user, memberName] = [useUser(), useMemberNames()];
  const person = ({ person: name, member }: Entry): string => {
    const shown = name.startsWith("key:") ? t("apiKey", { name: name.slice("key:".length) }) : name || t("unknown");
    return printable(member && member !== user.member ? `${shown} (${memberName(member)})` : shown);
  };
  return (
    <DataTable
      rows={entries}
      rowKey={({ number }) => number}
      empty={t("empty")}
      hasFilter={false}
      hasCard={!isCompact}
      columns={[
        !isCompact && { title: common("time"), width: 170, render: (entry) => formatSeconds(entry.time_ms) },
        { title: t("person"), width: 130, render: person },
        { title: t("action"), render: (entry) => <Action entry={entry} /> },
        {
          title: t("result"),
          width: isCompact ? 90 : 160,
          render: (entry) => <Result entry={entry} hasDetail={!isCompact} />,
        },
      ]}
    />
  );
}

/** The dashboard's card with the newest entries. */
export function RecentActivity(): ReactNode {
  const t = useMessages(MESSAGES);
  const page = useQuery({
    queryKey: ["audit", "recent"],
    queryFn: () => body(api.GET("/v1/audit/entries", { params: { query: { most: "6" } } })),
  });
  return (
    <Card size="small" title={<h2>{t("recent")}</h2>} extra={<Link to="/audit">{t("showAll")}</Link>}>
      <Loaded query={page}>{({ entries }) => <EntryTable entries={entries} isCompact />}</Loaded>
    </Card>
  );
}

function Action({
  entry: {
    action,
    outcome,
    target,
    account,
    set_aside: setAside,
    contract_override: override,
    was_quarantined: wasQuarantined,
    changes,
  },
}: {
  entry: Entry;
}): ReactNode {
  const [t, language, memberName] = [useMessages(MESSAGES), useLanguage(), useMemberNames()];
  const name = target && action.includes("{member}") ? memberName(Number(target)) : (target ?? "");
  const [english, chinese] = describeAction(action, outcome === "done", printable(name));
  // A single change says all that the action's name would, unless it is only a consequence.
  if (
    changes.length === 1 &&
    outcome === "done" &&
    !target &&
    !setAside &&
    !override &&
    !wasQuarantined &&
    !/\/(notices|alerts)/.test(action)
  )
    return <Change change={changes[0]} />;
  return (
    <>
      <span title={action}>{language === "en" ? english : chinese}</span>
      {setAside && (
        <div className="secondary">{t(changes.length > 0 ? "setAside" : "allSetAside", { count: setAside })}</div>
      )}
      {override && (
        <div>
          <StatusTag tone="warning">{t("overridden")}</StatusTag> {printable(override)}
        </div>
      )}
      {wasQuarantined && <div className="secondary">{t("quarantined")}</div>}
      {account && <AccountChange change={account} />}
      {changes.map((change, index) => (
        <div key={index} className="secondary">
          <Change change={change} />
        </div>
      ))}
    </>
  );
}

function AccountChange({
  change: { staff, closed, new_password: hasPassword, new_badge: hasBadge },
}: {
  change: NonNullable<Entry["account"]>;
}): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const roles = staff && roleNames(staff, language);
  const parts = [
    roles && t("roles", { roles }),
    typeof closed === "boolean" && t(closed ? "closed" : "reopened"),
    hasPassword && t("newPassword"),
    hasBadge && t("newBadge"),
  ];
  return <div className="secondary">{parts.filter(Boolean).join(" · ")}</div>;
}

function Result({ entry, hasDetail }: { entry: Entry; hasDetail: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const state = entry.outcome === "done" && entry.was_queued ? "queued" : entry.outcome;
  const details = [
    state === "queued" && t("queuedDetail"),
    entry.reason,
    entry.count > 1 && t("times", { count: entry.count }),
  ].filter(Boolean);
  return (
    <>
      <StatusTag tone={TONES[state]}>{t(state)}</StatusTag>
      {hasDetail && details.length > 0 && <div className="secondary">{printable(details.join(" · "))}</div>}
    </>
  );
}

const TONES = { done: "success", queued: "warning", refused: "error", failed: "error" } as const;
