// The packs and cases that an alert is about.

import { useMutation, useQueries } from "@tanstack/react-query";
import { Alert as Notice, Button, Card } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import type { Item } from "../items/lookup.js";
import { READ_PATIENTS } from "../patients/api.js";
import { findPackRecipients } from "../recalls/recipients.js";
import type { Alert, Subject } from "./api.js";
import { MESSAGES } from "./messages.js";

/** Lists each item, and whether it is reported and quarantined. */
export function SubjectTable({
  alert: { cause, subjects, packs, details },
}: {
  alert: Alert<Schema<"AlertDetails">>;
}): ReactNode {
  const [t, common, user] = [useMessages(MESSAGES), useMessages(COMMON), useUser()];
  const nameOf = useMedicineNames(subjects.flatMap(({ product }) => product ?? []));
  const statusOf = ({ product, serial }: Subject): Schema<"SuspectStatus"> | undefined => {
    const candidates = packs.filter((pack) => pack.serial === serial);
    // The subject may name its product by an alias.
    return candidates.find((pack) => pack.product === product) ?? candidates[0];
  };
  const serial = ({ serial, sscc, code }: Subject): ReactNode => {
    const text = serial ?? sscc;
    return (
      text &&
      (code ? (
        <Link to={paths.item(code)}>
          <Code>{text}</Code>
        </Link>
      ) : (
        <Code>{text}</Code>
      ))
    );
  };
  const { count = 0 } = details;
  const codes = subjects.flatMap(({ serial, code }) => (serial && code ? [code] : []));
  const items = useQueries({
    queries: codes.map((code) => ({
      queryKey: ["alert-item", code],
      queryFn: () => body(api.GET("/v1/items", { params: { query: { code } } })),
    })),
  });
  const itemOf = ({ code = "" }: Subject): Item | undefined => items[codes.indexOf(code)]?.data;
  const isDispensedHere = (subject: Subject): boolean => wasDispensedBy(itemOf(subject), user.member);
  const hasDispensed = subjects.some(isDispensedHere);
  return (
    <Card size="small" title={<h2>{t("packs")}</h2>} aria-busy={items.some(({ isPending }) => isPending)}>
      {hasDispensed && <Notice className="spaced" type="error" showIcon title={t("dispensedHere")} />}
      {count > subjects.length && (
        <Notice className="spaced" type="warning" showIcon title={t("somePacks", { count, shown: subjects.length })} />
      )}
      <DataTable
        rows={subjects.map((subject, key) => ({ ...subject, key }))}
        rowKey={({ key }) => key}
        empty=""
        hasCard={false}
        hasFilter={false}
        pageSize={10}
        columns={[
          { title: common("medicine"), render: ({ product, sscc }) => (product ? nameOf(product) : sscc && t("case")) },
          {
            title: common("batch"),
            render: (subject) => <Code>{subject.lot ?? itemOf(subject)?.batch?.lot ?? ""}</Code>,
          },
          { title: common("serial"), render: serial },
          packs.length > 0 && {
            title: t("report"),
            render: (subject) => <FollowUp state={statusOf(subject)?.report} labels={["notReported", "reported"]} />,
          },
          packs.length > 0 && {
            title: t("quarantine"),
            render: (subject) => (
              <FollowUp state={statusOf(subject)?.quarantine} labels={["notQuarantined", "quarantined"]} />
            ),
          },
          (cause === "outbox" || hasDispensed) &&
            user.may(READ_PATIENTS) && {
              title: common("patient"),
              render: (subject) =>
                subject.serial &&
                (cause === "outbox" || isDispensedHere(subject)) && (
                  <Recipients subject={subject} batch={itemOf(subject)?.batch} />
                ),
            },
        ]}
      />
    </Card>
  );
}

function FollowUp({
  state,
  labels: [notStarted, recorded],
}: {
  state: Schema<"FollowUpState"> | null | undefined;
  labels: [keyof typeof MESSAGES, keyof typeof MESSAGES];
}): ReactNode {
  const t = useMessages(MESSAGES);
  if (state === undefined) return null;
  if (state === null) return <span className="secondary">{t("notHeld")}</span>;
  if (state === "pending") return <StatusTag tone="warning">{t("pending")}</StatusTag>;
  return state === "recorded" ? (
    <StatusTag tone="success">{t(recorded)}</StatusTag>
  ) : (
    <StatusTag tone="neutral">{t(notStarted)}</StatusTag>
  );
}

/** Returns true if `member` dispensed all or part of the pack. */
function wasDispensedBy(item: Item | undefined, member: number): boolean {
  return (
    item?.history.some(
      (event) => (event.kind === "dispense" || event.kind === "dispense-partly") && event.member?.member === member,
    ) ?? false
  );
}

function Recipients({ subject: { serial }, batch }: { subject: Subject; batch: Item["batch"] | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  const find = useMutation({
    mutationFn: async () => (batch && serial ? findPackRecipients(batch.product, batch.lot, serial) : []),
    meta: { skipReload: true },
  });
  if (!find.data)
    return (
      <>
        <Button size="small" disabled={!batch} loading={find.isPending} onClick={() => find.mutate()}>
          {t("findRecipient")}
        </Button>
        <ErrorAlert error={find.error} />
      </>
    );
  return find.data.length === 0
    ? t("noRecipient")
    : find.data.map((id) => (
        <div key={id}>
          <Link to={paths.patient(id)}>{t("showPatient")}</Link>
        </div>
      ));
}
