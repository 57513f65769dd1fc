import { leafletButton, mayHaveLeaflet } from "@medproof/verify/ui/answer/leaflet_button.js";
import {
  alternativeRows,
  nextStepTile,
  officialLookup,
  type OnChoice,
  questionTile,
} from "@medproof/verify/ui/answer/next_step.js";
import { namedPanel, panel } from "@medproof/verify/ui/answer/panel.js";
import { row } from "@medproof/verify/ui/answer/row.js";
import { typedBatchTile } from "@medproof/verify/ui/answer/typed_batch.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { hasJourney, howChecked } from "../../shared/answer/rows.js";
import { under } from "../../shared/card/host.js";
import { setting } from "../../shared/setting.js";
import { aloud } from "../aloud.js";
import type { App } from "../app.js";
import { medicineOf } from "../medicine.js";
import { actions } from "./actions.js";
import { journeyRow } from "./details.js";
import { checkAgain, choose, type InHand } from "./in_hand.js";
import { medicineTile } from "./medicine_tile.js";

/** Builds an answer: the verdict, the question or the next step, the medicine, and then everything else. */
export async function answerView(app: App, inHand: InHand): Promise<HTMLElement> {
  const { text } = app;
  const { answer, evidence, pack } = inHand;
  const [catalogue, { fingerprint }] = await Promise.all([app.catalogue(), app.about()]);
  const { primary, report, secondary } = actions(app, inHand);
  const onChoice: OnChoice = (choice) => choose(app, choice);
  const verdict = evidence?.verdict ?? null;
  const how = howChecked(app, catalogue, answer, evidence, { fingerprint });
  const spoken = () =>
    [...content.querySelectorAll(SPOKEN)].map((line) => line.textContent).filter((line) => line !== "");
  const content: HTMLElement = element(
    "div",
    {},
    namedPanel(app, answer, medicineOf(app.language, answer, pack) ?? (pack?.label || null)),
    questionTile(answer, onChoice) ??
      nextStepTile(answer.next, officialLookup(text, answer, setting("official-lookup"))),
    typedBatchTile(text, answer, (batch) => app.check.assessBatch(answer, batch)),
    // The register has nothing to compare an unknown medicine with, so saving it matters more.
    ...(answer.tone === "unknown" ? [primary, medicineTile(app, inHand)] : [medicineTile(app, inHand), primary]),
    element(
      "div",
      { class: "tile menu" },
      mayHaveLeaflet(answer) && leafletButton(text, () => app.go("leaflet")),
      ...alternativeRows(text, answer.alternatives, onChoice),
      verdict && hasJourney(verdict) && journeyRow(app, catalogue, pack, verdict),
      report,
      how && row("shield", text.how, "how", under(how)),
    ),
    element("div", { class: "options" }, ...secondary, aloud(app, spoken)),
  );
  return content;
}

/** Builds the screen for a verifier that did not start. */
export function notStartedView(app: App): HTMLElement {
  const { text } = app;
  const [detail, next] =
    "WebAssembly" in globalThis ? [text.noStartDetail, text.noStartNext] : [text.noWasmDetail, text.noWasmNext];
  return element(
    "div",
    {},
    panel({ tone: "cannot-tell", headline: text.noStart, lines: [detail] }),
    nextStepTile({ title: text.next, text: next }),
    element(
      "div",
      { class: "primary" },
      button(text.recheck, "main", () => checkAgain(app), "recheck"),
    ),
    element(
      "div",
      { class: "options" },
      button(text.again, "plain", () => app.go("start"), "again"),
    ),
  );
}

const SPOKEN = "#headline, .cause, .next > :is(h2, p), #medicine";
