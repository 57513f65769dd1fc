import type { Answer } from "@medproof/verify/flow";
import { isFresh } from "../../shared/answer/assess.js";
import { element } from "../../shared/dom.js";
import type { Warning } from "../../shared/leaflet/reader.js";
import { warningIn, watchAnswer } from "../../shared/leaflet/warning.js";
import { answerView } from "../answer/view.js";
import type { App } from "../app.js";
import type { Pack } from "../packs.js";

/** Reports the warning of the pack in hand, and resolves after the first report. An old answer is checked again for a recall. */
export async function watchPackInHand(
  app: App,
  answer: Answer,
  pack: Pack | null,
  signal: AbortSignal,
  show: (warning: Warning | null) => void,
): Promise<void> {
  const { session } = app;
  const { scan } = session;
  const drawn = element("div", {}, (await answerView(app, answer, pack)).content);
  watchAnswer(drawn, signal, () => {
    show(warningIn(drawn));
  });
  const recheck = async (code: string) => {
    const answers = await app.check.answers(code, null);
    const fresh = answers[session.purpose ?? "holder"];
    if (session.answer !== answer || fresh.verdict?.overall !== "do-not-use") return;
    Object.assign(session, { answers, answer: fresh, checkedMs: Date.now() });
    drawn.replaceChildren((await answerView(app, fresh, pack)).content);
  };
  if (scan !== null && !isFresh(session.checkedMs)) void recheck(scan).catch(() => undefined);
}
