// Records the user's replies to the questions inside an answer.

import type { Purpose } from "@medproof/verify";
import { type DayReply, differs, isFresh, PATIENT_PURPOSES } from "../../shared/answer/assess.js";
import { purposeButtons, type ReplyHandlers } from "../../shared/answer/next_step.js";
import { row } from "../../shared/answer/rows.js";
import { filled } from "../../shared/language.js";
import type { App } from "../app.js";
import type { Pack } from "../packs.js";

export function replyHandlers(app: App, pack: Pack | null): ReplyHandlers {
  return {
    onPurpose: (purpose) => {
      choose(app, purpose);
    },
    onDay: (given) => {
      void reply(app, pack, given);
    },
  };
}

/** Builds the row in which the user changes the purpose, or returns null if no purpose changes the verdict. */
export function purposeRow(app: App): HTMLElement | null {
  const { session, text } = app;
  const all = [...PATIENT_PURPOSES, ...STAFF_PURPOSES];
  const buttons = (purposes: Purpose[]) =>
    purposeButtons(text, purposes, (purpose) => {
      choose(app, purpose);
    });
  if (!differs(session.answers, all)) return null;
  if (session.purpose === null) return row("person", text.atWork, "purpose", buttons(STAFF_PURPOSES));
  const label = filled(text.purposeChosen, { purpose: text[session.purpose] });
  return row("person", label, "purpose", buttons(all.filter((purpose) => purpose !== session.purpose)));
}

function choose(app: App, purpose: Purpose): void {
  const { session } = app;
  Object.assign(session, { purpose, answer: isFresh(session.checkedMs) ? (session.answers?.[purpose] ?? null) : null });
  app.go("answer");
}

/** Records the holder's reply to the day question, and shows the answer again. */
export async function reply(app: App, pack: Pack | null, given: DayReply): Promise<void> {
  const { session, packs } = app;
  Object.assign(session, given);
  if (!given.isDenied && !isFresh(session.checkedMs)) session.answer = null;
  const { scan } = session;
  // A browser that stores nothing still has the reply in the session.
  if (pack) await packs.renew(pack.id, given).catch(() => false);
  if (session.scan === scan) app.go("answer");
}

const STAFF_PURPOSES: Purpose[] = ["dispenser", "receiver"];
