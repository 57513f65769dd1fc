import { type Catalogue, explain } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import { element } from "../../shared/dom.js";
import { aloud } from "../aloud.js";
import type { App } from "../app.js";
import { dispensedDayOf, type Pack } from "../packs.js";
import { recallOrder } from "../recall.js";
import { actions } from "./actions.js";
import { howRow, journeyRow } from "./details.js";
import { medicineTile } from "./medicine_tile.js";
import { panel, proofLines, showRecall } from "./panel.js";
import { dayQuestion, isUndecided, purposeQuestion, purposeRow } from "./questions.js";
import { type Failure, type Summary, summarize, summarizeFailure, summarizeUnconfirmed, summarizeUndecided, withDenial, withPrintedExpiry } from "./summary.js";

/** An answer, ready to be shown. */
export interface View {
  headline: string;
  content: HTMLElement;
}

interface Parts {
  summary: Summary;
  panel: HTMLElement;
  /** Takes the place of the next step. */
  question?: HTMLElement | null;
  rows?: (HTMLElement | null)[];
  how?: HTMLElement;
}

/** Builds an answer: the verdict, the next step, the medicine, and then everything else. */
export async function answerView(app: App, answer: Answer, pack: Pack | null): Promise<View> {
  const { verdict, scan } = answer;
  if (!verdict) return failureView(app, answer, failureOf(answer));
  const [catalogue, { fingerprint }] = await Promise.all([app.catalogue(), app.about()]);
  const { session, language, text } = app;
  const purpose = session.purpose ?? "holder";
  const reading = scan.readings.length === 1 ? scan.readings[0] : undefined;
  // Before a choice, use a buyer's reasons: they state only facts, while a holder's include "not given to you".
  const facts = (session.purpose === null ? session.answers?.buyer.verdict : null) ?? verdict;
  const asksPurpose = isUndecided(session);
  const explanation = explain(catalogue, facts, { purpose, language, reading });
  const since = dispensedDayOf(verdict, purpose);
  const decided = () => (since === null || since === session.confirmedDay ? summarize(app, verdict, explanation, purpose) : summarizeUnconfirmed(app, since, explanation));
  const summary = withDenial(text, withPrintedExpiry(app, asksPurpose ? summarizeUndecided(app, facts, explanation) : decided(), reading), session.isDenied);
  const { identifier, level } = verdict.axes;
  const asksDay = since !== null && !asksPurpose && summary.tone !== "bad";
  return layout(app, answer, pack, {
    summary,
    panel: panelWithRecall(app, catalogue, answer, pack, summary),
    question: asksDay ? dayQuestion(app, pack, since) : asksPurpose && summary.tone === "note" ? purposeQuestion(app) : null,
    rows: [purposeRow(app), identifier === "registered" && level !== "product" ? journeyRow(app, catalogue, pack, verdict) : null],
    how: howRow(app, catalogue, answer, explanation, fingerprint),
  });
}

/** Builds an answer without a verdict. */
export function failureView(app: App, answer: Answer | null, failure: Failure): View {
  const reading = answer?.scan.result === "read" ? answer.scan.readings[0] : undefined;
  const summary = withDenial(app.text, withPrintedExpiry(app, summarizeFailure(app.text, failure), reading), app.session.isDenied);
  return layout(app, answer, null, { summary, panel: panel(summary) });
}

function panelWithRecall(app: App, catalogue: Catalogue, answer: Answer, pack: Pack | null, summary: Summary): HTMLElement {
  const section = panel(summary, ...proofLines(app, catalogue, answer, summary));
  const order = answer.verdict && recallOrder(app, answer.verdict, answer.scan.readings[0], pack);
  if (!order) return section;
  // The red verdict does not wait for the order, which needs another request.
  section.setAttribute("aria-busy", "true");
  const complete = async () => {
    const recall = await order;
    if (recall) showRecall(section, catalogue, app.language, recall);
    section.removeAttribute("aria-busy");
  };
  void complete();
  return section;
}

function layout(app: App, answer: Answer | null, pack: Pack | null, { summary, question, rows = [], how, ...parts }: Parts): View {
  const { primary, report, secondary } = actions(app, summary, pack);
  const next = summary.next && element("section", { class: "tile" }, element("h2", {}, summary.next.title), element("p", {}, summary.next.text));
  const step = question ?? next;
  step?.classList.add("next");
  // The panel of a good or an expired pack already names the date.
  const showsExpiry = summary.tone !== "ok" && !summary.headline.startsWith(app.text.causeExpired);
  const spoken = () => [...content.querySelectorAll(SPOKEN)].map((line) => line.textContent).filter((line) => line !== "");
  const content: HTMLElement = element("div", {}, parts.panel, step, medicineTile(app, answer, pack, showsExpiry), primary,
    element("div", { class: "tile menu" }, ...rows, report, how ?? null),
    element("div", { class: "options" }, ...secondary, aloud(app, spoken)));
  return { headline: summary.headline, content };
}

/** Names the most telling outcome of the requests. */
function failureOf({ attempts }: Answer): Failure {
  const has = (outcome: string) => attempts.some((attempt) => attempt.asked === "proof" && attempt.outcome.startsWith(outcome));
  if (!navigator.onLine) return "noNetwork";
  if (has("status")) return "refusedAnswer";
  if (has("too-large")) return "longAnswer";
  return has("timeout") ? "slowAnswer" : "noAnswer";
}

const SPOKEN = "#headline, .cause, #recall > *, #unchecked, #saved-age, .next > :is(h2, p), #medicine";
