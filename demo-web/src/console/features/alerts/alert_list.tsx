import { useInfiniteQuery } from "@tanstack/react-query";
import { Alert as Notice, Button, Flex, Segmented, Select, Skeleton } from "antd";
import type { ReactNode } from "react";
import { Link, useLocation, useSearchParams } from "react-router";
import { localText, useMedicineNames, useMemberNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { type Alert, loadAlerts } from "./api.js";
import { kindOf } from "./kinds.js";
import { MESSAGES, SOURCES } from "./messages.js";
import { OutcomeTag, statusName } from "./outcomes.js";

const TABS = ["new", "investigating", "all"] as const;

/** The alerts by status and source. */
export function AlertList(): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [params, setParams] = useSearchParams();
  const [tab, cause] = [TABS.find((name) => name === params.get("tab")) ?? "new", params.get("source") ?? ""];
  const filter = { ...(tab === "new" && { open: "true" as const }), ...(cause && { cause }) };
  const query = useInfiniteQuery({
    queryKey: ["alerts", filter],
    queryFn: ({ pageParam: before }) => loadAlerts({ ...filter, ...(before && { before }) }),
    initialPageParam: "",
    getNextPageParam: ({ next }) => next,
  });
  const alerts = query.data?.pages
    .flatMap((page) => page.alerts)
    .filter(({ outcome }) => tab !== "investigating" || outcome?.what === "under-investigation");
  const sources = [
    { value: "", label: t("allSources") },
    ...Object.entries(SOURCES).map(([value, text]) => ({ value, label: translate(text, language) })),
  ];
  return (
    <Page title={t("alerts")}>
      <Flex gap="small" wrap>
        <Segmented
          aria-label={common("status")}
          value={tab}
          options={TABS.map((value) => ({ value, label: t(value) }))}
          onChange={(value) => setParams({ tab: value, source: cause })}
        />
        <Select
          aria-label={t("source")}
          style={{ width: 200 }}
          value={cause}
          options={sources}
          onChange={(source) => setParams({ tab, source })}
        />
      </Flex>
      <ErrorAlert error={query.error} onRetry={() => void query.refetch()} />
      {query.isPending && (
        <div role="status" aria-busy aria-label={common("loading")}>
          <Skeleton title={false} />
        </div>
      )}
      {query.hasNextPage && (
        <Notice
          type="info"
          showIcon
          title={t("hasOlder")}
          action={
            <Button size="small" loading={query.isFetchingNextPage} onClick={() => void query.fetchNextPage()}>
              {t("loadOlder")}
            </Button>
          }
        />
      )}
      {alerts && !query.isError && <AlertTable alerts={alerts} empty={t(query.hasNextPage ? "noneLoaded" : "none")} />}
    </Page>
  );
}

function AlertTable({ alerts, empty }: { alerts: Alert[]; empty: string }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [nameOf, memberOf] = [
    useMedicineNames(alerts.flatMap(({ subjects }) => subjects.flatMap(({ product }) => product ?? []))),
    useMemberNames(),
  ];
  const { search } = useLocation();
  const title = (alert: Alert): string => translate(kindOf(alert).title, language);
  const sentence = ({ details: { activity } }: Alert): string => (activity ? localText(activity.text, language) : "");
  const showTitle = (alert: Alert): ReactNode => (
    <>
      <Link to={paths.alert(alert.id)} state={{ search }}>
        {title(alert)}
      </Link>
      {sentence(alert) && <div className="secondary">{sentence(alert)}</div>}
    </>
  );
  const medicines = ({ subjects }: Alert): string =>
    [...new Set(subjects.map(({ product, sscc }) => (product ? nameOf(product) : sscc ? t("case") : "")))].join(" · ");
  const reporterOf = ({
    details: { activity, reporter = activity?.member, reported_by: user },
  }: Alert): string | undefined => (reporter === undefined ? user : memberOf(reporter));
  const serial = ({ subjects: [first, second] }: Alert): string =>
    `${first?.serial ?? first?.sscc ?? ""}${second ? " …" : ""}`;
  return (
    <DataTable
      rows={alerts}
      rowKey={({ id }) => id}
      empty={empty}
      columns={[
        { title: common("time"), width: 150, value: ({ time_ms: time }) => formatTime(time) },
        { title: t("alert"), value: (alert) => `${title(alert)} ${sentence(alert)}`, render: showTitle },
        { title: common("medicine"), value: medicines },
        { title: common("serial"), value: serial, render: (alert) => <Code>{serial(alert)}</Code> },
        alerts.some(reporterOf) && { title: t("reporter"), value: reporterOf },
        {
          title: common("status"),
          value: (alert) => statusName(alert, alert.outcome?.what, language),
          render: (alert) => <OutcomeTag alert={alert} what={alert.outcome?.what} />,
        },
      ]}
    />
  );
}
