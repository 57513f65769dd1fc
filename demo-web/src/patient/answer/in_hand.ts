// Gets the answer about the pack in hand from the verifier, and stores it.

import type { Assessment, Choice, Replies } from "@medproof/verify/answer";
import { hasExpired } from "@medproof/verify/ui/answer/expiry.js";
import { isProductAlone } from "@medproof/verify/ui/scan/digits.js";
import { denialOf } from "@medproof/verify/ui/answer/next_step.js";
import { announceWarning } from "@medproof/verify/ui/tabs.js";
import type { App } from "../app.js";
import type { Result } from "../check/calls.js";
import { checkedFields, newPack, type Pack } from "../packs.js";
import { repliesOf } from "../released_record.js";
import { saveInputs } from "../tab_history.js";

/** An answer, and the record under which its item is or would be stored. */
export interface InHand extends Result {
  pack: Pack | null;
}

/**
 * Returns the current answer. Nodes are asked if there is none yet, if it has expired, or if `isRenewed` is set. Rejects if the
 * verifier does not start, or if another pack or a later call has taken over.
 */
export async function currentAnswer(
  app: App,
  { isRenewed = false, onVerdict }: { isRenewed?: boolean; onVerdict?: (early: Assessment) => void } = {},
): Promise<InHand> {
  const { session, check } = app;
  const { key, answer: earlier, choice } = session;
  const run = ++latestRun;
  const stored = earlier && (await storedPack(app, earlier));
  const isDenied = !choice && stored?.replies?.denied === true && !earlier?.replies.denied;
  // A background check may have found a recall since, or another tab may have stored a No.
  const isOutdated = !earlier || isRenewed || hasExpired(earlier) || Boolean(stored?.news) || isDenied;
  const result = isOutdated
    ? await ask(app, onVerdict)
    : await (choice ? check.reply(earlier, choice) : check.assess(earlier));
  const { answer, evidence } = result;
  const before = await storedPack(app, answer);
  if (run !== latestRun || session.key !== key) throw new Error("superseded");
  Object.assign(session, result, { choice: null, replies: answer.replies, lookup: evidence?.lookup ?? session.lookup });
  saveInputs(session);
  const pack = isOutdated || choice ? await store(app, result, before) : before;
  if (isOutdated) announceWarning(answer);
  return { ...result, answer: await withTypedBatch(app, answer), pack };
}

/** Applies a batch number that was typed beside a whole code, such as a trace code. It can only make the answer worse. */
async function withTypedBatch({ session: { typed }, check }: App, answer: Assessment): Promise<Assessment> {
  if (!typed?.lot.trim() || isProductAlone(typed) || answer.question?.kind === "typing") return answer;
  const narrowed = await check.assessBatch(answer, typed.lot).catch(() => answer);
  return narrowed.tone === "bad" || (narrowed.tone === "warn" && answer.tone !== "bad") ? narrowed : answer;
}

/** Records a reply, and shows the answer that follows from it. */
export function choose(app: App, choice: Choice): void {
  const { session } = app;
  Object.assign(
    session,
    { choice, replies: choice.replies },
    choice.scan !== null && { scan: choice.scan, read: null, typed: null },
  );
  app.go("answer", true);
}

/** Records a No about the dispensing day, without leaving the screen. */
export async function deny(app: App): Promise<void> {
  const choice = app.session.answer && denialOf(app.session.answer);
  if (!choice) return;
  Object.assign(app.session, { choice, replies: choice.replies });
  await currentAnswer(app);
}

/** Checks the pack in hand again. */
export function checkAgain(app: App): void {
  const { session } = app;
  // A person who chose none of the readings is asked again.
  if (!session.answer?.item) session.replies = { ...session.replies, compared: false };
  session.answer = null;
  app.go("answer");
}

async function ask(app: App, onVerdict?: (early: Assessment) => void): Promise<Result> {
  const { session, check, packs } = app;
  const { typed, carried, replies, choice } = session;
  const scan = session.scan ?? "";
  const read = await check.read(scan);
  const [reading] = read.result === "read" ? read.readings : [];
  const exact = reading ? await packs.findByReading(reading) : null;
  const similar = exact ?? (await packs.like(scan, read).catch(() => null));
  // Earlier facts must not choose a reading for the person. A proof is verified against the scan itself.
  const fallback = similar && !reading ? { proof: similar.proof } : similar;
  const request = (pack: Pack | null) => ({
    ...(choice ? replies : withStored(replies, pack)),
    typed: typed !== null,
    ...(carried && { proof: carried }),
  });
  const result = await check.check(
    scan,
    request(exact),
    fallback,
    similar === exact && typed === null ? onVerdict : undefined,
  );
  // Only the register can settle which pack an ambiguous or mistyped code names.
  const settled = await storedPack(app, result.answer);
  const hasOtherReplies = JSON.stringify(request(settled)) !== JSON.stringify(request(exact));
  const final = hasOtherReplies && result.answer.item ? await check.check(scan, request(settled), settled) : result;
  if (typed === null || !final.answer.replies.saved) return final;
  // A typed code counts as the saved pack only if its typing is not in doubt.
  const unsaved = await check.assess({ ...final.answer, replies: { ...final.answer.replies, saved: false } });
  return unsaved.answer.question?.kind === "typing" ? unsaved : final;
}

/** Adds a record's replies. Only a saved medicine remembers its purpose and a Yes; every record remembers a No. */
function withStored(given: Partial<Replies>, pack: Pack | null): Partial<Replies> {
  const stored = pack ? repliesOf(pack) : {};
  const denied = stored.denied ?? given.denied ?? false;
  if (!pack?.isKept) return { ...given, denied, saved: false, hospital: null };
  return {
    ...given,
    denied,
    // A pack that is on offer is not the saved one, even if it has the same code.
    saved: given.purpose !== "buyer" || given.saved === true,
    hospital: stored.hospital ?? null,
    purpose: given.purpose ?? stored.purpose ?? null,
    confirmedDate: given.confirmedDate ?? stored.confirmedDate ?? null,
  };
}

async function storedPack({ check, packs }: App, { item, scan }: Assessment): Promise<Pack | null> {
  const [reading] = item ? (await check.read(scan)).readings : [];
  return reading ? packs.findByReading(reading) : null;
}

async function store(
  { packs, session, news }: App,
  { answer, evidence }: Result,
  before: Pack | null,
): Promise<Pack | null> {
  const { item, question, source, replies } = answer;
  if (!item || question?.kind === "typing" || (!before && source === "unproved")) return before;
  const pack = before ?? newPack(item, answer.scan);
  // A copy or a shorter code with the same serial must not replace a saved pack's facts. That pack gets its own check.
  const isOtherCode = pack.isKept && ![answer.scan, session.scan].includes(pack.code ?? pack.scan);
  if (isOtherCode) news.dispatchEvent(new Event("outdated"));
  const checked = source !== "unproved" &&
    !isOtherCode && {
      ...checkedFields(answer, evidence),
      scan: answer.scan,
      code: answer.scan,
      news: null,
    };
  // Trying another purpose does not change why a medicine was saved.
  const purpose = (pack.isKept && replies.purpose !== "holder" ? repliesOf(pack).purpose : null) ?? replies.purpose;
  const fields = { ...checked, ...(!session.isFromList && { isScanned: true }), replies: { ...replies, purpose } };
  // A browser that stores nothing still shows the answer.
  await packs.change(pack, fields).catch(() => false);
  return { ...pack, ...fields };
}

let latestRun = 0;
