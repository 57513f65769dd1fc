import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { Alert, Card, Descriptions } from "antd";
import { type ReactNode, useState } from "react";
import { useParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Loaded } from "../../components/error_alert.js";
import { LeaveGuard } from "../../components/leave_guard.js";
import { Page } from "../../components/page.js";
import { PrintButton } from "../../components/printout.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useScanner } from "../../scanner/scanner.js";
import { BatchCounts, draftKey, type Drafts, isTyped } from "./batch_counts.js";
import { Decisions, hasMissingPacks } from "./decisions.js";
import { BLOCK_SIZE, Differences, signOffText } from "./differences.js";
import { MESSAGES } from "./messages.js";
import { OpenedCounts } from "./opened_counts.js";
import { ScanCard, useScans } from "./scans.js";
import { StocktakeSheet } from "./sheet.js";
import { locationOf, StocktakeStatus } from "./stocktake_list.js";

type Report = Schema<"StocktakeReport">;

const BOOKING_REFRESH_MS = 2_000;

/** One stocktake: counting while it is open, and its record afterwards. */
export function StocktakePage(): ReactNode {
  const { number = "" } = useParams();
  return <Stocktake key={number} number={number} />;
}

function Stocktake({ number }: { number: string }): ReactNode {
  const [t, language, user] = [useMessages(MESSAGES), useLanguage(), useUser()];
  const [offset, setOffset] = useState(0);
  const query = useQuery({
    queryKey: ["stocktakes", number, offset, language],
    queryFn: () =>
      body(
        api.GET("/v1/stocktakes/{number}", {
          params: { path: { number }, query: { offset: String(offset), most: String(BLOCK_SIZE) } },
        }),
      ),
    placeholderData: keepPreviousData,
    refetchInterval: ({ state }) => state.data?.status === "booking" && BOOKING_REFRESH_MS,
  });
  const report = query.data;
  const scans = useScans(number);
  const [drafts, setDrafts] = useState<Drafts>({});
  // Scans go to the stocktake until it is known to be closed, also while its report fails to load.
  const takesScans = user.may("post /v1/stocktakes/{number}/count") && (report?.status ?? "open") === "open";
  useScanner(takesScans ? scans.add : undefined);
  const hasDrafts =
    report !== undefined && [...report.differences, ...report.opened].some((row) => isTyped(drafts[draftKey(row)]));
  const hasUnsaved = takesScans && (scans.hasUnsaved || hasDrafts);
  const title = [t("name", { number: printable(number) }), report && locationOf(report, language)]
    .filter(Boolean)
    .join(" · ");
  return (
    <Page
      title={title}
      parent={{ path: "/stocktakes", label: t("stocktakes") }}
      actions={
        report && (
          <>
            {report.status !== "cancelled" && (
              <PrintButton>
                <StocktakeSheet report={report} />
              </PrintButton>
            )}
            <Decisions report={report} isReady={!hasUnsaved && query.isSuccess} />
          </>
        )
      }
    >
      {report && <Summary report={report} />}
      {((takesScans && report) || scans.scans.length > 0) && <ScanCard isOpen={takesScans} scans={scans} />}
      <Loaded query={query}>
        {(loaded) => (
          <>
            {takesScans && (
              <>
                <OpenedCounts report={loaded} drafts={drafts} setDrafts={setDrafts} />
                <BatchCounts report={loaded} drafts={drafts} setDrafts={setDrafts} />
              </>
            )}
            {hasUnsaved && <span className="secondary">{t("unsavedWork")}</span>}
            {loaded.status !== "cancelled" && <Differences report={loaded} offset={offset} onOffset={setOffset} />}
          </>
        )}
      </Loaded>
      {hasUnsaved && <LeaveGuard />}
    </Page>
  );
}

function Summary({ report }: { report: Report }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const mayApprove = useUser().may("post /v1/stocktakes/{number}/approve");
  const { products = [] } = report;
  const nameOf = useMedicineNames(products);
  const items = [
    { label: common("status"), children: <StocktakeStatus status={report.status} /> },
    { label: t("scope"), children: [...new Set(products.map(nameOf))].join(" · ") || t("everything") },
    { label: t("packsScanned"), children: formatNumber(report.packs_scanned) },
    { label: t("batchesCounted"), children: formatNumber(report.batches_counted) },
    { label: t("started"), children: signOffText(report.started) },
    { label: t("countedBy"), children: printable(report.counted_by.join(", ")) },
    { label: t("approval"), children: signOffText(report.approved) },
    { label: t("cancellation"), children: signOffText(report.cancelled) },
    { label: t("writtenOff"), children: signOffText(report.written_off) },
  ];
  return (
    <>
      <Card size="small">
        <Descriptions
          size="small"
          column={{ xs: 1, sm: 1, md: 2, lg: 2, xl: 3, xxl: 3 }}
          items={items.filter(({ children }) => children !== "")}
        />
      </Card>
      {report.status === "open" && !mayApprove && <Alert type="info" showIcon title={t("awaitsApproval")} />}
      {report.status === "booking" && <Alert type="warning" showIcon title={t("stillBooking")} />}
      {report.refused > 0 && <Alert type="error" showIcon title={t("someRefused", { count: report.refused })} />}
      {hasMissingPacks(report) && <Alert type="warning" showIcon title={t("missingNext")} />}
    </>
  );
}
