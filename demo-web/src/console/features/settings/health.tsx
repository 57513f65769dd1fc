import { useQuery } from "@tanstack/react-query";
import { Alert, Card, Col, Descriptions, Flex, Row } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag, type Tone } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber, formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { MESSAGES } from "./messages.js";
import { findProblems, formatBytes } from "./problems.js";
import { HEALTH } from "./queries.js";

/** The state of the ledger, the disk, the backups and the network. */
export function Health(): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useQuery(HEALTH);
  return (
    <Loaded query={query}>
      {(health) => (
        <Flex vertical gap="middle">
          <Problems health={health} />
          <Row gutter={[16, 16]}>
            <Facts
              title={t("ledger")}
              facts={[
                [
                  t("newestBlock"),
                  <Link key="block" to={paths.block(health.height)}>
                    {formatNumber(health.height)}
                  </Link>,
                ],
                [t("blockTime"), formatTime(health.time_ms)],
                [t("waiting"), formatNumber(health.waiting)],
                [t("version"), health.version],
              ]}
            />
            <Facts
              title={t("disk")}
              facts={[
                [t("ledgerSize"), formatBytes(health.ledger_bytes)],
                [t("freeSpace"), formatBytes(health.free_bytes)],
              ]}
            />
            <Facts
              title={t("backup")}
              facts={[[t("lastBackup"), health.backup_ms === null ? t("noBackup") : formatTime(health.backup_ms)]]}
            >
              <p className="secondary">{t("backupHint")}</p>
              <Code>medproof backup FOLDER</Code>
            </Facts>
          </Row>
          <Card size="small" title={<h2>{t("network")}</h2>}>
            <Peers peers={health.network.nodes} />
          </Card>
        </Flex>
      )}
    </Loaded>
  );
}

function Problems({ health }: { health: Schema<"NodeHealth"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const problems = findProblems(health, t);
  if (problems.length === 0) return <Alert type="success" showIcon title={t("healthy")} />;
  return problems.map(({ severity, title, advice }) => (
    <Alert key={title} type={severity} showIcon title={title} description={advice} />
  ));
}

function Facts({
  title,
  facts,
  children,
}: {
  title: string;
  facts: [string, ReactNode][];
  children?: ReactNode;
}): ReactNode {
  return (
    <Col xs={24} lg={8}>
      <Card size="small" title={<h2>{title}</h2>} style={{ height: "100%" }}>
        <Descriptions
          size="small"
          column={1}
          items={facts.map(([label, value]) => ({ key: label, label, children: value }))}
        />
        {children}
      </Card>
    </Col>
  );
}

function Peers({ peers }: { peers: Schema<"PeerHealth">[] }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  return (
    <DataTable
      rows={peers}
      rowKey={({ id }) => id}
      empty=""
      hasFilter={false}
      hasCard={false}
      columns={[
        { title: t("member"), value: ({ name, own }) => (own ? t("ownNode", { name }) : name) },
        {
          title: common("status"),
          value: (peer) => peer.condition_text,
          render: (peer) => <StatusTag tone={toneOf(peer.condition)}>{printable(peer.condition_text)}</StatusTag>,
        },
        { title: t("block"), align: "right", value: ({ height }) => height },
        { title: t("lag"), align: "right", value: ({ lag }) => lag },
        {
          title: t("clock"),
          align: "right",
          value: ({ clock_ms: clockMs }) => (clockMs === null ? null : Math.round(clockMs / 1000) || 0),
        },
        { title: t("version"), value: ({ version }) => version },
      ]}
    />
  );
}

function toneOf(condition: Schema<"Condition">): Tone {
  if (condition === "votes" || condition === "follows") return "success";
  return condition === "unreachable" || condition === "silent" ? "error" : "warning";
}
