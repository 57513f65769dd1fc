import type { ReactNode } from "react";
import { phoneOf } from "../../../shared/hospital/fhir.js";
import { Sheet } from "../../components/printout.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { patientName, patientNumber, patientPlace } from "../patients/api.js";
import { MESSAGES } from "./messages.js";
import { callStatus, givenGoods, lastDispensed } from "./recipient_labels.js";
import type { Recipient } from "./recipients.js";

/** The head of a printed list. */
export interface SheetHead {
  title: string;
  facts: [label: string, value: string | null | undefined][];
}

/** The printed list of patients to contact. `gaps` say why it is incomplete. */
export function RecipientSheet({
  head,
  rows,
  gaps,
}: {
  head: SheetHead;
  rows: Recipient[];
  gaps: string[];
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const goods = (row: Recipient): string[] =>
    givenGoods(row, language).map(({ name, quantity, doubt }) => [name, quantity, doubt].filter(Boolean).join(" · "));
  return (
    <Sheet
      {...head}
      isLandscape
      rows={rows}
      columns={[
        { title: common("patient"), text: ({ patient }) => patientName(patient) },
        { title: t("patientNumber"), kind: "whole", text: ({ patient }) => patientNumber(patient) },
        { title: t("place"), text: ({ patient }) => patientPlace(patient, language) },
        { title: t("phone"), kind: "whole", text: ({ patient }) => phoneOf(patient) },
        { title: t("givenGoods"), text: goods },
        { title: t("lastDispensed"), kind: "whole", text: lastDispensed },
        { title: common("status"), kind: "whole", text: (row) => callStatus(row, language) },
        { title: t("callNotes") },
      ]}
      notes={[...gaps, t("confidential")]}
      signatures={[t("signCalled"), t("signChecked")]}
    />
  );
}
