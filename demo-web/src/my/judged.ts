import type { Assessment, Assessor, Overview } from "@medproof/verify/answer";
import type { Answer } from "@medproof/verify/flow";
import { nameIn } from "@medproof/verify/ui/product.js";
import { lotOf, productOf } from "../shared/hospital/batches.js";
import type { Entry } from "../shared/hospital/fhir.js";
import { elementString } from "../shared/element_string.js";
import type { App } from "./app.js";
import { type Findings, hospitalRecord } from "./findings.js";
import { hospitalAssessor } from "./register.js";

/** A dispensed medicine, with today's answer about it. */
export interface Judged {
  entry: Entry;
  /** The medicine's name in the hospital's catalogue, if the record has only a code. */
  name: string | undefined;
  answer: Assessment;
  evidence: Answer | null;
  /** False if the hospital has a recall notice that is not in the register yet. */
  isPublished: boolean;
  /** True if the hospital cannot tell whether a recall covers it. */
  isPossiblyRecalled: boolean;
}

/** The answers about a list of records. `all` is in the order of the records. */
export interface Judgement {
  assessor: Assessor;
  overview: Overview;
  all: Judged[];
  findings: Findings;
}

/** Asks the register and the hospital about `entries`. The findings also cover `vaccines`. */
export async function judge({ mine, language, catalogue }: App, entries: Entry[], vaccines: Entry[] = []): Promise<Judgement> {
  const assessor = await hospitalAssessor(language, await catalogue());
  const codes = entries.map((entry) => codeToCheck(entry) ?? "");
  const [checked, findings] = await Promise.all([mine.packs(assessor, codes.filter(Boolean)), mine.findings([...entries, ...vaccines])]);
  const overview = assessor.assessMany(entries.map((entry, index) => {
    const scan = codes[index] ?? "";
    const facts = checked.get(scan)?.facts ?? assessor.importSaved({ scan, overall: "cannot-tell", reasons: [] });
    return { scan, facts, replies: { purpose: "holder", compared: true, hospital: hospitalRecord(entry, findings, checked.get(scan)) } };
  }));
  const all = entries.flatMap((entry, index) => {
    const answer = overview.answers[index];
    const original = checked.get(codes[index] ?? "");
    const finding = findings.records.get(entry.id);
    const isPublished = !(finding?.is_recalled && finding.publication === "unpublished");
    const name = finding?.names ? nameIn(language, finding.names) : undefined;
    return answer ? { entry, name, answer, evidence: original ? assessor.evidence(original) : null, isPublished, isPossiblyRecalled: finding?.is_possibly_recalled === true } : [];
  });
  return { assessor, overview, all, findings };
}

/** The pack of a record, as a scan of its code would give it; null if the record names none. */
export function scanIn({ contained }: Entry): string | null {
  const [pack] = contained ?? [];
  const { system, value = "" } = pack?.identifier?.[0] ?? {};
  const [, gtin, serial] = /^\(01\)(\d{14})\(21\)(.+)$/.exec(value) ?? [];
  if (gtin && serial) return elementString([["01", gtin], ["21", serial]]);
  // A Chinese code is one number.
  const isChinese = system === "urn:medproof:pack" && pack?.code?.coding?.[0]?.system === "urn:medproof:product:3";
  return isChinese && value.length === 20 ? value : null;
}

/** Returns the code to check for a record: that of its pack, or else that of its batch. */
export function codeToCheck(entry: Entry): string | null {
  const gtin = /^1:(\d{14})$/.exec(productOf(entry) ?? "")?.[1];
  const lot = lotOf(entry);
  return scanIn(entry) ?? (gtin && /^[\w./-]{1,20}$/.test(lot) ? elementString([["01", gtin], ["10", lot]]) : null);
}

/** Returns true for a red answer, unless the medicine has merely expired, as old records do. */
export const isUrgent = ({ answer: { tone, code } }: Judged): boolean => tone === "bad" && code !== "expiry.expired" && code !== "state.retired-pack";
