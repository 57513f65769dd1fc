// Words for recalls.

import { sentence } from "@medproof/verify/explain";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { useCatalogue } from "../../api/catalogue.js";
import { localName, medicineName } from "../../api/queries.js";
import { StatusTag } from "../../components/display.js";
import type { Language } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { isRecalled, isRestricted, type Recall, type RecallRow, type Scope } from "./api.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";

type Translate = ReturnType<typeof translator<keyof typeof MESSAGES>>;

/** Names a recall class. */
export const className = (t: Translate, severity: number): string => t(CLASSES[severity - 1] ?? "notStated");

/** Names a restriction, such as "Class I recall". */
export function kindName(t: Translate, state: string, severity = 0): string {
  if (state === "recalled") return severity > 0 ? t("classRecall", { class: className(t, severity) }) : t("recalled");
  return t(state === "withdrawn" ? "withdrawn" : isRestricted(state) ? "held" : "notRestricted");
}

/** Adds the batch to a medicine's name. */
export const scopeName = (t: Translate, name: string, { lot }: Scope): string =>
  lot === undefined ? t("nameWithAllBatches", { name }) : t("nameWithBatch", { name, lot: printable(lot) });

/** Names the medicine and batch of a recall. */
export const recallName = ({ medicine, scope }: Recall, language: Language): string =>
  scopeName(translator(MESSAGES, language), medicineName(medicine, language), scope);

/** Names the medicine of a row, even if its details did not load. */
export const rowMedicine = ({ recall, names }: RecallRow, language: Language): string =>
  recall ? medicineName(recall.medicine, language) : localName(names, language);

/** The kind of a restriction, in words and colour. */
export function KindTag({ state, severity }: { state: string; severity?: number | undefined }): ReactNode {
  return (
    <StatusTag tone={isRecalled(state) ? "error" : isRestricted(state) ? "warning" : "neutral"}>
      {kindName(useMessages(MESSAGES), state, severity)}
    </StatusTag>
  );
}

/** Returns a function that names a recall's cause or a hold's reason. It returns an empty string if none is stated. */
export function useCauseNames(): (order: { cause: number; reason?: number } | undefined) => string {
  const [t, catalogue] = [useMessages(FORM_MESSAGES), useCatalogue()];
  return (order) => {
    const reason = REASONS[(order?.reason ?? 0) - 1];
    if (reason) return t(reason);
    return order?.cause && catalogue ? sentence(catalogue, `recall.reason.${order.cause}`).title : "";
  };
}

/** Returns the recall classes with their meanings, for a form. */
export function useClassOptions(): { value: number; label: string }[] {
  const t = useMessages(MESSAGES);
  const catalogue = useCatalogue();
  return [1, 2, 3].map((value) => ({
    value,
    label: `${className(t, value)} · ${catalogue ? sentence(catalogue, `recall.severity.${value}`).title : ""}`,
  }));
}

/** Returns the causes of a recall, for a form. */
export function useCauseOptions(): { value: number; label: string }[] {
  const causeOf = useCauseNames();
  return [1, 2, 3, 4, 5, 6, 7, 8].map((cause) => ({ value: cause, label: causeOf({ cause }) }));
}

const CLASSES = ["class1", "class2", "class3"] as const;
const REASONS = ["reason1", "reason2", "reason3", "reason4", "reason5", "reason6"] as const;
