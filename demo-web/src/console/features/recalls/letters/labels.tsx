// Words for recall letters.

import { Alert } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../../api/client.js";
import { localName, medicineName } from "../../../api/queries.js";
import { StatusTag } from "../../../components/display.js";
import { type Language, useLanguage } from "../../../i18n/language.js";
import { translator, useMessages } from "../../../i18n/messages.js";
import { MESSAGES as RECALLS } from "../messages.js";
import type { LetterDetails } from "./api.js";
import { MESSAGES } from "./messages.js";

/** Names a line's medicine as it is registered, or else as the letter states it. */
export function lineName(
  line: Schema<"LetterLine">,
  matches: Schema<"LineMatches"> | undefined,
  language: Language,
): string {
  const named = matches?.medicines.filter(({ relation }) => relation === "named") ?? [];
  // Stock that was included under a brand must not replace the letter's own name.
  const stated = line.medicine.toLowerCase();
  const isStated = ({ info }: Schema<"MatchedMedicine">): boolean =>
    [info?.name_zh, info?.name_en].some((name) => name && stated.includes(name.toLowerCase()));
  if (line.keys.some((key) => key.startsWith("name ")) && !named.every(isStated)) return printable(line.medicine);
  const names = named.filter(({ info }) => info || !line.medicine).map((medicine) => medicineName(medicine, language));
  return [...new Set(names)].join(" / ") || printable(line.medicine);
}

/** Lists the different medicines of a letter. */
export const medicineNames = ({ letter, matches }: LetterDetails, language: Language): string[] => [
  ...new Set(letter.lines.map((line, index) => lineName(line, matches[index], language))),
];

/** Names a letter by its first medicine, and by its batch if it has only one. */
export function letterName(details: LetterDetails, language: Language): string {
  const [name = "", ...others] = medicineNames(details, language);
  if (others.length > 0) return translator(MESSAGES, language)("andOthers", { name, count: others.length });
  const [rule, another] = details.letter.lines.flatMap(({ rules }) => rules);
  return rule?.kind === "batch" && !another
    ? translator(RECALLS, language)("nameWithBatch", { name, lot: rule.lot })
    : name;
}

/** Names a letter in a list. */
export function summaryName({ medicines, lines }: Schema<"LetterSummary">, language: Language): string {
  const name = joinList([...new Set(medicines.map((names) => localName(names, language)))], language);
  return lines > medicines.length ? translator(MESSAGES, language)("withLines", { name, count: lines }) : name;
}

/** Joins the items of a list. */
export const joinList = (items: string[], language: Language): string => items.join(language === "en" ? ", " : "、");

/** Puts rules into words. */
export const rulesText = (rules: Schema<"LineRule">[], language: Language): string =>
  printable(
    joinList(
      rules.map((rule) => ruleText(rule, language)),
      language,
    ),
  );

function ruleText(rule: Schema<"LineRule">, language: Language): string {
  const t = translator(MESSAGES, language);
  switch (rule.kind) {
    case "batch":
      return rule.lot;
    case "expiry":
      return t(!rule.from ? "rule.until" : rule.until ? "rule.between" : "rule.from", {
        from: rule.from ?? "",
        until: rule.until ?? "",
      });
    case "serial":
      return t(rule.lot ? "rule.serialOf" : "rule.serial", { serial: rule.serial, lot: rule.lot ?? "" });
    case "range":
    case "prefix":
    case "suffix":
    case "all":
      return t(`rule.${rule.kind}`, rule);
  }
}

/** A letter's status. A closed letter still blocks, so it is never green. */
export function LetterStatusTag({ status }: { status: Schema<"LetterStatus"> }): ReactNode {
  return <StatusTag tone={STATUS_TONES[status]}>{useMessages(MESSAGES)(`status.${status}`)}</StatusTag>;
}

/** Says how much of a letter others can see. */
export function Publication({ state }: { state: Schema<"LetterPublication"> }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <div>
      <StatusTag tone={state === "published" ? "info" : "warning"}>{t(state)}</StatusTag> {t(`${state}.detail`)}
    </div>
  );
}

/** The numbers of a letter's patients, with the dispensings that name none. */
export function PatientNumbers({
  totals,
  isUnmatched = false,
}: {
  totals: Schema<"RecipientTotals">;
  isUnmatched?: boolean;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const language = useLanguage();
  const { patients, possible, reached, unidentified, without_patient: count } = totals;
  const sentences = [
    patients > 0 && t("patientCount", { count: patients }),
    possible > 0 && t("possibleCount", { count: possible }),
    patients > reached && recalls("patientsOpen", { count: patients - reached }),
    count > 0 && recalls("withoutPatient", { count }),
    unidentified > 0 && recalls("unidentified", { count: unidentified }),
  ];
  return (
    <Alert
      type={patients > reached || count + unidentified > 0 ? "warning" : "info"}
      showIcon
      title={
        sentences.filter(Boolean).join(language === "en" ? " " : "") ||
        recalls(isUnmatched ? "noPatientsYet" : "noPatients")
      }
    />
  );
}

const STATUS_TONES = { open: "error", closed: "warning", lifted: "neutral" } as const;
