import { useQuery } from "@tanstack/react-query";
import { Alert, Card, Descriptions } from "antd";
import type { ReactNode } from "react";
import { useParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../../api/client.js";
import { medicineName, productCode } from "../../../api/queries.js";
import { useUser } from "../../../auth/user.js";
import { DataTable } from "../../../components/data_table.js";
import { Loaded } from "../../../components/error_alert.js";
import { Page } from "../../../components/page.js";
import { COMMON } from "../../../i18n/common.js";
import { formatTime } from "../../../i18n/format.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { paths } from "../../../paths.js";
import { Section } from "../../items/display.js";
import { className, kindName, useCauseNames } from "../labels.js";
import { MESSAGES as RECALLS } from "../messages.js";
import { RecipientList } from "../recipient_list.js";
import type { SheetHead } from "../recipient_sheet.js";
import { mayListRecipients } from "../recipients.js";
import { type LetterDetails, loadLetter, stateOf } from "./api.js";
import { letterName, LetterStatusTag, lineName, PatientNumbers, Publication, rulesText } from "./labels.js";
import { LetterActions } from "./letter_actions.js";
import { LetterLines } from "./letter_lines.js";
import { MESSAGES } from "./messages.js";
import { OpenQuestions } from "./open_questions.js";

/** One letter: its status, patients, lines and history. */
export function LetterPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const language = useLanguage();
  const { id = "" } = useParams();
  const query = useQuery({ queryKey: ["recall-letter", id], queryFn: () => loadLetter(id), gcTime: 0 });
  const details = query.isSuccess ? query.data : undefined;
  const title = details
    ? recalls("title", {
        kind: kindName(recalls, stateOf(details.letter), details.letter.severity),
        name: letterName(details, language),
      })
    : t("letter");
  return (
    <Page
      title={title}
      parent={{ path: paths.letters, label: recalls("recalls") }}
      actions={details && <LetterActions details={details} />}
    >
      <Loaded query={query}>{(loaded) => <Content details={loaded} />}</Loaded>
    </Page>
  );
}

function Content({ details }: { details: LetterDetails }): ReactNode {
  const t = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const common = useMessages(COMMON);
  const causeOf = useCauseNames();
  const user = useUser();
  const language = useLanguage();
  const { letter, publication, matches, patients } = details;
  const isInForce = letter.status !== "lifted";
  const facts: SheetHead["facts"] = [
    [recalls("issuer"), letter.issuer],
    [t("reference"), letter.reference],
    [t("date"), letter.date],
    [recalls("class"), className(recalls, letter.severity)],
    [recalls("cause"), causeOf(letter) || recalls("notStated")],
  ];
  const items = [
    { label: common("status"), children: <LetterStatusTag status={letter.status} /> },
    { label: recalls("kind"), children: t(`kind.${letter.kind}`) },
    ...facts.flatMap(([label, value]) => (value ? { label, children: printable(value) } : [])),
  ];
  const goods: SheetHead["facts"] = letter.lines.map((line, index) => [
    `${index + 1}. ${lineName(line, matches[index], language)}`,
    rulesText(line.rules, language),
  ]);
  const sheet: SheetHead = {
    title: recalls("patientSheet"),
    // A caller needs the batches to ask a patient whose record has none.
    facts: [...facts, [common("status"), t(`status.${letter.status}`)], ...goods],
  };
  return (
    <>
      {letter.status !== "open" && <Alert type="info" showIcon title={t(`status.${letter.status}.detail`)} />}
      {!isInForce && letter.kind !== "notice" && <Alert type="warning" showIcon title={t("orderLifted")} />}
      {letter.is_received && <Alert type="info" showIcon title={t("received")} />}
      {isInForce && <OpenQuestions details={details} />}
      <Card size="small">
        <Descriptions
          className="spaced"
          size="small"
          layout="vertical"
          colon={false}
          column={{ xs: 2, sm: 2, md: 4, lg: 4, xl: 4, xxl: 4 }}
          items={items}
        />
        {isInForce && <Publication state={publication} />}
      </Card>
      {patients && (
        <Section title={recalls("patients")}>
          {mayListRecipients(user) ? (
            <RecipientList subject={{ letter: letter.id }} sheet={sheet} isLifted={!isInForce} />
          ) : (
            <PatientNumbers totals={patients} />
          )}
        </Section>
      )}
      <LetterLines details={details} />
      <Section title={t("history")}>
        <History details={details} />
      </Section>
    </>
  );
}

function History({ details: { letter, matches } }: { details: LetterDetails }): ReactNode {
  const t = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const known = matches.flatMap(({ medicines }) => medicines).filter(({ info }) => info);
  const names = new Map(known.map((medicine) => [medicine.product, medicineName(medicine, language)]));
  const describe = ({ kind, detail }: Schema<"LetterChange">): string =>
    t(`change.${kind}`, {
      detail: kind === "raised" ? className(recalls, Number(detail)) : detail,
      code: [productCode(detail), names.get(detail)].filter(Boolean).join(" · "),
    });
  const rows = [
    { time_ms: letter.time_ms, by: letter.entered_by, text: t("change.entered") },
    ...letter.changes.map((change) => ({ ...change, text: describe(change) })),
  ];
  return (
    <DataTable
      rows={rows}
      rowKey={(row) => rows.indexOf(row)}
      empty=""
      hasCard={false}
      hasFilter={false}
      columns={[
        { title: common("time"), value: ({ time_ms }) => formatTime(time_ms) },
        { title: t("change"), value: ({ text }) => text },
        { title: t("by"), value: ({ by }) => by || t("byNode") },
      ]}
    />
  );
}
