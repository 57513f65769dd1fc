// The events of a pack, case, batch or medicine in words.

import { sentence } from "@medproof/verify/explain";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { useCatalogue } from "../../api/catalogue.js";
import type { Schema } from "../../api/client.js";
import { localName } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { formatUnits } from "../../components/quantity.js";
import { COMMON, MEMBER_ROLES } from "../../i18n/common.js";
import { formatNumber, formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { limitsText, locationName, Section, type Words } from "./display.js";
import { eventName, reasonsOf } from "./labels.js";
import { MESSAGES } from "./messages.js";

type Entry = Schema<"HistoryEntry">;
type Contents = Schema<"PackContents"> | null | undefined;
type Info = Schema<"MedicineInfo">;

/** An event in words. */
export interface Step {
  entry: Entry;
  position: number;
  name: string;
  /** The organisation, or its role if the user may not know it. */
  actor: string;
  details: string;
}

/** The text fields of a medicine, each with the key of its label. */
export const INFO_FIELDS = [
  ["name_zh", "name_zh"],
  ["name_en", "name_en"],
  ["form", "form"],
  ["strength", "strength"],
  ["pack_size", "pack_size"],
  ["holder", "authorisationHolder"],
  ["approval_number", "approval_number"],
  ["atc", "atc"],
] as const;

/** Puts a history into words, oldest first. It leaves out the packing and unpacking of other items in the same case. */
export function useSteps(history: Entry[], contents?: Contents): Step[] {
  const [t, language, catalogue] = [useMessages(MESSAGES), useLanguage(), useCatalogue()];
  const reasonOf = ({ kind, reason }: Entry): string => {
    if (!reason) return "";
    if (kind.endsWith("recall-reason") || kind === "lot-report")
      return catalogue ? sentence(catalogue, `recall.reason.${reason}`).title : "";
    const text = reasonsOf(kind)[reason - 1];
    return text ? translate(text, language) : "";
  };
  const describe = (entry: Entry, position: number): Step => {
    const role = MEMBER_ROLES[ROLES[entry.role - 1] ?? ""];
    const before = history.slice(0, position).findLast(({ info }) => info)?.info;
    const details = [
      entry.consignee && t("to", { name: localName(entry.consignee, language) }),
      entry.ward && locationName(t, entry.ward),
      entry.amount && contents && formatUnits(entry.amount, contents, language),
      entry.severity && t("recallClass", { class: "I".repeat(entry.severity) }),
      [entry.previous_expiry, entry.expiry].filter(Boolean).join(" → "),
      reasonOf(entry),
      entry.note && printable(entry.note),
      ...(before && entry.info ? changes(t, before, entry.info) : []),
    ];
    const actor = entry.member
      ? localName(entry.member, language)
      : role
        ? translate(role, language)
        : t("otherMember");
    return {
      entry,
      position,
      name: translate(eventName(entry.kind), language),
      actor,
      details: details.filter(Boolean).join(" · "),
    };
  };
  return history.map(describe).filter(({ entry }) => !(entry.is_indirect && entry.kind.endsWith("aggregate")));
}

function changes(t: Words, before: Info, after: Info): string[] {
  const fields = INFO_FIELDS.map(([field, label]) => [t(label), before[field], after[field]]);
  const all = [...fields, [t("storage"), limitsText(t, before.limits), limitsText(t, after.limits)]];
  return all
    .filter(([, old, now]) => old !== now)
    .map(([label, old, now]) => printable(`${label}: ${old || "–"} → ${now || "–"}`));
}

/** A table of events, newest first. */
export function History({ history, contents }: { history: Entry[]; contents?: Contents }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const steps = useSteps(history, contents).toReversed();
  return (
    <Section title={t("history")}>
      <DataTable
        rows={steps}
        rowKey={({ position }) => position}
        empty=""
        hasCard={false}
        hasFilter={steps.length > PAGE_SIZE}
        pageSize={PAGE_SIZE}
        columns={[
          { title: common("time"), value: ({ entry }) => formatTime(entry.time_ms), width: 160 },
          {
            title: t("event"),
            value: ({ name, entry }) =>
              entry.is_indirect && entry.kind !== "dissolve" ? `${name} · ${t("withCase")}` : name,
          },
          { title: t("organisation"), value: ({ actor }) => actor },
          { title: t("details"), value: ({ details }) => details },
          {
            title: t("blockColumn"),
            align: "right",
            value: ({ entry }) => entry.height,
            render: ({ entry }) => <Link to={paths.block(entry.height)}>{formatNumber(entry.height)}</Link>,
          },
        ]}
      />
    </Section>
  );
}

/** Member roles in the order of their numbers on the ledger. */
const ROLES = ["regulator", "manufacturer", "wholesaler", "hospital", "pharmacy"];
const PAGE_SIZE = 10;
