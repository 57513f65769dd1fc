import type { Severity } from "@medproof/verify/explain";
import { element, shape } from "../../shared/dom.js";
import { button, form, textField } from "../../shared/fields.js";
import { nameOf } from "../../shared/hospital/fhir.js";
import { sentences } from "../../shared/hospital/problem.js";
import { filled } from "../../shared/language.js";
import type { App } from "../app.js";
import { judged } from "../judged.js";
import { codeOf, medicineName } from "../names.js";
import type { Line, Progress, Round } from "../round.js";
import type { ConsoleWords } from "../words/en.js";

/** One pack that goes to a patient: what became of it, and what can be done about it. */
export function lineItem(app: App, round: Round, line: Line): HTMLElement {
  const { text } = app;
  const [severity] = LOOKS[line.progress];
  const about = element("div", {}, element("h2", {}, titleOf(app, line)), element("p", {}, stateOf(app, round, line)));
  const item = element("li", { class: severity, "data-progress": line.progress }, element("div", { class: `head ${severity}` }, shape(severity), about),
    ...[amountOf(text, line), ...causeOf(text, line)].map((words) => words && element("p", {}, words)), ...ways(app, round, line));
  // Why the node says no is known in words a moment later.
  if (line.seen && !line.cause && (line.progress === "refused" || line.progress === "doubt")) {
    void judged(app, line.seen).then(({ explanation, reasons }) => {
      about.append(...[explanation.overall, ...reasons].map(({ title }) => element("p", {}, title)));
    });
  }
  return item;
}

/** What became of a pack, in a few words. */
export function stateOf({ text }: App, round: Round, { progress, errand }: Line): string {
  const [, label] = LOOKS[progress];
  return filled(progress === "given" && errand?.dispensing?.ledger ? text.lineWaits : text[label], { name: nameOf(round.patient) });
}

/** What a pack is called: by its medicine, as soon as that is known. */
export function titleOf({ text, language }: App, { seen, scan }: Line): string {
  if (!seen) return scan.replace(/^\][A-Za-z]\d/, "").replaceAll("\u001d", " ");
  const { medicine, reading } = seen;
  const name = medicine ? medicineName(medicine, language) : codeOf(reading?.products[0] ?? "");
  return `${name}, ${text.packIdentity} ${reading?.serial ?? ""}`;
}

/** How many units somebody wrote; nothing if that is no number. */
export function amountIn(typed: string): number | undefined {
  // Chinese input methods type full-width digits.
  const digits = typed.normalize("NFKC");
  const count = /^\d{1,5}$/.test(digits) ? Number(digits) : 0;
  return count >= 1 && count <= MOST ? count : undefined;
}

function amountOf(text: ConsoleWords, { amount, progress, errand }: Line): string | null {
  const whole = amount === undefined ? (errand?.dispensing?.amount ?? 0) : 0;
  if (whole > 1) return filled(text.lineWhole, { count: whole });
  return amount !== undefined && errand && progress !== "refused" ? filled(text.lineAmount, { count: amount }) : null;
}

function causeOf(text: ConsoleWords, { cause }: Line): string[] {
  if (cause === undefined) return [];
  const { title, detail, next } = sentences(text, cause);
  return [title, detail, next].filter(Boolean);
}

function ways(app: App, round: Round, line: Line): (HTMLElement | null)[] {
  const { text, rights, go } = app;
  const { progress, seen, errand } = line;
  if (progress === "amount") return [howMany(app, round, line)];
  const inspect = seen && button(text.lineLook, "plain", () => go("pack", { scan: line.scan }));
  const buttons = [
    progress === "doubt" && button(text.lineAnyway, "main", () => round.goOn(line)),
    progress === "pause" && button(filled(text.linePauseYes, { name: nameOf(round.patient) }), "main", () => round.goOn(line)),
    progress === "failed" && button(text.openSend, "main", () => round.goOn(line)),
    progress === "given" && errand && rights.may("post /v1/dispensings/undo") && button(text.deedUndo, "plain", () => round.takeBack(line)),
    ["refused", "doubt"].includes(progress) && inspect,
  ].filter((way) => way instanceof HTMLElement);
  return [buttons.length > 0 ? element("div", { class: "ways" }, ...buttons) : null];
}

/** Of a box that is open somebody says how much goes to this patient. */
function howMany({ text, open }: App, round: Round, line: Line): HTMLElement {
  const left = line.seen?.verdict.axes.quantity_left ?? 0;
  const field = textField(`amount-${line.number}`, filled(text.lineHowMany, { count: left }), "");
  const send = () => {
    const typed = field.input.value.trim();
    // A slow scanner typed a wristband here: the next number must not go to this patient.
    if (/^[A-Za-z]/.test(typed)) return open(typed);
    const count = amountIn(typed);
    if (count === undefined || count > left) return field.fail(count === undefined ? text.lineAmountWrong : filled(text.lineTooMany, { count: left }));
    round.goOn(line, count);
  };
  queueMicrotask(() => field.input.focus());
  return form(text.deedDispense, send, field.whole);
}

const LOOKS: Record<Progress, [Severity, keyof ConsoleWords]> = {
  asked: ["note", "lineAsked"],
  amount: ["warn", "lineOpened"],
  doubt: ["warn", "lineDoubt"],
  pause: ["warn", "linePause"],
  given: ["ok", "lineGiven"],
  refused: ["bad", "lineRefused"],
  failed: ["warn", "lineFailed"],
  back: ["note", "lineBack"],
};

/** What a box can hold, as the ledger counts it. */
const MOST = 65_535;
