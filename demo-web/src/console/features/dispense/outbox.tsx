import { sentence } from "@medproof/verify/explain";
import { useQuery } from "@tanstack/react-query";
import { Card } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { useCatalogue } from "../../api/catalogue.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { loadOutbox } from "./api.js";
import { isDispensingKind } from "./decide.js";
import { LineTable } from "./line_table.js";
import { OUTBOX_MESSAGES } from "./messages.js";
import { useDeskState } from "./provider.js";

/** Shows what waits for a quorum, and what became of it. */
export function OutboxPage(): ReactNode {
  const [t, user] = [useMessages(OUTBOX_MESSAGES), useUser()];
  const own = useDeskState().lines.filter(({ wasQueued }) => wasQueued);
  return (
    <Page title={t("title")}>
      <div className="secondary">{t("intro")}</div>
      <WaitingTable />
      {own.length > 0 && (
        <Card size="small" title={<h2>{t("own")}</h2>}>
          <LineTable lines={own} showsPatient />
        </Card>
      )}
      {user.may("get /v1/alerts") ? (
        <Card size="small" title={<h2>{t("refused")}</h2>}>
          <RefusedTable />
        </Card>
      ) : (
        <div className="secondary">{t("othersAlerted")}</div>
      )}
    </Page>
  );
}

function WaitingTable(): ReactNode {
  const [t, common] = [useMessages(OUTBOX_MESSAGES), useMessages(COMMON)];
  const query = useQuery({ queryKey: ["outbox"], queryFn: loadOutbox, refetchInterval: REFRESH_MS });
  const rows = (query.data ?? []).flatMap(({ event, items, kind, since_ms: since }) =>
    items.map((item, index) => ({ ...item, key: `${event}/${index}`, kind, since })),
  );
  const nameOf = useMedicineNames(rows.flatMap(({ product }) => product ?? []));
  const actionOf = ({ kind }: { kind: number }): string => t(isDispensingKind(kind) ? "dispensing" : "hold");
  return (
    <Loaded query={query}>
      {() => (
        <DataTable
          rows={rows}
          rowKey={({ key }) => key}
          empty={t("none")}
          columns={[
            { title: common("medicine"), value: ({ product }) => (product ? nameOf(product) : t("case")) },
            {
              title: common("serial"),
              value: ({ serial, sscc }) => serial ?? sscc,
              render: ({ serial, sscc }) => <Code>{serial ?? sscc ?? ""}</Code>,
            },
            {
              title: t("action"),
              value: actionOf,
              render: (item) => <StatusTag tone="warning">{actionOf(item)}</StatusTag>,
            },
            { title: t("since"), value: ({ since }) => (since ? formatTime(since) : "") },
          ]}
        />
      )}
    </Loaded>
  );
}

function RefusedTable(): ReactNode {
  const [t, common, catalogue] = [useMessages(OUTBOX_MESSAGES), useMessages(COMMON), useCatalogue()];
  const query = useQuery({ queryKey: ["outbox-refusals"], queryFn: loadRefusals, refetchInterval: REFRESH_MS });
  const reasonOf = ({ code }: Schema<"Alert">): string =>
    catalogue?.[code] ? sentence(catalogue, code).title : t("refused");
  return (
    <Loaded query={query}>
      {(alerts) => (
        <DataTable
          rows={alerts}
          rowKey={({ id }) => id}
          empty={t("noneRefused")}
          hasFilter={false}
          hasCard={false}
          columns={[
            {
              title: common("reason"),
              value: reasonOf,
              render: (alert) => <Link to={paths.alert(alert.id)}>{reasonOf(alert)}</Link>,
            },
            { title: common("time"), value: ({ time_ms: time }) => formatTime(time) },
          ]}
        />
      )}
    </Loaded>
  );
}

/** Loads the open alerts about queued events that the ledger refused. */
async function loadRefusals(): Promise<Schema<"Alert">[]> {
  const alerts: Schema<"Alert">[] = [];
  let before: string | null = null;
  do {
    const page: Schema<"Alerts"> = await body(
      api.GET("/v1/alerts", { params: { query: { cause: "outbox", open: "true", ...(before && { before }) } } }),
    );
    alerts.push(...page.alerts);
    before = page.next;
  } while (before);
  return alerts;
}

const REFRESH_MS = 5_000;
