import { type QueryFilters, useMutation, useQuery } from "@tanstack/react-query";
import { Alert, Button, Flex } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { phoneOf } from "../../../shared/hospital/fhir.js";
import { queryClient } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { PrintButton } from "../../components/printout.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { patientName, patientNumber } from "../patients/api.js";
import { sum } from "./counts.js";
import { MESSAGES } from "./messages.js";
import { callStatus, givenGoods, lastDispensed } from "./recipient_labels.js";
import { RecipientSheet, type SheetHead } from "./recipient_sheet.js";
import { loadRecipients, type Recipient, type Recipients, type RecipientSubject, recordCall } from "./recipients.js";
import { Synonyms, UnidentifiedNames } from "./synonyms.js";

interface RecipientListProps {
  subject: RecipientSubject;
  sheet: SheetHead;
  /** True if a recovery lost the patients of some dispensings. */
  hasLost?: boolean;
  /** True if the recall has been lifted, so that nobody needs a call. */
  isLifted?: boolean;
}

/** The patients to contact about a letter, a batch or a temperature alert, with the calls and the printout. */
export function RecipientList({ subject, sheet, hasLost = false, isLifted = false }: RecipientListProps): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const query = useQuery({ queryKey: [RECIPIENTS, subject], queryFn: () => loadRecipients(subject), gcTime: 0 });
  const content = ({ rows, withoutPatient, unidentified }: Recipients): ReactNode => {
    const names = isLifted ? [] : unidentified;
    const gaps = [
      !isLifted && withoutPatient > 0 && t("withoutPatient", { count: withoutPatient }),
      hasLost && t("sheetIncomplete"),
      names.length > 0 && t("unidentified", { count: sum(names.map(({ records }) => records)) }),
    ].filter((text) => text !== false);
    const count = rows.filter(({ call }) => !call?.is_reached).length;
    const status = gaps.length === 0 ? "stillToReach" : count > 0 ? "atLeastToReach" : "othersToFind";
    // During a reload, the list may lack the patients of a line that was just added.
    const toolbar = rows.length > 0 && !isLifted && (
      <>
        <strong role="status">{query.isFetching ? common("loading") : t(status, { count })}</strong>
        <PrintButton disabled={query.isFetching}>
          <RecipientSheet head={sheet} rows={rows} gaps={gaps} />
        </PrintButton>
      </>
    );
    return (
      <Flex vertical gap="small" aria-busy={query.isFetching}>
        {gaps.map((gap) => (
          <Alert key={gap} type="warning" showIcon title={gap} />
        ))}
        <UnidentifiedNames names={names} />
        <RecipientTable
          subject={subject}
          rows={rows}
          empty={t(names.length > 0 ? "noPatientsYet" : "noPatients")}
          toolbar={toolbar}
          hasCalls={!isLifted}
        />
        <Synonyms />
      </Flex>
    );
  };
  return <Loaded query={query}>{content}</Loaded>;
}

function RecipientTable({
  subject,
  rows,
  empty,
  toolbar,
  hasCalls,
}: {
  subject: RecipientSubject;
  rows: Recipient[];
  empty: string;
  toolbar: ReactNode;
  hasCalls: boolean;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const calls = {
    title: common("actions"),
    render: (row: Recipient) => <CallButtons subject={subject} recipient={row} />,
  };
  return (
    <DataTable
      rows={rows}
      rowKey={({ patient }) => patient.id}
      empty={empty}
      hasCard={false}
      toolbar={toolbar}
      columns={[
        {
          title: common("patient"),
          value: ({ patient }) => patientName(patient),
          render: ({ patient }) => <Link to={paths.patient(patient.id)}>{patientName(patient)}</Link>,
        },
        { title: t("patientNumber"), value: ({ patient }) => patientNumber(patient) },
        { title: t("phone"), value: ({ patient }) => phoneOf(patient) || t("noPhone") },
        {
          title: t("givenGoods"),
          value: (row) =>
            givenGoods(row, language)
              .map(({ name, doubt }) => `${name} ${doubt}`)
              .join(" "),
          render: (row) =>
            givenGoods(row, language).map(({ name, quantity, doubt }, index) => (
              <div key={index}>
                {name}
                {quantity && " · "}
                <span className="quantity">{quantity}</span> {doubt && <StatusTag tone="warning">{doubt}</StatusTag>}
              </div>
            )),
        },
        { title: t("lastDispensed"), width: 116, value: lastDispensed },
        {
          title: common("status"),
          value: (row) => callStatus(row, language),
          render: (row) => (
            <StatusTag tone={row.call?.is_reached ? "success" : row.call ? "warning" : "neutral"}>
              {callStatus(row, language)}
            </StatusTag>
          ),
        },
        ...(hasCalls ? [calls] : []),
      ]}
    />
  );
}

function CallButtons({ subject, recipient }: { subject: RecipientSubject; recipient: Recipient }): ReactNode {
  const t = useMessages(MESSAGES);
  const record = useMutation({
    mutationFn: (isReached: boolean) => recordCall(recipient, isReached),
    // Reloading the list would add an entry to the access log of every patient in it.
    meta: { skipReload: true },
    onSuccess: (call) => {
      const update = (row: Recipient): Recipient => (row.patient.id === recipient.patient.id ? { ...row, call } : row);
      queryClient.setQueryData<Recipients>(
        [RECIPIENTS, subject],
        (list) => list && { ...list, rows: list.rows.map(update) },
      );
      // A reload would otherwise join the one after the previous call, and miss this call.
      const others: QueryFilters = { predicate: ({ queryKey }) => queryKey[0] !== RECIPIENTS };
      void queryClient.cancelQueries(others).then(() => queryClient.invalidateQueries(others));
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

const RECIPIENTS = "recall-recipients";
