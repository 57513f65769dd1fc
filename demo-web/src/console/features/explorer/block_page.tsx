import { useQuery } from "@tanstack/react-query";
import { Card, Descriptions, Flex } from "antd";
import type { ReactNode } from "react";
import { useParams } from "react-router";
import { Refusal } from "../../api/client.js";
import { CursorPager } from "../../components/cursor_pages.js";
import { Code, LinkButton } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { MESSAGES } from "./messages.js";
import { type Block, loadBlock, loadBlocks, REFRESH_MS, useEvents, useLedgerKey } from "./queries.js";
import { EventTable, formatSeconds, ValidatorTable } from "./tables.js";
import { useVerification } from "./verification.js";

/** One block with its events and signers. */
export function BlockPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const { height = "" } = useParams();
  const block = useQuery({ queryKey: [...useLedgerKey(), "block", height], queryFn: () => loadBlock(height) });
  const parent = { path: "/ledger", label: t("ledger") };
  if (block.isSuccess) return <BlockDetails block={block.data} parent={parent} />;
  if (block.error instanceof Refusal && block.error.status === 404)
    return <Page title={t("notFound")} parent={parent} />;
  return (
    <Page title={t("block")} parent={parent}>
      <Loaded query={block}>{() => null}</Loaded>
    </Page>
  );
}

function BlockDetails({ block, parent }: { block: Block; parent: { path: string; label: string } }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const { height } = block;
  const events = useEvents({ height: String(height) });
  const isLatest = (page?: { rows: Block[] }): boolean => (page?.rows[0]?.height ?? 0) <= height;
  const newest = useQuery({
    queryKey: [...useLedgerKey(), "recent", "1"],
    queryFn: () => loadBlocks({ most: "1" }),
    refetchInterval: ({ state }) => isLatest(state.data) && REFRESH_MS,
  });
  const verification = useVerification(events.isSuccess ? [block] : [], events.data?.rows);
  const actions = (
    <>
      {height > 0 && <LinkButton to={paths.block(height - 1)}>{t("previous")}</LinkButton>}
      {!isLatest(newest.data) && <LinkButton to={paths.block(height + 1)}>{t("next")}</LinkButton>}
      {verification.button}
    </>
  );
  return (
    <Page title={t("blockTitle", { height: formatNumber(height) })} parent={parent} actions={actions}>
      {verification.result}
      <Card size="small">
        <Descriptions
          size="small"
          column={1}
          colon={false}
          classNames={{ label: "ledger-label" }}
          items={[
            { label: common("time"), children: formatSeconds(block.time_ms) },
            { label: t("hash"), children: <Code>{block.hash}</Code> },
            { label: t("previous"), children: height > 0 ? <Code>{block.parent_hash}</Code> : "—" },
            { label: t("stateRoot"), children: <Code>{block.state_root}</Code> },
            { label: t("logRoot"), children: <Code>{block.log_root}</Code> },
            { label: t("rules"), children: String(block.rules_version) },
          ]}
        />
      </Card>
      <Card
        size="small"
        title={
          <h2>
            {t("events")} ({formatNumber(block.event_count)})
          </h2>
        }
      >
        <Loaded query={events}>
          {({ rows, next }) => (
            <Flex vertical gap="small">
              <EventTable events={rows} column={verification.column} isInBlock />
              <CursorPager next={next} />
            </Flex>
          )}
        </Loaded>
      </Card>
      <Card size="small" title={<h2>{t("validators")}</h2>}>
        <ValidatorTable block={block} />
      </Card>
    </Page>
  );
}
