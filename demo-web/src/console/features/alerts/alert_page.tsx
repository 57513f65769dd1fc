import { sentence } from "@medproof/verify/explain";
import { useQuery } from "@tanstack/react-query";
import { Alert as Notice, Button, Card, Descriptions } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useLocation, useParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { useCatalogue } from "../../api/catalogue.js";
import { localName, localText, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Code } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { formatUnits, WHOLE_PACKS } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, type Translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { READ_PATIENTS } from "../patients/api.js";
import { TemperatureDetails } from "../temperature/alert_details.js";
import { type Alert, isOpen, loadAlert } from "./api.js";
import { kindOf } from "./kinds.js";
import { MESSAGES, OTHER_SIGN, SIGNS, SUSPICIONS } from "./messages.js";
import { OutcomeDialog, OutcomeHistory, OutcomeTag } from "./outcomes.js";
import { ReportDetails } from "./report_details.js";
import { SubjectTable } from "./subject_table.js";

/** One alert: the advice, the facts, the packs and the outcomes. */
export function AlertPage(): ReactNode {
  const [t, language, user] = [useMessages(MESSAGES), useLanguage(), useUser()];
  const { id = "" } = useParams();
  const listFilter = (useLocation().state as { search?: string } | null)?.search ?? "";
  const [isRecording, setIsRecording] = useState(false);
  const query = useQuery({
    queryKey: ["alert", id],
    queryFn: () => loadAlert(id),
    refetchInterval: ({ state }) =>
      state.data?.packs.some(({ report, quarantine }) => report === "pending" || quarantine === "pending")
        ? PENDING_REFRESH_MS
        : false,
  });
  const action = query.isSuccess && user.may("post /v1/alerts/{id}") && (
    <Button type="primary" onClick={() => setIsRecording(true)}>
      {t("recordOutcome")}
    </Button>
  );
  return (
    <Page
      title={query.data ? translate(kindOf(query.data).title, language) : t("alert")}
      parent={{ path: `/alerts${listFilter}`, label: t("alerts") }}
      actions={action}
    >
      <Loaded query={query}>
        {(alert) => (
          <>
            {isOpen(alert) && (
              <Notice
                type={alert.cause === "fork" ? "error" : "warning"}
                showIcon
                title={translate(kindOf(alert).advice, language)}
                description={["refusal", "staff"].includes(alert.cause) ? t("keepApart") : undefined}
              />
            )}
            {alert.waiting_reports > 0 && (
              <Notice type="info" showIcon title={t("waiting", { count: alert.waiting_reports })} />
            )}
            <Facts alert={alert} />
            {alert.subjects.length > 0 && <SubjectTable alert={alert} />}
            {alert.cause === "report" && alert.details.has_private_parts && <ReportDetails id={alert.id} />}
            {alert.details.reports?.map((id) => (
              <ReportDetails key={id} id={id} />
            ))}
            {alert.code === "node.stock.temperature" && <TemperatureDetails key={alert.id} alert={alert} />}
            <OutcomeHistory alert={alert} />
          </>
        )}
      </Loaded>
      {isRecording && query.data && <OutcomeDialog alert={query.data} onClose={() => setIsRecording(false)} />}
    </Page>
  );
}

