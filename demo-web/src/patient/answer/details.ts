// The row with a pack's journey.

import type { Verdict } from "@medproof/verify";
import type { Catalogue } from "@medproof/verify/explain";
import { row } from "@medproof/verify/ui/answer/row.js";
import { element } from "@medproof/verify/ui/dom.js";
import { under } from "../../shared/card/host.js";
import type { App } from "../app.js";
import type { Pack } from "../packs.js";
import { addRecall } from "../recall.js";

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
  const { scan = "", purpose = "holder" } = session.answer ?? {};
  // Only a bundle has names and events.
  const kept = session.carried?.[TYPE_OFFSET] === BUNDLE ? session.carried : pack?.bundle;
  const keep = async (bundle: Uint8Array) => {
    if (pack) await app.packs.change(pack, { bundle }).catch(() => false);
  };
  const renew = (bundle: Uint8Array) => {
    Object.assign(session, { answer: null, carried: bundle });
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
