import { element, folded } from "../../shared/dom.js";
import { button, pairs, textField } from "../../shared/fields.js";
import { nameOf, numberOf } from "../../shared/hospital/fhir.js";
import { filled } from "../../shared/language.js";
import type { About, App, Question, Shown } from "../app.js";
import type { Line, Told } from "../round.js";
import { codeForm, untype } from "./code.js";
import { amountIn, lineItem, stateOf, titleOf } from "./line.js";
import { bornOf } from "./patient.js";
import { isPack } from "./patients.js";

/** Packs for one patient, scan by scan, until somebody says that this is all. */
export function give(app: App, about: About): Shown {
  const { text, language, go, endRound } = app;
  const { patient, scan } = about;
  if (!patient) throw new TypeError("a pack goes to somebody");
  const round = app.roundOf(patient);
  const name = nameOf(patient);
  const amount = textField("amount", text.giveAmount, text.giveAmountHint);
  const [told, list] = [element("p", { class: "told", role: "status" }), element("ul", { class: "packs", id: "round" })];
  const drawn = new Map<Line, [Line["progress"], unknown, HTMLElement]>();
  // What somebody types into a line is not taken away when another one changes.
  const itemOf = (line: Line): HTMLElement => {
    const [progress, cause, item] = drawn.get(line) ?? [];
    if (item && progress === line.progress && cause === line.cause) return item;
    const made = lineItem(app, round, line);
    drawn.set(line, [line.progress, line.cause, made]);
    return made;
  };
  const draw = (news?: Told) => {
    const items = round.lines.map(itemOf);
    if (items.some((item, at) => item !== list.children[at]) || items.length !== list.childElementCount) list.replaceChildren(...items);
    if (news) told.textContent = news.is === "twice" ? filled(text.lineTwice, { name: titleOf(app, news.line) }) : `${titleOf(app, news.line)}: ${stateOf(app, round, news.line)}`;
    // The nurse scans another box next, and still means only a part of it.
    if (news?.line.progress === "refused" && amount.input.value === "") amount.input.value = String(news.line.amount ?? "");
    // On a phone the list begins below the screen's edge, and nobody scrolls between two scans.
    if (news?.line.progress === "refused") itemOf(news.line).scrollIntoView({ block: "center" });
  };
  round.draw = draw;
  const take = (code: string) => {
    untype(code, amount.input);
    const typed = amount.input.value.trim();
    const count = amountIn(typed);
    amount.fail(typed !== "" && count === undefined ? text.lineAmountWrong : "");
    if (typed !== "" && count === undefined) return;
    void isPack(code).then((is) => {
      // Another wristband goes on with another patient.
      if (!is) return app.open(code);
      amount.input.value = "";
      round.take(code, count);
    }, (cause: unknown) => app.work(() => Promise.reject(cause)));
  };
  const finish = () => {
    if (round.open.length > 0) return go("ask", { question: ending });
    endRound();
    go("start");
  };
  draw();
  // A pack that was scanned before it was said to whom it goes.
  if (scan !== undefined) {
    delete about.scan;
    round.take(scan);
  }
  return {
    title: text.giveTitle,
    heading: filled(text.giveTo, { name }),
    content: [
      pairs([text.born, bornOf(patient, language)], [text.number, numberOf(patient)]),
      element("p", {}, text.giveIntro),
      element("div", { class: "ways" },
        button(text.giveDone, "main", finish, "finish"),
        button(text.doneRecords, "plain", () => go("patient", { patient }), "records")),
      amount.whole,
      told,
      list,
      folded(text.scansType, "type", ...codeForm(app, { label: text.giveField, hint: text.giveHint }, take)),
    ],
    take,
  };
}

/** What was asked about a pack and not answered: it was not given out. */
function ending({ text, endRound, replace, round }: App): Question {
  return {
    title: text.askRoundEnd,
    content: [element("p", {}, filled(text.askRoundEndDetail, { count: round?.open.length ?? 0 }))],
    yes: text.giveDone,
    act: () => {
      endRound();
      return Promise.resolve(replace("start"));
    },
  };
}