function Facts({ alert }: { alert: Alert }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [user, catalogue, memberOf] = [useUser(), useCatalogue(), useMemberNames()];
  const { cause, details } = alert;
  const { reporter, patient, height, contract, title, activity, signs = [], reasons = [] } = details;
  const disputed = details.disputed_details;
  const isRefusal = ["refusal", "outbox", "epcis"].includes(cause);
  // A reporter can send any text as a code, so only the catalogue's codes are shown.
  const titles = (codes: string[]): string =>
    codes
      .flatMap((code) => (catalogue && Object.hasOwn(catalogue, code) ? sentence(catalogue, code).title : []))
      .join(" · ");
  const suspicion = isRefusal ? undefined : SUSPICIONS[details.suspects?.[0]?.reason ?? ""];
  const contractName = (title && localText(title, language)) || `#${contract ?? ""}`;
  const facts: [string, ReactNode][] = [
    [common("status"), <OutcomeTag key="status" alert={alert} what={alert.outcome?.what} />],
    [common("time"), formatTime(alert.time_ms)],
    [t(cause === "report" ? "reportNumber" : "number"), <Code key="id">{alert.id}</Code>],
    [
      t("reporter"),
      reporter === undefined ? (
        printable(details.reported_by ?? "")
      ) : (
        <Link to={paths.member(reporter)}>{memberOf(reporter)}</Link>
      ),
    ],
    [common("reason"), suspicion && translate(suspicion, language)],
    [
      t("contract"),
      contract !== undefined &&
        (user.may("get /v1/contracts/{contract}") ? (
          <Link to={paths.contract(contract)}>{contractName}</Link>
        ) : (
          contractName
        )),
    ],
    [t("member"), activity && memberOf(activity.member)],
    [t("overrideReason"), printable(activity?.reason ?? "")],
    [
      t("signs"),
      signs.length > 0 &&
        signs.map((sign, index) => <div key={index}>{translate(SIGNS[sign] ?? OTHER_SIGN, language)}</div>),
    ],
    [t("user"), printable(details.subject ?? "")],
    [
      common("patient"),
      patient !== undefined && user.may(READ_PATIENTS) && <Link to={paths.patient(patient)}>{t("showPatient")}</Link>,
    ],
    [t("action"), titles([`event-kind.${details.kind ?? ""}`])],
    [t(isRefusal ? "refusal" : "verdict"), titles(isRefusal ? [alert.code] : reasons)],
    [
      common("reason"),
      titles([
        details.refusal ?? "",
        `recall.reason.${details.cause || ""}`,
        `recall.severity.${details.severity || ""}`,
      ]),
    ],
    [
      t("disputed"),
      printable(
        [disputed && localName(disputed, language), disputed?.strength, disputed?.pack_size, details.disputed_expiry]
          .filter(Boolean)
          .join(" · "),
      ),
    ],
    [t("dispensedAt"), details.dispensed_ms !== undefined && formatTime(details.dispensed_ms)],
    [t("sender"), details.sender !== undefined && memberOf(details.sender)],
    [t("consignee"), details.consignee !== undefined && memberOf(details.consignee)],
    [t("nextStep"), nextStep(alert, t)],
    [t("emvs"), details.emvs_alert],
    [t("eventId"), details.event_id !== undefined && <Code key="event">{details.event_id}</Code>],
    [
      t("shortfall"),
      details.shortfall &&
        formatUnits(details.quantity?.value ?? details.shortfall, details.quantity ?? WHOLE_PACKS, language),
    ],
    [t("block"), height !== undefined && <Link to={paths.block(height)}>{height}</Link>],
  ];
  return (
    <Card size="small">
      {activity && (
        <p>
          <strong>{localText(activity.text, language)}</strong>
        </p>
      )}
      <Descriptions
        size="small"
        layout="vertical"
        colon={false}
        column={{ xs: 1, sm: 2, md: 3, lg: 3, xl: 3, xxl: 3 }}
        items={facts
          .filter(([, value]) => Boolean(value))
          .map(([label, value]) => ({ label, children: <div>{value}</div> }))}
      />
    </Card>
  );
}

/** Links to the page on which an alert about a batch is followed up. */
function nextStep({ cause, code, details: { item } }: Alert, t: Translate<keyof typeof MESSAGES>): ReactNode {
  if (code === "node.recall-reported")
    return <Link to={`/recalls?tab=${item?.lot ? "reports" : "listed"}`}>{t("showReports")}</Link>;
  if (cause !== "stock" || !item?.product || !item.lot) return null;
  if (["node.stock.unusable-given", "node.stock.serial-refused", "node.stock.late-entry"].includes(code))
    return <Link to={`${paths.recall(item.product, item.lot)}?tab=patients`}>{t("showPatients")}</Link>;
  return <Link to={paths.batch(item.product, item.lot)}>{t("showBatch")}</Link>;
}

const PENDING_REFRESH_MS = 3_000;
