import { element, shape } from "../shared/dom.js";
import { filled } from "../shared/language.js";
import { type Judged, isRecorded, isUrgent } from "./judged.js";
import type { MyWords } from "./words/en.js";

/** How many medicines there are of each kind, the worst news first and as the heading. */
export function summary(text: MyWords, all: Judged[]): HTMLElement {
  const counts = KINDS.map(({ look, label, fits }) => ({ look, label, count: all.filter(fits).length })).filter(({ count }) => count > 0);
  const allGood = all.some(isRecorded) ? "allGoodRecorded" : "allGood";
  const [first, ...others] = counts.map(({ look, label, count }) => {
    const isAll = look === "ok" && count === all.length;
    return { look, line: filled(text[isAll ? allGood : label], { count }) };
  });
  const look = first?.look ?? "cannot-tell";
  return element("div", { class: `head ${look}`, id: "summary" }, shape(look), element("div", {},
    element("h2", {}, first?.line ?? ""), ...others.map(({ line }) => element("p", {}, line))));
}

const looks = (...severities: string[]) => ({ answer }: Judged) => severities.includes(answer.severity);

/** Each medicine is of one kind. What could not be checked is never counted as good. */
const KINDS: { look: string; label: keyof MyWords; fits: (one: Judged) => boolean }[] = [
  { look: "bad", label: "countUrgent", fits: isUrgent },
  { look: "warn", label: "countAsk", fits: looks("warn") },
  { look: "cannot-tell", label: "countUnchecked", fits: looks("cannot-tell", "unknown", "note") },
  { look: "bad", label: "countExpired", fits: (one) => looks("bad")(one) && !isUrgent(one) },
  { look: "ok", label: "countGood", fits: looks("ok") },
];
