import type { Assessment } from "@medproof/verify/answer";
import { watchExpiry } from "@medproof/verify/ui/answer/expiry.js";
import { nextStepTile } from "@medproof/verify/ui/answer/next_step.js";
import { answerPanel } from "@medproof/verify/ui/answer/panel.js";
import { watchDenials } from "@medproof/verify/ui/denials.js";
import { element } from "@medproof/verify/ui/dom.js";
import { hush } from "../aloud.js";
import { checkAgain, currentAnswer } from "../answer/in_hand.js";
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
    const { pack, answer: { replies } } = inHand;
    let wasDenied = false;
    const showNews = async () => {
      const stored = pack && (await app.packs.find(pack.id).catch(() => null));
      if (!stored || shown.signal.aborted) return;
      // The person may have said No in another tab, or taken it back.
      const isDenied = stored.replies?.denied === true;
      if (isDenied !== replies.denied && (isDenied || wasDenied)) checkAgain(app);
      else if (stored.news && stored.news !== pack.news) app.go("answer");
      wasDenied = isDenied;
    };
    app.news.addEventListener("renewed", () => void showNews(), { signal: shown.signal });
    watchDenials(() => void showNews(), shown.signal);
    await showNews();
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

/** Returns the screen of a question that needs more room than a tile. */
const screenFor = ({ question }: Assessment) => (question?.kind === "typing" ? "confirm" : question?.kind === "reading" ? "reading" : null);
