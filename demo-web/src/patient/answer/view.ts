import type { Catalogue } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import { assess, type Assessment, soleReading } from "../../shared/answer/assess.js";
import { leafletButton, mayHaveLeaflet } from "../../shared/answer/leaflet_button.js";
import { nextStepTile, questionTile } from "../../shared/answer/next_step.js";
import { panel, proofLines, showRecall } from "../../shared/answer/panel.js";
import { hasJourney } from "../../shared/answer/rows.js";
import { type Summary, summarizeFailure, withDenial, withPrintedExpiry } from "../../shared/answer/summary.js";
import { element } from "../../shared/dom.js";
import { aloud } from "../aloud.js";
import type { App } from "../app.js";
import { coversDay } from "../hospital_record.js";
import type { Pack } from "../packs.js";
import { recallOrder } from "../recall.js";
import { lotsNotice } from "../recalled_lots.js";
import { actions } from "./actions.js";
import { withAge } from "./age.js";
import { howRow, journeyRow } from "./details.js";
import { medicineTile } from "./medicine_tile.js";
import { purposeRow, replyHandlers } from "./questions.js";

type Failure = "noAnswer" | "noNetwork" | "slowAnswer" | "refusedAnswer" | "longAnswer" | "noStart";

/** An answer, ready to be shown. */
export interface View {
  headline: string;
  tone: Summary["tone"];
  panel: HTMLElement;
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
  const { verdict } = answer;
  if (!verdict) return failureView(app, answer, failureOf(answer));
  const [catalogue, { fingerprint }] = await Promise.all([app.catalogue(), app.about()]);
  const { explanation, question, ...assessed } = assess(app, catalogue, verdict, soleReading(answer), app.session);
  const summary = withAge(app.text, assessed.summary, answer, pack?.isKept === true);
  const isAged = summary !== assessed.summary;
  return layout(app, answer, pack, {
    summary,
    panel: panelWithRecall(app, catalogue, answer, pack, summary),
    question: isAged ? null : openQuestion(app, question, pack),
    rows: [purposeRow(app), hasJourney(verdict) ? journeyRow(app, catalogue, pack, verdict) : null],
    how: howRow(app, catalogue, answer, explanation, fingerprint),
  });
}

/** Builds an answer without a verdict. */
export function failureView(app: App, answer: Answer | null, failure: Failure): View {
  const reading = answer?.scan.result === "read" ? answer.scan.readings[0] : undefined;
  const summary = withDenial(
    app.text,
    withPrintedExpiry(app, summarizeFailure(app.text, failure), reading),
    app.session.isDenied,
  );
  return layout(app, answer, null, { summary, panel: panel(summary) });
}

/** Builds the question, unless the hospital's record has answered it. */
function openQuestion(app: App, question: Assessment["question"], pack: Pack | null): HTMLElement | null {
  const { text, session } = app;
  if (question?.kind !== "day" || !coversDay(pack?.hospital, question.dispensedDay)) {
    return questionTile(app, question, session.confirmedDay, replyHandlers(app, pack));
  }
  return element(
    "section",
    { class: "tile next", id: "from-hospital" },
    element("h2", {}, text.hospitalGave),
    element("p", {}, text.hospitalGaveNext),
  );
}

function panelWithRecall(
  app: App,
  catalogue: Catalogue,
  answer: Answer,
  pack: Pack | null,
  summary: Summary,
): HTMLElement {
  const section = panel(summary, ...proofLines(app, catalogue, answer, summary, app.session.checkedMs));
  const order = answer.verdict && recallOrder(app, answer.verdict, answer.scan.readings[0], pack);
  // The red verdict does not wait for the order, which needs another request.
  if (order) void showRecall(section, catalogue, app.language, order);
  return section;
}

function layout(
  app: App,
  answer: Answer | null,
  pack: Pack | null,
  { summary, question, rows = [], how, ...parts }: Parts,
): View {
  const { primary, report, secondary } = actions(app, summary, pack);
  const step = question ?? nextStepTile(summary);
  const spoken = () =>
    [...content.querySelectorAll(SPOKEN)].map((line) => line.textContent).filter((line) => line !== "");
  const lots = answer && lotsNotice(app, soleReading(answer), answer.verdict, summary.tone);
  const leaflet =
    answer &&
    mayHaveLeaflet(answer) &&
    leafletButton(app.text, () => {
      app.go("leaflet");
    });
  const content: HTMLElement = element(
    "div",
    {},
    parts.panel,
    lots,
    step,
    medicineTile(app, answer, pack, summary),
    primary,
    element("div", { class: "tile menu" }, leaflet, ...rows, report, how ?? null),
    element("div", { class: "options" }, ...secondary, aloud(app, spoken)),
  );
  return { headline: summary.headline, tone: summary.tone, panel: parts.panel, content };
}

/** Names the most telling outcome of the requests. */
function failureOf({ attempts }: Answer): Failure {
  // A refused bucket is normal, and says nothing about why the check failed.
  const telling = attempts.filter(
    ({ asked, outcome }) => asked === "proof" || (asked === "bucket" && !outcome.startsWith("status")),
  );
  const has = (outcome: string) => telling.some((attempt) => attempt.outcome.startsWith(outcome));
  if (!navigator.onLine) return "noNetwork";
  if (has("status")) return "refusedAnswer";
  if (has("too-large")) return "longAnswer";
  return has("timeout") ? "slowAnswer" : "noAnswer";
}

const SPOKEN =
  "#headline, .cause, #recall > *, #unchecked, #saved-age, #recalled-lots > p, .next > :is(h2, p), #medicine";
