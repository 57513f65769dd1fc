// Asks for the printed batch, if the code names none and some batches have a warning.

import type { Assessment } from "../../answer/index.js";
import { element } from "../dom.js";
import { textField } from "../fields.js";
import { watchExpiry } from "./expiry.js";
import { toneShape } from "./panel.js";
import type { AnswerWords } from "./words/en.js";

/** Builds the tile with the field and its result. `assess` fails for a text that is no batch number. */
export function typedBatchTile(
  text: AnswerWords,
  { code, item }: Assessment,
  assess: (batch: string) => Assessment | Promise<Assessment>,
): HTMLElement | null {
  if (!item || item.batch !== null || !/^answer\.(listed|batches\.(?!unchecked))/.test(code)) return null;
  const field = textField("printed-batch", text.printedBatch, text.printedBatchHint);
  const result = element("div", { id: "batch-result", role: "status" });
  let shown = new AbortController();
  const clear = () => {
    shown.abort();
    shown = new AbortController();
    result.replaceChildren();
    field.fail("");
  };
  const compare = async () => {
    clear();
    const { signal } = shown;
    const answer = await assess(field.input.value);
    if (signal.aborted) return;
    result.replaceChildren(resultPanel(answer));
    result.scrollIntoView({ block: "nearest" });
    watchExpiry([answer], signal, clear);
  };
  const submit = element(
    "div",
    { class: "options" },
    element("button", { class: "plain", id: "compare-batch" }, text.compareBatch),
  );
  const tile = element("form", { class: "tile typed-batch" }, field.whole, submit, result);
  field.input.addEventListener("input", clear);
  tile.addEventListener("submit", (event) => {
    event.preventDefault();
    compare().catch(() => {
      field.fail(text.printedBatchWrong);
      field.input.focus();
    });
  });
  return tile;
}

function resultPanel(answer: Assessment): HTMLElement {
  const { lines, next } = answer;
  return element(
    "div",
    { class: `verdict ${answer.tone}` },
    toneShape(answer),
    element("h2", {}, answer.headline),
    ...lines.map((line) => element("p", { class: "cause" }, line)),
    next && answer.tone === "bad" && element("p", { class: "cause" }, element("strong", {}, next.title)),
    next && element("p", { class: "cause" }, next.text),
  );
}
