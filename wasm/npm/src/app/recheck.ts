import type { Assessment, Assessor, Change, RequestOptions, Stored } from "../answer/index.js";

/** The result of checking one saved record again. */
export interface RecheckedRecord<R> {
  /** The record as it was before the check. */
  record: R;
  answer: Assessment;
  change: Change | null;
  /** Returns true if the answer may replace the facts of `current`. Ask inside the transaction that stores it. */
  replaces: (current: R) => boolean;
}

/** Checks saved records of any shape again. `toStored` reads the scan, facts and replies of one. */
export async function recheckRecords<R extends { facts?: string }>(
  medproof: Assessor,
  records: R[],
  toStored: (record: R) => Stored,
  options: RequestOptions = {},
): Promise<RecheckedRecord<R>[]> {
  const { answers, changes } = await medproof.recheck(records.map(toStored), options);
  return records.map((record, index) => {
    const change = changes[index] ?? null;
    // Another check may have been stored meanwhile. Only a new warning overwrites its facts.
    const replaces = (current: R): boolean => current.facts === record.facts || isWarning(change);
    return { record, answer: answers[index] as Assessment, change, replaces };
  });
}

export const isWarning = (change: Change | null): boolean => change !== null && change !== "lifted";
