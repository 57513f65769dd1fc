// The unfinished recalls as staff think of them: one for each letter, and one for each other restricted batch.

import { queryOptions } from "@tanstack/react-query";
import type { Schema } from "../../api/client.js";
import type { User } from "../../auth/user.js";
import type { Language } from "../../i18n/language.js";
import { translator } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { loadRecallRows, type Order, orderOf, READ_PROGRESS, type RecallRow, scopeOf } from "./api.js";
import { isAffected, sum, summarise, summariseOwn, type Summary } from "./counts.js";
import { rowMedicine, scopeName } from "./labels.js";
import { coveredBatch, type LetterDetails, letterLoader, loadLetters, stateOf } from "./letters/api.js";
import { letterName, summaryName } from "./letters/labels.js";
import { MESSAGES } from "./messages.js";

/** A recall with work left. */
export interface RecallCase {
  name: string;
  path: string;
  state: string;
  order: Order | undefined;
  isLetter: boolean;
  /** The member's progress and that of all holders. Missing if the user may not see it, or if it did not load. */
  progress: { own: Summary; all: Summary } | undefined;
  /** The dispensings whose patients staff must still look for. Only a letter has them, because closing it ends the search. */
  toTrace: number;
  /** The records whose medicine staff must still identify. */
  toIdentify: number;
}

/** Builds the query for the unfinished recalls, the most serious first. */
export const casesQuery = (user: User, language: Language) =>
  queryOptions({ queryKey: ["recall-cases", language], queryFn: () => loadCases(user, language) });

async function loadCases(user: User, language: Language): Promise<RecallCase[]> {
  const load = letterLoader();
  const summaries = await loadLetters({ open: "true" });
  const loaded = await Promise.all(summaries.map(({ id }) => load(id).catch(() => undefined)));
  const open = loaded.filter((details) => details !== undefined);
  const isWanted = (progress: Schema<"RecallProgress">): boolean =>
    isUnfinished(summarise(followed(progress, user))) ||
    open.some((details) => coveredBatch(details, scopeOf(progress.product, progress.lot)));
  const letters = new Map(open.map((details) => [details, [] as RecallRow[]]));
  const cases = summaries.filter((_, index) => !loaded[index]).map((summary) => unloadedCase(summary, language));
  for (const row of await loadRecallRows(user, isWanted, load)) {
    const details = open.find((other) => coveredBatch(other, row.scope)) ?? row.recall?.letter;
    if (details) letters.set(details, [...(letters.get(details) ?? []), row]);
    else cases.push(batchCase(row, user, language));
  }
  for (const [details, rows] of letters) cases.push(letterCase(details, rows, user, language));
  const rank = ({ order }: RecallCase): number => order?.severity || 4;
  return cases.toSorted((a, b) => rank(a) - rank(b) || (b.order?.timeMs ?? 0) - (a.order?.timeMs ?? 0));
}

/** Returns the holders whose work the user follows. After a recall is closed, only the member's own work is left. */
const followed = (
  { holders, closed_ms: closed, is_ordered: isOrdered }: Schema<"RecallProgress">,
  user: User,
): Schema<"HolderProgress">[] =>
  holders.filter(
    (holder) => holder.member === user.member || (!closed && (isOrdered || isAffected(summarise([holder])))),
  );

const isUnfinished = ({ open, unreached, setAside, silent, awaited, disputed }: Summary): boolean =>
  open + unreached + setAside + silent + awaited + disputed > 0;

function batchCase(row: RecallRow, user: User, language: Language): RecallCase {
  const { scope, state, recall, progress } = row;
  return {
    name: scopeName(translator(MESSAGES, language), rowMedicine(row, language), scope),
    path: paths.recall(scope.product, scope.lot),
    state,
    order: recall?.order,
    isLetter: false,
    progress: progress && { own: summariseOwn(progress, user.member), all: summarise(followed(progress, user)) },
    toTrace: 0,
    toIdentify: (progress && summariseOwn(progress, user.member).patients?.unidentified) ?? 0,
  };
}

function letterCase(details: LetterDetails, rows: RecallRow[], user: User, language: Language): RecallCase {
  const { letter, patients } = details;
  // The progress of a whole medicine already has its batches.
  const whole = new Set(rows.filter(({ scope }) => scope.lot === undefined).map(({ scope }) => scope.product));
  const holders = rows
    .filter(({ scope }) => scope.lot === undefined || !whole.has(scope.product))
    .flatMap(({ progress }) => (progress ? followed(progress, user) : []));
  const isOpen = letter.status === "open";
  // A patient may have got several of the batches, so their numbers cannot be added up.
  const ofPatients = {
    patients: patients ? { ...patients, affected: patients.patients } : undefined,
    unreached: patients && isOpen ? patients.patients - patients.reached : 0,
  };
  const serials = sum(details.matches.map((line) => line.uncollected_serials));
  const withSerials = (batches: Summary): Summary => ({
    ...batches,
    open: batches.open + serials,
    total: batches.total + serials,
  });
  const own = { ...withSerials(summariseOwn({ holders }, user.member)), ...ofPatients };
  return {
    name: letterName(details, language),
    path: paths.letter(letter.id),
    state: stateOf(letter),
    order: orderOf(letter),
    isLetter: true,
    progress:
      user.may(READ_PROGRESS) && rows.every(({ progress }) => progress)
        ? { own, all: { ...withSerials(summarise(holders)), ...((patients || rows.length > 1) && ofPatients) } }
        : undefined,
    toTrace: patients && isOpen ? patients.without_patient : 0,
    toIdentify: patients && isOpen ? patients.unidentified : 0,
  };
}

const unloadedCase = (summary: Schema<"LetterSummary">, language: Language): RecallCase => ({
  name: summaryName(summary, language),
  path: paths.letter(summary.id),
  state: stateOf(summary),
  order: undefined,
  isLetter: true,
  progress: undefined,
  toTrace: 0,
  toIdentify: 0,
});
