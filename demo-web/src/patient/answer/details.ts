// The rows below an answer, which open when pressed.

import type { Opened, Verdict } from "@medproof/verify";
import type { Catalogue, Explanation } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import { howChecked, row } from "../../shared/answer/rows.js";
import { under } from "../../shared/card/host.js";
import { element } from "../../shared/dom.js";
import type { App } from "../app.js";
import { namedBy } from "../medicine.js";
import type { Pack } from "../packs.js";
import { addRecall } from "../recall.js";

/** Builds the row with every reason, every check, the limits of the proof and its source. */
export function howRow(
  { text }: App,
  catalogue: Catalogue,
  answer: Answer,
  explanation: Explanation,
  fingerprint: string,
): HTMLElement {
  return row("shield", text.how, "how", under(howChecked(text, catalogue, answer, explanation, { fingerprint })));
}

/** Builds the row with the pack's journey. Its code is loaded when the row is opened. */
export function journeyRow(app: App, catalogue: Catalogue, pack: Pack | null, verdict: Verdict): HTMLElement {
  const placeholder = element("p", {}, app.text.checking);
  const details = row("route", app.text.happened, "timeline", placeholder);
  details.addEventListener(
    "toggle",
    () => {
      journey(app, catalogue, pack, verdict).then(
        (content) => {
          placeholder.replaceWith(under(content));
        },
        () => {
          placeholder.textContent = app.text.noStart;
        },
      );
    },
    { once: true },
  );
  return details;
}

async function journey(app: App, catalogue: Catalogue, pack: Pack | null, verdict: Verdict): Promise<HTMLElement> {
  const { session, language, text } = app;
  const [scan, purpose] = [session.answer?.code ?? session.scan ?? "", session.purpose ?? "holder"];
  // Only a bundle has names and events.
  const kept = session.carried?.[TYPE_OFFSET] === BUNDLE ? session.carried : pack?.bundle;
  const keep = async (bundle: Uint8Array, { product }: Opened) => {
    if (pack && product) await app.packs.change(pack, { bundle, ...namedBy(product) }).catch(() => false);
  };
  const renew = (answer: Answer) => {
    Object.assign(session, { answer, answers: null, checkedMs: Date.now() });
    app.go("answer");
  };
  const [{ historyContent }, anchor] = await Promise.all([import("../../shared/card/history.js"), app.anchor()]);
  return historyContent({
    words: text,
    catalogue,
    language,
    anchor,
    nodes: [...app.nodes],
    scan,
    purpose,
    verdict,
    renew,
    kept,
    keep,
    complete: async (opened, reading) => addRecall(app, opened, reading, pack),
  });
}

const TYPE_OFFSET = 4;
const BUNDLE = 12;
