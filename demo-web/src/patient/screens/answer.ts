import type { Purpose } from "@medproof/verify";
import type { Answer } from "@medproof/verify/flow";
import { element } from "../../shared/dom.js";
import { hush } from "../aloud.js";
import { MAX_GREEN_AGE_MS } from "../answer/age.js";
import { mayBeTypo } from "../answer/typo.js";
import { answerView, failureView } from "../answer/view.js";
import type { App, ScreenName, Session, Shown } from "../app.js";
import type { Answers } from "../../shared/answer/purposes.js";
import { judgeBySavedProof } from "../check/saved_proof.js";
import { coversDay, withReasons } from "../hospital_record.js";
import { dispensedDayOf, type Pack, packId } from "../packs.js";

/** The answer about the pack in hand, and what can be done with it. */
export function answer(app: App): Shown {
  const { text } = app;
  const told = element("p", { role: "status", class: "told" }, text.checking);
  const body = element("div", { id: "answer" });
  const expireGreen = () => {
    if (document.hidden || !isOutdated(app.session) || !body.querySelector(".verdict.ok")) return;
    body.replaceChildren();
    app.go("answer");
  };
  let timer: ReturnType<typeof setInterval> | undefined;
  const enter = () => {
    timer = setInterval(expireGreen, EXPIRY_POLL_MS);
    document.addEventListener("visibilitychange", expireGreen);
    void run(app, body, told);
  };
  const leave = () => {
    clearInterval(timer);
    document.removeEventListener("visibilitychange", expireGreen);
    hush();
  };
  return { title: text.answerTitle, content: [told, body], enter, leave };
}

/** Returns true if the answer in hand is a good one that must be checked again before it is shown. */
function isOutdated({ answer, checkedMs }: Session): boolean {
  return answer?.verdict?.overall === "ok" && Math.abs(Date.now() - checkedMs) > MAX_GREEN_AGE_MS;
}

const EXPIRY_POLL_MS = 60_000;

async function run(app: App, body: HTMLElement, told: HTMLElement): Promise<void> {
  const { session } = app;
  if (!session.answer || isOutdated(session)) {
    const { scan } = session;
    const answers = await ask(app).catch(() => null);
    // Another pack may be in hand by now.
    if (!body.isConnected || session.scan !== scan) return;
    Object.assign(session, { answers, answer: answers?.[session.purpose ?? "holder"] ?? null, checkedMs: Date.now() });
  }
  const found = session.answer;
  const question = found && questionOf(session, found);
  if (question) return app.go(question, true);
  session.lookup = found?.lookup ?? session.lookup;
  const checked = found && packOf(app, found, session.purpose ?? "holder");
  const before = await storedPack(app, checked);
  if (!body.isConnected) return;
  const now = checked && asStored(app, checked, before ?? checked);
  session.isDenied ||= before?.isDenied ?? false;
  if (before?.isKept) session.confirmedDay ??= before.confirmedDay ?? null;
  const pack = now && { ...before, ...now, isKept: before?.isKept ?? false };
  if (pack && coversDay(pack.hospital, pack.dispensedDay ?? null)) session.confirmedDay = pack.dispensedDay ?? null;
  // What was shown before was stored then; it may be known better by now.
  const isNew = found !== stored;
  stored = found;
  if (isNew && now && now.overall !== "cannot-tell") {
    const { isKept: _, ...news } = now;
    await app.packs.change(now, news).catch(() => undefined);
  }
  const failed = () => failureView(app, found, "noStart");
  const view = found ? await answerView(app, found, pack).catch(failed) : failed();
  told.className = "away";
  told.textContent = view.headline;
  body.replaceChildren(view.content);
  body.dispatchEvent(new CustomEvent("answered"));
}

/** Finds the stored record of the pack in hand, also when the check gave no verdict. */
async function storedPack({ session: { scan, read, answer }, packs }: App, now: Pack | null): Promise<Pack | null> {
  if (!now) return scan && read ? packs.like(scan, read).catch(() => null) : null;
  const [reading] = answer?.scan.readings ?? [];
  const same = await packs.find(now.id).catch(() => null);
  return same?.isKept || !reading ? same : ((await packs.findSaved(reading)) ?? same);
}

/** Keeps the stored pack's id. A buyer's pack and a hospital's are stored with a holder's verdict, which My medicines shows. */
function asStored(app: App, checked: Pack, { id, hospital }: Pack): Pack {
  if (!hospital && checked.purpose !== "buyer") return { ...checked, id };
  const { answers } = app.session;
  const held = (answers && packOf(app, answers.holder, "holder")) ?? checked;
  return { ...held, id, ...(hospital && { hospital: withReasons(hospital, held.reasons) }) };
}

/** The answer that was stored last. */
let stored: Answer | null = null;

/** The screen on which a person compares the code with the pack, where the ledger left it open what the code says. */
function questionOf({ typed, isCompared }: Session, { verdict, choices = [] }: Answer): ScreenName | null {
  if (!verdict || isCompared) return null;
  if (choices.length > 0) return "reading";
  return verdict.reasons.includes("identifier.typed") || (typed && mayBeTypo(verdict)) ? "confirm" : null;
}

/** Asks the nodes; a proof that was brought along or kept counts where none answers. */
async function ask(app: App): Promise<Answers> {
  const { session, check } = app;
  const scan = session.scan ?? "";
  const answers = await check.answers(scan, session.carried);
  const answer = answers[session.purpose ?? "holder"];
  // What was brought along may be about another pack; then it hides nothing that is known of this one.
  const isTold = answer.verdict !== null && answer.verdict.overall !== "cannot-tell";
  const saved = answer.network === "no-answer" && !isTold ? await judgeBySavedProof(app, scan) : null;
  return saved ?? answers;
}

/** What is remembered of an answer; nothing where nothing was judged. */
function packOf({ session: { scan } }: App, { verdict, scan: read, code = null, proof, lookup }: Answer, purpose: Purpose): Pack | null {
  const [reading] = read.readings;
  if (!verdict || !scan || !reading || read.result !== "read") return null;
  const { expiry_day, time_ms, lot_ledger } = verdict.axes;
  const timeMs = time_ms === null ? null : Number(time_ms);
  return {
    id: packId(scan, read),
    scan,
    code,
    purpose,
    isKept: false,
    product: reading.products[0]?.replace(/^\d+:/, "") ?? reading.sscc,
    serial: reading.serial,
    lot: lot_ledger ?? reading.lot,
    overall: verdict.overall,
    reasons: verdict.reasons,
    expiryDay: expiry_day,
    dispensedDay: dispensedDayOf(verdict, purpose),
    checkedMs: (lookup === "carried" ? timeMs : null) ?? Date.now(),
    isUnchecked: lookup === "carried",
    timeMs,
    proof,
    // Whoever reads the answer has seen it.
    news: null,
  };
}
