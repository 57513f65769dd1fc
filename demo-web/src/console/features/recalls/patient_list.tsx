import { useMutation, useQuery } from "@tanstack/react-query";
import { Alert, Button, Flex } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { phoneOf } from "../../../shared/hospital/fhir.js";
import { queryClient } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { PrintButton, Sheet } from "../../components/printout.js";
import { formatRecorded } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { patientName, patientNumber, patientPlace } from "../patients/api.js";
import { type Recall, type Scope, useProgress } from "./api.js";
import { sum } from "./counts.js";
import { recallName } from "./labels.js";
import { MESSAGES } from "./messages.js";
import { loadRecipients, type Recipient, recordCall } from "./recipients.js";

const RECIPIENTS = "recall-recipients";

/** The patients to contact. `dispensed` is the number of packs with serials that the stock records as dispensed. */
export function PatientList({ recall, dispensed }: { recall: Recall; dispensed: number }): ReactNode {
  const query = useQuery({ queryKey: [RECIPIENTS, recall.scope], queryFn: () => loadRecipients(recall), gcTime: 0 });
  return (
    <Loaded query={query}>{(rows) => <RecipientTable recall={recall} rows={rows} dispensed={dispensed} />}</Loaded>
  );
}

function RecipientTable({
  recall,
  rows,
  dispensed,
}: {
  recall: Recall;
  rows: Recipient[];
  dispensed: number;
}): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const language = useLanguage();
  const hasLost = useProgress(recall.scope).data?.holders.some((holder) => holder.lost_dispensings?.length) ?? false;
  const unrecorded =
    dispensed - sum(rows.map(({ dispensings }) => dispensings.filter(({ codes }) => codes.length > 0).length));
  const status = ({ call }: Recipient): string =>
    call ? t(call.isReached ? "reachedOn" : "triedOn", { date: call.sent && formatDate(call.sent) }) : t("notCalled");
  const sheet = (
    <Sheet
      title={t("patientSheet")}
      isLandscape
      facts={[[common("medicine"), recallName(recall, language)]]}
      rows={rows}
      columns={[
        { title: common("patient"), text: ({ patient }) => patientName(patient) },
        { title: t("patientNumber"), kind: "whole", text: ({ patient }) => patientNumber(patient) },
        { title: t("place"), text: ({ patient }) => patientPlace(patient, language) },
        { title: t("phone"), kind: "whole", text: ({ patient }) => phoneOf(patient) },
        { title: t("lastDispensed"), kind: "whole", text: lastDispensed },
        { title: common("quantity"), kind: "number", text: (row) => totalQuantity(row, language) },
        { title: common("status"), text: status },
        { title: t("callNotes") },
      ]}
      notes={[
        unrecorded > 0 && t("withoutRecord", { count: unrecorded }),
        hasLost && t("sheetIncomplete"),
        t("confidential"),
      ]}
      signatures={[t("signCalled"), t("signChecked")]}
    />
  );
  return (
    <Flex vertical gap="middle">
      {unrecorded > 0 && <Alert type="warning" showIcon title={t("withoutRecord", { count: unrecorded })} />}
      <DataTable
        rows={rows}
        rowKey={({ patient }) => patient.id}
        empty={t("noPatients")}
        toolbar={
          rows.length > 0 && (
            <>
              <strong role="status">
                {t("stillToReach", { count: rows.filter(({ call }) => !call?.isReached).length })}
              </strong>
              <PrintButton>{sheet}</PrintButton>
            </>
          )
        }
        columns={[
          {
            title: common("patient"),
            value: ({ patient }) => patientName(patient),
            render: ({ patient }) => <Link to={paths.patient(patient.id)}>{patientName(patient)}</Link>,
          },
          { title: t("patientNumber"), value: ({ patient }) => patientNumber(patient) },
          { title: t("phone"), value: ({ patient }) => phoneOf(patient) || t("noPhone") },
          { title: t("lastDispensed"), value: lastDispensed },
          {
            title: common("quantity"),
            align: "right",
            value: (row) => totalQuantity(row, language),
          },
          {
            title: common("status"),
            value: status,
            render: (row) => (
              <StatusTag tone={row.call?.isReached ? "success" : row.call ? "warning" : "neutral"}>
                {status(row)}
              </StatusTag>
            ),
          },
          user.may("post /fhir/{kind}") && {
            title: common("actions"),
            render: ({ patient }) => <CallButtons scope={recall.scope} patientId={patient.id} />,
          },
        ]}
      />
    </Flex>
  );
}

/** Adds up a patient's quantities, each unit by itself. */
function totalQuantity({ dispensings }: Recipient, language: Language): string {
  const totals = new Map<string | undefined, number>();
  for (const { quantity: { value, unit } = {} } of dispensings) {
    if (value !== undefined) totals.set(unit, (totals.get(unit) ?? 0) + value);
  }
  return [...totals].map(([unit, value]) => formatRecorded(value, unit, language)).join(" + ");
}

function lastDispensed({ dispensings }: Recipient): string | undefined {
  return dispensings
    .flatMap(({ time }) => (time ? formatDate(time) : []))
    .toSorted()
    .at(-1);
}

function CallButtons({ scope, patientId }: { scope: Scope; patientId: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const record = useMutation({
    mutationFn: (isReached: boolean) => recordCall(patientId, scope, isReached),
    // Reloading the list would add an entry to the access log of every patient in it.
    meta: { skipReload: true },
    onSuccess: (call) => {
      queryClient.setQueryData<Recipient[]>([RECIPIENTS, scope], (rows) =>
        rows?.map((row) => (row.patient.id === patientId ? { ...row, call } : row)),
      );
      void queryClient.invalidateQueries({ predicate: ({ queryKey }) => queryKey[0] !== RECIPIENTS });
    },
  });
  return (
    <Flex gap="small" wrap>
      <Button size="small" disabled={record.isPending} onClick={() => record.mutate(true)}>
        {t("reached")}
      </Button>
      <Button size="small" disabled={record.isPending} onClick={() => record.mutate(false)}>
        {t("noAnswer")}
      </Button>
      <ErrorAlert error={record.error} />
    </Flex>
  );
}
