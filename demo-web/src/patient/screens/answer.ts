import type { Assessment } from "@medproof/verify/answer";
import { isFromNode, watchExpiry } from "@medproof/verify/ui/answer/expiry.js";
import { nextStepTile } from "@medproof/verify/ui/answer/next_step.js";
import { answerPanel } from "@medproof/verify/ui/answer/panel.js";
import { watchRecords, watchWarnings } from "@medproof/verify/ui/tabs.js";
import { element } from "@medproof/verify/ui/dom.js";
import { hush } from "../aloud.js";
import { checkAgain, currentAnswer, type InHand } from "../answer/in_hand.js";
import { answerView, notStartedView } from "../answer/view.js";
import type { App, Shown } from "../app.js";

/** The answer about the pack in hand, and what can be done with it. */
export function answer(app: App): Shown {
  const { text } = app;
  const told = element("p", { role: "status", class: "told" }, text.checking);
  const early = element("div", { id: "early", "aria-busy": "true" });
  const body = element("div", { id: "answer" });
  const shown = new AbortController();
  const announce = (headline: string) => {
    told.className = "away";
    if (told.textContent !== headline) told.textContent = headline;
  };
  // The verdict does not wait for names and recall details. It has no buttons yet, so the full answer swallows no press.
  const onVerdict = (verdict: Assessment) => {
    if (screenFor(verdict)) return;
    announce(verdict.headline);
    early.replaceChildren(answerPanel(app, verdict), nextStepTile(verdict.next) ?? "");
  };
  const show = (headline: string, view: HTMLElement) => {
    announce(headline);
    early.remove();
    body.replaceChildren(view);
    body.dispatchEvent(new CustomEvent("answered"));
  };
  const run = async () => {
    const inHand = await currentAnswer(app, { onVerdict });
    if (shown.signal.aborted) return;
    const screen = screenFor(inHand.answer);
    if (screen) return app.go(screen, true);
    show(inHand.answer.headline, await answerView(app, inHand));
    watchExpiry([inHand.answer], shown.signal, () => app.go("answer"));
    await followChanges(app, inHand, shown.signal);
  };
  return {
    title: text.answerTitle,
    content: [told, early, body],
    enter: () => void run().catch(() => show(text.noStart, notStartedView(app))),
    leave: () => {
      shown.abort();
      hush();
    },
  };
}

/** Shows the answer anew when another tab, a background check or the connection changes what it rests on. */
async function followChanges(app: App, { pack, answer }: InHand, signal: AbortSignal): Promise<void> {
  let was = { isDenied: false, isKept: false };
  const compare = async () => {
    const stored = pack && (await app.packs.find(pack.id).catch(() => null));
    if (signal.aborted) return;
    const now = { isDenied: stored?.replies?.denied === true, isKept: stored?.isKept === true };
    // A No that could not be stored has not been taken back.
    const hasOtherReply = stored && now.isDenied !== answer.replies.denied && (now.isDenied || was.isDenied);
    if (hasOtherReply || (was.isKept && !now.isKept)) checkAgain(app);
    else if (stored?.news && stored.news !== pack?.news) app.go("answer");
    was = now;
  };
  app.news.addEventListener("renewed", () => void compare(), { signal });
  watchRecords(() => void compare(), signal);
  watchWarnings(() => [answer], () => checkAgain(app), signal);
  if (answer.item && !isFromNode(answer) && !app.session.carried) addEventListener("online", () => checkAgain(app), { signal });
  await compare();
}

/** Returns the screen of a question that needs more room than a tile. */
const screenFor = ({ question }: Assessment) => (question?.kind === "typing" ? "confirm" : question?.kind === "reading" ? "reading" : null);
