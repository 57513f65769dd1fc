import type { Assessment } from "@medproof/verify/answer";
import type { PanelContent } from "@medproof/verify/ui/answer/panel.js";
import { announceWarning, watchRecords, watchWarnings } from "@medproof/verify/ui/tabs.js";
import type { App } from "./app.js";
import type { Pack } from "./packs.js";
import { isPending, recheck } from "./watch.js";
import { keptWords } from "./words/kept/index.js";

/** A saved medicine. */
export interface Saved {
  pack: Pack;
  /** Null if the verifier did not start. */
  answer: Assessment | null;
  /** The answer, or the placeholder to show instead. */
  status: PanelContent;
}

/** Assesses the saved medicines, the most urgent first. While a check is pending, only warnings show. */
export async function loadSaved(app: App): Promise<Saved[]> {
  const text = keptWords(app);
  const wasPending = isPending();
  // Equally urgent medicines must not change places after each check.
  const packs = (await app.packs.kept()).sort((left, right) => left.id.localeCompare(right.id));
  const placeholder = (headline: string): PanelContent => ({ tone: "cannot-tell", headline, lines: [] });
  const overview = packs.length > 0 ? await app.check.assessSaved(packs).catch(() => null) : null;
  if (!overview) return packs.map((pack) => ({ pack, answer: null, status: placeholder(text.noStart) }));
  return overview.order.flatMap((index) => {
    const pack = packs[index];
    const answer = overview.answers[index];
    if (!pack || !answer) return [];
    const isHidden = (wasPending || isPending()) && answer.tone !== "bad" && answer.tone !== "warn";
    return { pack, answer, status: isHidden ? placeholder(text.cabinetPending) : answer };
  });
}

/** Calls `draw` whenever the saved medicines may have changed, until `signal` aborts. An overtaken result is dropped. */
export function watchSaved(app: App, signal: AbortSignal, draw: (saved: Saved[]) => void): void {
  let latest = 0;
  let shown: Assessment[] = [];
  const load = async () => {
    const run = ++latest;
    const saved = await loadSaved(app);
    if (run !== latest || signal.aborted) return;
    const earlier = shown;
    shown = saved.flatMap(({ answer }) => answer ?? []);
    for (const now of shown)
      if (earlier.some(({ scan, tone }) => scan === now.scan && tone !== now.tone)) announceWarning(now);
    draw(saved);
  };
  app.news.addEventListener("renewed", () => void load(), { signal });
  watchRecords(() => void load(), signal);
  watchWarnings(
    () => shown,
    () => void recheck(app),
    signal,
  );
  void load();
}
