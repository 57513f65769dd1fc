// The questions inside an answer.

import type { Purpose } from "@medproof/verify";
import { day } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { App, Session } from "../app.js";
import type { Pack } from "../packs.js";
import { row } from "./details.js";

/** Returns true if the verdict is not the same for all of `purposes`. */
function differs({ answers }: Session, purposes: Purpose[]): boolean {
  return new Set(purposes.map((purpose) => answers?.[purpose].verdict?.overall)).size > 1;
}

/** Returns true if the verdict depends on a purpose that the user has not chosen yet. */
export function isUndecided(session: Session): boolean {
  return session.purpose === null && differs(session, PATIENT);
}

/** Asks whether the user has the pack or is about to buy it. */
export function purposeQuestion(app: App): HTMLElement {
  return element("section", { class: "tile", id: "purpose" }, element("h2", {}, app.text.purposeTitle), purposeButtons(app, PATIENT));
}

/** Builds the row in which the user changes the purpose, or returns null if no purpose changes the verdict. */
export function purposeRow(app: App): HTMLElement | null {
  const { session, text } = app;
  if (!differs(session, [...PATIENT, ...STAFF])) return null;
  if (session.purpose === null) return row("person", text.atWork, "purpose", purposeButtons(app, STAFF));
  const label = filled(text.purposeChosen, { purpose: text[session.purpose] });
  return row("person", label, "purpose", purposeButtons(app, [...PATIENT, ...STAFF].filter((purpose) => purpose !== session.purpose)));
}

function purposeButtons(app: App, purposes: Purpose[]): HTMLElement {
  const { text } = app;
  const hints: Partial<Record<Purpose, string>> = { holder: text.holderHint, buyer: text.buyerHint };
  return element("div", { class: "options stacked" }, ...purposes.map((purpose) => {
    const option = button(text[purpose], "plain", () => { choose(app, purpose); }, `purpose-${purpose}`);
    option.append(element("span", {}, hints[purpose] ?? ""));
    return option;
  }));
}

function choose(app: App, purpose: Purpose): void {
  const { session } = app;
  Object.assign(session, { purpose, answer: isFresh(session) ? (session.answers?.[purpose] ?? null) : null });
  app.go("answer");
}

/** Asks a holder whether they got the pack on the day when it was dispensed. A copied code fails only this check. */
export function dayQuestion(app: App, pack: Pack | null, dispensedDay: number): HTMLElement {
  const { text, language, session } = app;
  const isConfirmed = session.confirmedDay === dispensedDay;
  const yes = button(text.yes, "plain", () => { void reply(app, pack, { isDenied: false, confirmedDay: dispensedDay }); }, "got-it-yes");
  yes.setAttribute("aria-pressed", String(isConfirmed));
  return element("section", { class: "tile question" },
    element("h2", {}, filled(text.gotItThen, { day: day(language, dispensedDay) })),
    element("p", {}, isConfirmed ? text.gotItConfirmed : text.gotItThenWhy),
    element("div", { class: "options" }, yes,
      button(text.no, "plain", () => { void reply(app, pack, { isDenied: true, confirmedDay: null }); }, "got-it-no")));
}

/** Records the holder's reply to the day question, and shows the answer again. */
export async function reply(app: App, pack: Pack | null, given: Pick<Session, "isDenied" | "confirmedDay">): Promise<void> {
  const { session, packs } = app;
  Object.assign(session, given);
  if (!given.isDenied && !isFresh(session)) session.answer = null;
  const { scan } = session;
  // A browser that stores nothing still has the reply in the session.
  if (pack) await packs.renew(pack.id, given).catch(() => false);
  if (session.scan === scan) app.go("answer");
}

/** A page that was left open must not turn green on an old proof. */
const isFresh = ({ checkedMs }: Session) => Math.abs(Date.now() - checkedMs) < MAX_AGE_MS;

const PATIENT: Purpose[] = ["holder", "buyer"];
const STAFF: Purpose[] = ["dispenser", "receiver"];
const MAX_AGE_MS = 120_000;
