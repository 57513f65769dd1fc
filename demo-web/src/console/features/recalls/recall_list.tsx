import { useQuery } from "@tanstack/react-query";
import { Alert, Flex, Tabs } from "antd";
import type { ReactNode } from "react";
import { Link, useSearchParams } from "react-router";
import { localName } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { loadRecallRows, READ_PROGRESS, type RecallRow } from "./api.js";
import { hasUnlisted, isAffected, summarise, summariseOwn, type Summary } from "./counts.js";
import { kindName, KindTag, rowMedicine, useCauseNames } from "./labels.js";
import { allowedKinds } from "./letters/api.js";
import { LetterList, OpenLetters } from "./letters/letter_list.js";
import { MESSAGES as LETTERS } from "./letters/messages.js";
import { NewLetterButton } from "./letters/new_letter.js";
import { ListedNotices } from "./listed.js";
import { MESSAGES } from "./messages.js";
import { Share } from "./progress.js";
import { ReportList } from "./reports.js";

/** The restrictions in force, and the member's own letters. */
export function RecallList(): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [params, setParams] = useSearchParams();
  const tabs = [
    { key: "all", label: t("tabAll") },
    ...(user.may(READ_PROGRESS) && user.member_roles.some((role) => role !== "regulator")
      ? [{ key: "own", label: t("tabOwn") }]
      : []),
    { key: "letters", label: t("tabLetters") },
    { key: "reports", label: t("tabReports") },
    { key: "listed", label: t("tabListed") },
  ];
  const tab = tabs.find(({ key }) => key === params.get("tab"))?.key ?? "all";
  const inForce = (
    <Flex vertical gap="middle">
      <OpenLetters />
      <InForce isOwn={tab === "own"} />
    </Flex>
  );
  const content = { letters: <LetterList />, reports: <ReportList />, listed: <ListedNotices /> }[tab] ?? inForce;
  return (
    <Page
      title={t("recalls")}
      actions={
        <>
          {user.may("post /v1/recalls") && <LinkButton to="/recalls/new">{t("newRecall")}</LinkButton>}
          {allowedKinds(user).length > 0 && <NewLetterButton />}
        </>
      }
    >
      <Tabs
        activeKey={tab}
        onChange={(key) => setParams({ tab: key })}
        items={tabs.map((item) => ({ ...item, children: item.key === tab && content }))}
      />
    </Page>
  );
}

function InForce({ isOwn }: { isOwn: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const query = useQuery({ queryKey: ["recall-rows"], queryFn: () => loadRecallRows(user) });
  const isShown = ({ progress }: RecallRow): boolean =>
    !isOwn || !progress || isAffected(summariseOwn(progress, user.member));
  return (
    <Loaded query={query}>
      {(rows) => (
        <>
          {rows.some(({ isIncomplete }) => isIncomplete) && (
            <Alert className="spaced" type="warning" showIcon title={t("incomplete")} />
          )}
          <RecallTable rows={rows.filter(isShown)} isOwn={isOwn} />
        </>
      )}
    </Loaded>
  );
}

function RecallTable({ rows, isOwn }: { rows: RecallRow[]; isOwn: boolean }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const letters = useMessages(LETTERS);
  const [user, language, causeOf] = [useUser(), useLanguage(), useCauseNames()];
  const summaryOf = ({ progress }: RecallRow): Summary | undefined =>
    progress && (isOwn ? summariseOwn(progress, user.member) : summarise(progress.holders));
  const share = (row: RecallRow): ReactNode => {
    const summary = summaryOf(row);
    if (!summary) return null;
    const { collected, open, missing, total, unreached, awaited, disputed } = summary;
    const hasWorkLeft = unreached + awaited + disputed > 0 || hasUnlisted(summary);
    return (
      <>
        {total > 0 && !(collected === total && hasWorkLeft) && (
          <Share label={t("progress")} done={collected} total={total} />
        )}
        {total > 0 && <div className="secondary">{t("toSecure", { count: open })}</div>}
        {missing > 0 && <StatusTag tone="warning">{t("missingPacks", { count: missing })}</StatusTag>}
        {unreached > 0 && <div className="secondary">{t("stillToReach", { count: unreached })}</div>}
        {awaited > 0 && <StatusTag tone="warning">{t("returnsUnknown")}</StatusTag>}
        {disputed > 0 && <StatusTag tone="warning">{t("otherBatch")}</StatusTag>}
        {hasUnlisted(summary) && <StatusTag tone="warning">{t("listIncomplete")}</StatusTag>}
      </>
    );
  };
  const issuer = ({ recall }: RecallRow): string | undefined =>
    recall?.order?.issuer && localName(recall.order.issuer, language);
  const date = ({ recall }: RecallRow): string | undefined => recall?.order && formatDate(recall.order.timeMs);
  return (
    <DataTable
      rows={rows}
      rowKey={({ scope }) => paths.recall(scope.product, scope.lot)}
      empty={t(isOwn ? "noOwnRecalls" : "noRecalls")}
      columns={[
        {
          title: common("medicine"),
          value: (row) => rowMedicine(row, language),
          render: (row) => (
            <Link to={paths.recall(row.scope.product, row.scope.lot)}>{rowMedicine(row, language)}</Link>
          ),
        },
        {
          title: common("batch"),
          value: ({ scope }) => scope.lot,
          render: ({ scope: { product, lot }, recall }) =>
            lot === undefined ? (
              t("allBatches")
            ) : (
              <BatchLink product={product} lot={lot} printed={recall?.batch?.printed_lot} />
            ),
        },
        {
          title: t("kind"),
          value: ({ state, recall }) => kindName(t, state, recall?.order?.severity),
          render: ({ state, recall, progress, isIncomplete }) => (
            <>
              <KindTag state={state} severity={recall?.order?.severity} />{" "}
              {progress?.closed_ms && <span className="secondary">{letters("status.closed")}</span>}
              {isIncomplete && <StatusTag tone="warning">{t("notLoaded")}</StatusTag>}
            </>
          ),
        },
        { title: t("cause"), value: ({ recall }) => causeOf(recall?.order) },
        {
          title: t("issuedColumn"),
          value: (row) => [date(row), issuer(row)].join(" "),
          render: (row) => (
            <>
              {date(row)}
              <div className="secondary">{issuer(row)}</div>
            </>
          ),
        },
        user.may(READ_PROGRESS) && {
          title: t("progressColumn"),
          width: 180,
          value: (row) => summaryOf(row)?.open,
          render: share,
        },
      ]}
    />
  );
}
