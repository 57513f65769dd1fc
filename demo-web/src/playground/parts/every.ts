import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "../app.js";
import type { Attempt } from "../attempt.js";
import { hex } from "../compared.js";
import { type Tally, changeEvery } from "../every.js";
import { CHECKS } from "../judge.js";

/** Changes every bit of the honest answer, and counts which check refused how many. */
export function every(app: App, honest: Attempt): HTMLElement {
  const { text, verifier } = app;
  const label = filled(text.everyStart, { count: number(app, honest.answer.proof.length * 8) });
  const [told, counts] = [element("p", { class: "told", role: "status" }), element("div", {})];
  let running: AbortController | null = null;
  const show = (tally: Tally) => {
    counts.replaceChildren(...progress(app, tally), list(app, honest, tally.accepted));
    if (tally.done === tally.all) told.textContent = tally.accepted.length > 0 ? text.everySome : text.everyNone;
    // Another pack may be in hand by now.
    if (!counts.isConnected) running?.abort();
  };
  const start = button(label, "plain", () => {
    if (running) return running.abort();
    running = new AbortController();
    [told.textContent, start.textContent] = ["", text.everyStop];
    void changeEvery(verifier, honest.answer, show, running.signal).finally(() => ([running, start.textContent] = [null, label]));
  }, "every");
  return element("div", {}, element("p", {}, text.everyIntro), start, told, counts);
}

function progress(app: App, { done, all, refused, accepted }: Tally): HTMLElement[] {
  const { text } = app;
  const count = (label: string, value: number) => filled(label, { count: number(app, value) });
  const rows = CHECKS.filter((check) => refused.has(check)).map((check) =>
    element("tr", {}, element("th", { scope: "row" }, text[check]), element("td", { class: "count" }, number(app, refused.get(check) ?? 0))));
  return [
    element("progress", { max: String(all), value: String(done), "aria-label": text.everyTitle }),
    element("p", {}, filled(text.everyProgress, { done: number(app, done), count: number(app, all) })),
    element("p", {}, element("strong", { id: "every-refused" }, count(text.everyRefused, done - accepted.length)), " · ",
      element("strong", { id: "every-accepted" }, count(text.everyAccepted, accepted.length))),
    element("table", {},
      element("thead", {}, element("tr", {}, element("th", { scope: "col" }, text.everyBy), element("th", { scope: "col", class: "count" }, text.everyCount))),
      element("tbody", {}, ...rows)),
  ];
}

/** Where the bits lie whose change nothing noticed. */
function list({ text, fields: words }: App, { answer, message }: Attempt, accepted: number[]): HTMLElement {
  const fields = message.groups.flatMap((group) => group.fields);
  const bytes = [...new Set(accepted.map((bit) => bit >> 3))].slice(0, MOST);
  return element("ul", {}, ...bytes.map((at) => {
    const field = fields.find(({ start, length }) => at >= start && at < start + length);
    return element("li", {}, `${field ? words[field.name] : ""}. ${filled(text.byte, { number: at + 1, value: hex(answer.proof[at] ?? 0) })}`);
  }));
}

const number = ({ language }: App, value: number) => new Intl.NumberFormat(language).format(value);

/** More than these nobody reads. */
const MOST = 20;
