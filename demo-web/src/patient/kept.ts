import type { Purpose, Verdict } from "@medproof/verify";
import type { Answer } from "@medproof/verify/flow";
import { coversDay, withReasons } from "./hospital_record.js";
import { type Pack, type Packs, daysLeft, dispensedDayOf, isRecalled, isRecallReported, isUnusable } from "./packs.js";

/** What became of a kept pack while nobody looked. */
export type News = "recalled" | "bad" | "ended";

/** Whoever kept a pack while buying it has it by now. */
export function keptFor({ purpose }: Pack): Pack["purpose"] {
  return purpose === "buyer" ? "holder" : purpose;
}

/** What is to be said of a pack, as a code: good news ages, and ends with the last day of use; bad news does not. */
export function statusOf(pack: Pack, nowMs: number): string {
  const { overall, purpose, timeMs, expiryDay } = pack;
  const isOver = expiryDay !== null && daysLeft(expiryDay, nowMs) < 0;
  if (isOver || isUnusable(pack)) return `overall.do-not-use.${purpose}`;
  if (isRecallReported(pack)) return `overall.warn.${purpose}`;
  const isOld = timeMs === null || nowMs - timeMs > LONGEST_MS[purpose];
  return isOld ? "freshness.stale" : `overall.${overall}.${purpose}`;
}

/** Returns true if a node has confirmed the stored answer at or after `sinceMs`, and no check has failed since. */
export function isConfirmed({ checkedMs, isUnchecked }: Pack, sinceMs: number): boolean {
  return isUnchecked !== true && sinceMs <= checkedMs && checkedMs <= Date.now();
}

/** Returns the dispensing day if neither the holder nor a hospital's record has confirmed it. */
export function openDay({ dispensedDay = null, confirmedDay, hospital }: Pack): number | null {
  return dispensedDay === confirmedDay || coversDay(hospital, dispensedDay) ? null : dispensedDay;
}

/** Whether the last day of use is near, or over. */
export function isSoonOver({ expiryDay }: Pack, nowMs: number): boolean {
  return expiryDay !== null && daysLeft(expiryDay, nowMs) <= SOON_DAYS;
}

/** What needs a person's attention stands first; of packs that are alike, the one that expires first. */
export function byUrgency(kept: Pack[], nowMs: number): Pack[] {
  const weight = (pack: Pack) => {
    const at = URGENT.findIndex((status) => statusOf(pack, nowMs).startsWith(status));
    return isSoonOver(pack, nowMs) ? Math.min(at, URGENT.indexOf("overall.warn")) : at;
  };
  return [...kept].sort(
    (left, right) => weight(left) - weight(right) || (left.expiryDay ?? NEVER) - (right.expiryDay ?? NEVER),
  );
}

/** Stores what an answer says of a kept pack; whether it says anything. What no node answers stays as it was, with its age. */
export async function renew(packs: Packs, pack: Pack, answer: Answer | null): Promise<boolean> {
  const verdict = answer?.verdict;
  // Whatever was told, nothing of this register counts any more.
  if (verdict?.axes.trust === "fork") await packs.renew(pack.id, { timeMs: null });
  if (!answer || !verdict || answer.lookup === "carried" || verdict.overall === "cannot-tell") {
    await packs.renew(pack.id, { isUnchecked: true });
    return false;
  }
  const now = { ...fieldsFrom(verdict, pack), proof: answer.proof ?? pack.proof };
  const news = newsOf(pack, { ...pack, ...now });
  await packs.renew(pack.id, news ? { ...now, news } : now);
  return true;
}

/** Returns the fields of a saved pack that a new verdict changes. */
export function fieldsFrom(verdict: Verdict, pack: Pack): Partial<Pack> {
  const { overall, reasons, axes } = verdict;
  return {
    purpose: keptFor(pack),
    overall,
    reasons,
    timeMs: axes.time_ms === null ? pack.timeMs : Number(axes.time_ms),
    expiryDay: axes.expiry_day ?? pack.expiryDay,
    dispensedDay: dispensedDayOf(verdict, keptFor(pack)),
    checkedMs: Date.now(),
    isUnchecked: false,
    lot: axes.lot_ledger ?? pack.lot,
    ...(pack.hospital && { hospital: withReasons(pack.hospital, reasons) }),
  };
}

/** Asks about every kept pack about which nobody asked lately; whether anything is known better now. `ask` names no pack to a node. */
export async function renewAll(packs: Packs, ask: Ask): Promise<boolean> {
  return renewEach(
    packs,
    (await packs.kept()).filter((pack) => isDue(pack, Date.now())),
    ask,
  );
}

/** Asks about the given packs in order, and calls `onRenewed` for each new answer. Returns true if there was one. */
export async function renewEach(packs: Packs, due: Pack[], ask: Ask, onRenewed?: () => void): Promise<boolean> {
  let isRenewed = false;
  for (const [index, pack] of due.entries()) {
    const answer = await ask(pack.code ?? pack.scan, keptFor(pack), pack.hospital !== undefined);
    // The others would wait as long for nothing.
    if (!isReached(answer)) {
      for (const { id } of due.slice(index)) await packs.renew(id, { isUnchecked: true, askedMs: 0 });
      break;
    }
    await packs.renew(pack.id, { askedMs: Date.now() });
    if (!(await renew(packs, pack, answer))) continue;
    isRenewed = true;
    onRenewed?.();
  }
  return isRenewed;
}

type Ask = (scan: string, purpose: Purpose, isFromHospital: boolean) => Promise<Answer>;

/** A clock that was set back makes no pack wait for ever. */
function isDue({ checkedMs, askedMs = 0, isUnchecked }: Pack, nowMs: number): boolean {
  return Math.abs(nowMs - Math.max(isUnchecked ? 0 : checkedMs, askedMs)) >= AGAIN_MS;
}

/** Whether a node said anything about the pack, if only that it says nothing. */
function isReached({ attempts }: Answer): boolean {
  const buckets = attempts.filter(({ asked }) => asked === "bucket");
  return (buckets.length > 0 ? buckets : attempts).some(({ outcome }) => !/^(network|timeout)$/.test(outcome));
}

/** What a person has to know who saw the pack as it was before. */
function newsOf(before: Pack, now: Pack): News | null {
  const [wasBad, isBad] = [before, now].map(({ overall }) => overall === "do-not-use");
  if (isRecalled(now) && !isRecalled(before)) return "recalled";
  if (isBad && !wasBad) return "bad";
  if (isRecallReported(now)) return null;
  // For a buyer more is bad than for whoever has the pack: then nothing has ended.
  return wasBad && !isUnusable(now) && before.purpose === now.purpose ? "ended" : null;
}

/** What may be said of a pack, the most urgent first. */
const URGENT = ["overall.do-not-use", "overall.warn", "freshness.stale", "overall.unknown", "overall."];

const SOON_DAYS = 30;
const NEVER = Number.MAX_SAFE_INTEGER;

/** How long an answer is new enough for nobody to ask again by itself. */
export const AGAIN_MS = 5 * 60_000;

/** How old a saved answer may be. */
const LONGEST_MS = { holder: 86_400_000, buyer: 86_400_000, dispenser: 900_000, receiver: 900_000 };
