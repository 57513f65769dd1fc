import type { ReactNode } from "react";
import type { AuditEvent as FhirAuditEvent } from "../../../shared/hospital/accesses.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { type Text, translate, useMessages } from "../../i18n/messages.js";
import { ACCESS_ACTIONS, ACCESSED_DATA, MESSAGES, PURPOSES } from "./messages.js";
import { Paged, usePatientResources } from "./paging.js";

interface AuditEvent extends FhirAuditEvent {
  subtype?: { code?: string }[];
}

/** The entries of one user, action and purpose within one minute. Opening a page writes an entry for each record. */
interface Access {
  key: string;
  time: string;
  user: string;
  action: string;
  purpose: string;
  references: Set<string>;
}

/** The log of who viewed or changed a patient's data. */
export function AccessLog({ patientId }: { patientId: string }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const query = usePatientResources<AuditEvent>("AuditEvent", patientId);
  const nameIn = (names: Record<string, Text>, code: string): string =>
    translate(names[code] ?? [code, code], language);
  const userName = ({ user, purpose }: Access): string => {
    if (user === "cli") return t("commandLine");
    if (user.startsWith("key:")) return t("program", { name: user.slice("key:".length) });
    return purpose === "PATRQT" && PATIENT_ID.test(user) ? t("thePatient") : user;
  };
  const dataOf = ({ references }: Access): string =>
    Object.entries(ACCESSED_DATA)
      .flatMap(([type, text]) => {
        const count = [...references].filter((reference) => reference.startsWith(`${type}/`)).length;
        return count > 0 ? translate(text, language, { count }) : [];
      })
      .join(" · ");
  return (
    <Paged query={query}>
      {(events) => (
        <DataTable
          rows={groupAccesses(events)}
          rowKey={({ key }) => key}
          empty={t("noRecords")}
          hasCard={false}
          columns={[
            { title: common("time"), width: 160, value: ({ time }) => time },
            { title: t("user"), value: userName },
            { title: t("action"), value: ({ action }) => nameIn(ACCESS_ACTIONS, action) },
            { title: t("data"), value: dataOf },
            {
              title: t("purpose"),
              value: ({ purpose }) => nameIn(PURPOSES, purpose),
              render: ({ purpose }) =>
                purpose === "ETREAT" ? (
                  <StatusTag tone="warning">{nameIn(PURPOSES, purpose)}</StatusTag>
                ) : (
                  nameIn(PURPOSES, purpose)
                ),
            },
          ]}
        />
      )}
    </Paged>
  );
}

/** A patient who opens their own records is logged under their ID. */
const PATIENT_ID = /^[\da-f-]{16,}$/;

function groupAccesses(events: AuditEvent[]): Access[] {
  const groups = new Map<string, Access>();
  for (const { recorded, agent, subtype, purposeOfEvent, entity } of events) {
    const [reference, code] = [entity?.[0]?.what?.reference ?? "", subtype?.[0]?.code ?? ""];
    const fields = {
      time: recorded ? formatTime(recorded) : "",
      user: agent?.[0]?.who?.identifier?.value ?? "",
      // The only operation on a patient that discloses anything is the invitation.
      action: code === "operation" && reference.startsWith("Patient/") ? "invite" : code,
      purpose: purposeOfEvent?.[0]?.coding?.[0]?.code ?? "",
    };
    const key = JSON.stringify(fields);
    const group = groups.get(key) ?? { key, ...fields, references: new Set<string>() };
    group.references.add(reference);
    groups.set(key, group);
  }
  return [...groups.values()];
}
