import type { Assessment, Assessor } from "../answer/index.js";
import type { SavedMedicines } from "../app/saved.js";
import { type AnswerWatcher, watch, type WatchOptions } from "../app/watch.js";
import type { Purpose } from "../records.js";
import { denialOf } from "../ui/answer/next_step.js";
import { watchRecords } from "../ui/tabs.js";
import { packId } from "../ui/pack.js";

/** The properties of an element that shows one code. */
export interface Subject {
  medproof: Assessor;
  scan: string;
  typed: boolean;
  purpose: Purpose | null | undefined;
  saved: SavedMedicines | null | undefined;
}

/** Watches a code with its saved facts and replies, and follows what changes them in another tab or element. */
export async function watchSaved(
  subject: Subject,
  show: (answer: Assessment, watcher: AnswerWatcher) => void,
  { signal, onError }: { signal: AbortSignal; onError: (error: unknown) => void },
): Promise<void> {
  const { medproof, scan, saved } = subject;
  const find = async (id: string | undefined): Promise<Assessment | undefined> =>
    (await saved?.list().catch(() => []))?.find((medicine) => medicine.id === id)?.answer;
  const known = await find(packId(scan, medproof.parseScan(scan)));
  if (signal.aborted) return;
  let latest: Assessment | undefined;
  let wasDenied = known?.replies.denied;
  const follow = async (): Promise<void> => {
    const answer = latest;
    const stored = answer && (await find(answer.item?.id));
    if (!answer || answer !== latest) return;
    // A No that could not be stored has not been taken back.
    const isRetracted = wasDenied && stored && answer.replies.denied;
    const isSavedOrRemoved = (wasDenied === undefined) !== !stored;
    wasDenied = stored?.replies.denied;
    const choice = wasDenied ? denialOf(answer) : isRetracted && answer.alternatives.find(({ kind }) => kind === "yes");
    if (choice) await watcher.reply(choice);
    else if (isSavedOrRemoved && !signal.aborted) show(answer, watcher);
  };
  const onAnswer = (answer: Assessment): void => {
    latest = answer;
    show(answer, watcher);
    follow().catch(onError);
  };
  const watcher = watch(medproof, scan, onAnswer, { ...optionsOf(subject, known), onError });
  signal.addEventListener("abort", watcher.stop);
  if (saved) watchRecords(() => void follow().catch(onError), signal);
}

function optionsOf({ typed, purpose }: Subject, known: Assessment | undefined): WatchOptions {
  // A pack that is on offer is not the saved one, even if it has the same code.
  const saved = !typed && (purpose ?? "holder") === "holder";
  const earlier = known && {
    ...known.replies,
    facts: known.facts,
    saved,
    ...(typed && { compared: false, purpose: null }),
  };
  return { ...earlier, typed, ...(purpose && { purpose }) };
}
