import type { Assessment } from "@medproof/verify/answer";
import { listLines } from "@medproof/verify/ui/answer/list_lines.js";
import { productCode } from "@medproof/verify/ui/answer/medicine.js";
import { toneShape } from "@medproof/verify/ui/answer/panel.js";
import { type Child, element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { unbroken } from "@medproof/verify/ui/unbroken.js";
import { digitsIn } from "@medproof/verify/ui/scan/digits.js";
import type { App } from "./app.js";
import type { ManyResult } from "./check/calls.js";
import { shortened } from "./code_view.js";
import { screenWords } from "./words/screens/index.js";

/** Builds the list of answers, the most urgent first. Good packs share one row per medicine. */
export function severalResults(
  app: App,
  { answers, order, contents }: ManyResult,
  onConfirm: (index: number) => void,
): HTMLElement {
  const text = screenWords(app);
  const listed = order.filter((index) => answers[index]?.tone !== "ok");
  const rows = listed.slice(0, MAX_ROWS).map((index) => {
    const answer = answers[index];
    if (!answer) return null;
    const { item, question, scan } = answer;
    const headline = !item && digitsIn(scan)?.result === "letters" ? text.digitsOnly : answer.headline;
    // The answer about one of two packs with the same code knows nothing of its twin, and could be green.
    const canOpen =
      item && !answers.some((other) => other !== answer && (item.serial ?? item.sscc) && other.item?.id === item.id);
    const action =
      question?.kind === "typing"
        ? confirmButton(app, answer, () => onConfirm(index))
        : canOpen && openButton(app, answer, text.severalOpen);
    const label = item?.product ? element("p", { class: "hint values" }, labelOf(app, answer)) : null;
    return row(app, { ...answer, headline }, [...listLines(answer), label], action);
  });
  return element(
    "div",
    {},
    ...contents.map(({ complete, sscc, seen, children }) =>
      element(
        "p",
        { class: "notice" },
        filled(complete ? text.severalComplete : text.severalIncomplete, { sscc, seen, count: children }),
      ),
    ),
    element("ul", { class: "packs" }, ...rows, ...goodRows(app, answers)),
    listed.length > MAX_ROWS && element("p", {}, filled(text.severalMore, { count: listed.length - MAX_ROWS })),
    element("p", { class: "hint" }, text.limits),
  );
}

function goodRows(app: App, answers: Assessment[]): HTMLElement[] {
  const groups = new Map<string, [Assessment, ...Assessment[]]>();
  for (const answer of answers.filter(({ tone }) => tone === "ok")) {
    const key = `${answer.item?.product ?? answer.item?.id} ${answer.code}`;
    const group = groups.get(key);
    if (group) group.push(answer);
    else groups.set(key, [answer]);
  }
  return [...groups.values()].slice(0, MAX_ROWS).map((group) => {
    const common = group[0].lines.filter((line) => group.every(({ lines }) => lines.includes(line)));
    const buttons = answers.length > MAX_OPENABLE ? [] : group.map((answer) => openButton(app, answer));
    const headline = filled(screenWords(app).severalGood, { count: group.length });
    return row(app, { ...group[0], headline }, listLines({ ...group[0], lines: common }), ...buttons);
  });
}

function row(app: App, answer: Assessment, lines: Child[], ...buttons: Child[]): HTMLElement {
  const code = productCode(answer.item);
  const name = answer.medicine?.label ?? (code ? `${app.text.codeProduct} ${code}` : labelOf(app, answer));
  return element(
    "li",
    { class: answer.tone },
    element(
      "div",
      { class: "head" },
      toneShape(answer),
      element("div", {}, element("h3", {}, ...unbroken(name)), element("p", { class: "status" }, answer.headline)),
    ),
    element("div", { class: "findings" }, ...lines),
    buttons.some(Boolean) && element("div", { class: "options" }, ...buttons),
  );
}

/** Returns the serial number, or whatever else tells the items apart. */
function labelOf({ text }: App, { item, scan, question }: Assessment): string {
  const batch = item?.batch && `${text.codeLot} ${item.batch}`;
  const number =
    question?.kind === "typing"
      ? [item?.serial ?? item?.sscc, batch].filter(Boolean).join(" · ")
      : (item?.serial ?? item?.sscc);
  return shortened(number || batch || productCode(item) || scan);
}

function openButton(app: App, answer: Assessment, label?: string): HTMLElement {
  const name = filled(screenWords(app).severalOpenPack, { code: labelOf(app, answer) });
  const { purpose, compared } = answer.replies;
  const open = button(label ?? name, "plain open", () => void app.open(answer.scan, { purpose, compared }));
  open.setAttribute("aria-label", name);
  return open;
}

function confirmButton(app: App, answer: Assessment, onConfirm: () => void): HTMLElement {
  const { severalConfirm } = screenWords(app);
  const confirm = button(severalConfirm, "plain", onConfirm);
  confirm.setAttribute("aria-label", `${severalConfirm}: ${labelOf(app, answer)}`);
  return confirm;
}

const MAX_ROWS = 200;
/** In a longer list, the good packs get no button each. */
const MAX_OPENABLE = 20;
