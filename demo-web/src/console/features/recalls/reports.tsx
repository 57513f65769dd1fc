// The recalls that hospitals have reported, which a regulator confirms or dismisses.

import { useQuery } from "@tanstack/react-query";
import { Button, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { localName, useMedicineNames, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { LinkButton } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import type { Todo } from "../../feature.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import type { Language } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useBatchColumns } from "../stock/columns.js";
import { DECIDE_REPORTS } from "./api.js";
import { className, scopeName, useCauseNames } from "./labels.js";
import { MESSAGES } from "./messages.js";

type Report = Schema<"ReportedRecall">;

const loadReports = async (): Promise<Report[]> => (await body(api.GET("/v1/recalls/reports"))).reports;

/** Loads a regulator's task for each open report. */
export async function loadReportTodos(language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  return (await loadReports()).map((report) => ({
    severity: "error",
    kind: t("tabReports"),
    task: t("todoReport", { name: scopeName(t, localName(report.names ?? {}, language), report) }),
    path: "/recalls?tab=reports",
    sinceMs: report.time_ms,
  }));
}

/** The open reports. A regulator decides on them, and another hospital can enter its own notice. */
export function ReportList(): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const user = useUser();
  const causeOf = useCauseNames();
  const memberName = useMemberNames();
  const query = useQuery({ queryKey: ["recall-reports"], queryFn: loadReports });
  const { medicine, batch } = useBatchColumns(query.data ?? []);
  const [dismissing, setDismissing] = useState<Report>();
  const actions = (report: Report): ReactNode => {
    const { product, lot, severity, cause } = report;
    const reported = `severity=${severity}&cause=${cause}`;
    if (!user.may(DECIDE_REPORTS))
      return (
        !report.is_own &&
        user.may("post /v1/recalls/notices") && (
          <LinkButton size="small" to={`${paths.newLetter(product, lot)}&${reported}`}>
            {t("enterNotice")}
          </LinkButton>
        )
      );
    return (
      <Flex gap="small" wrap>
        <LinkButton size="small" to={`${paths.newRecall(product, lot)}&${reported}&choice=recall`}>
          {t("confirmReport")}
        </LinkButton>
        <Button size="small" onClick={() => setDismissing(report)}>
          {t("dismiss")}
        </Button>
      </Flex>
    );
  };
  return (
    <>
      <Loaded query={query}>
        {(reports) => (
          <DataTable<Report>
            rows={reports}
            rowKey={({ product, lot }) => `${product} ${lot}`}
            empty={t("noReports")}
            columns={[
              medicine,
              batch,
              { title: t("class"), value: ({ severity }) => className(t, severity) },
              { title: t("cause"), value: causeOf },
              {
                title: t("reporter"),
                value: ({ reporters, is_own }) =>
                  reporters.map(memberName).join(" · ") || t(is_own ? "ownReport" : "otherReport"),
              },
              { title: common("time"), value: (report) => formatTime(report.time_ms) },
              { title: common("actions"), render: actions },
            ]}
          />
        )}
      </Loaded>
      {dismissing && <DismissDialog report={dismissing} onClose={() => setDismissing(undefined)} />}
    </>
  );
}

function DismissDialog({ report: { product, lot }, onClose }: { report: Report; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const nameOf = useMedicineNames([product]);
  return (
    <FormDialog
      title={t("dismiss")}
      submitLabel={t("dismiss")}
      isDangerous
      success={t("reportDismissed")}
      onSubmit={() => api.POST("/v1/recalls/reports/dismiss", { body: { product, lot } })}
      onClose={onClose}
    >
      <p>
        <strong>{scopeName(t, nameOf(product), { product, lot })}</strong>
      </p>
      <p>{t("dismissEffect")}</p>
    </FormDialog>
  );
}
