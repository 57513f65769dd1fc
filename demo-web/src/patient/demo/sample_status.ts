import type { Purpose } from "@medproof/verify";
import { explain, type Severity } from "@medproof/verify/explain";
import { summarize, withDenial, withPrintedExpiry } from "../../shared/answer/summary.js";
import type { App } from "../app.js";
import { packId } from "../packs.js";

/** The verified state of a sample pack. */
export interface SampleStatus {
  tone: Severity;
  /** The answer's headline, without its advice. */
  caption: string;
  /** The number of the lot's state, as in `docs/events.md`. */
  lotState: number | null;
}

/** A buyer's verdict needs no further question, so one press gives a final answer. */
export const PURPOSE: Purpose = "buyer";

/** Verifies the samples with one proof. The answer screen's own functions word the result, so the two cannot disagree. */
export async function checkSamples(app: App, scans: string[]): Promise<SampleStatus[]> {
  const [answer, catalogue, stored] = await Promise.all([
    app.check.several(scans, PURPOSE),
    app.catalogue(),
    app.packs.all().catch(() => []),
  ]);
  const locale = { language: app.language, text: { ...app.text, buyerStop: "{cause}", holderStop: "{cause}" } };
  return (answer.verdicts ?? []).map((verdict, index) => {
    const read = answer.scans[index];
    const reading = read?.readings[0];
    const isDenied =
      read !== undefined &&
      stored.some((pack) => pack.isDenied === true && pack.id === packId(scans[index] ?? "", read));
    const summary = summarize(
      locale,
      verdict,
      explain(catalogue, verdict, { purpose: PURPOSE, language: app.language, reading }),
      PURPOSE,
    );
    const { tone, headline } = withDenial(locale.text, withPrintedExpiry(locale, summary, reading), isDenied);
    return { tone, caption: headline, lotState: verdict.axes.states.lot };
  });
}
