import { element } from "@medproof/verify/ui/dom.js";
import { choices, form, isRight, pairs } from "@medproof/verify/ui/fields.js";
import { choose } from "../answer/in_hand.js";
import type { App, Shown } from "../app.js";
import { shortened } from "../code_view.js";

/** Asks which reading of an ambiguous code is printed on the pack. None is preselected. */
export function reading(app: App): Shown {
  const { text, session } = app;
  const question = session.answer?.question;
  if (question?.kind !== "reading") return { title: text.answerTitle, content: [], enter: () => app.go("answer", true) };
  const options = question.choices.map((choice, index) =>
    ({ choice, value: choice.kind === "reading" ? String(index) : "none", label: choice.label, hint: choice.hint ?? "" }));
  const asked = choices("radio", "reading", element("legend", { class: "away" }, question.text), options);
  const problems = element("div", {});
  const send = () => {
    const chosen = options.find(({ value }) => asked.chosen().includes(value));
    if (isRight(text, problems, [asked, chosen ? "" : text.readingMissing]) && chosen) choose(app, chosen.choice);
  };
  return {
    title: question.text,
    content: [problems, ...question.hints.map((hint) => element("p", {}, hint)), element("div", { class: "tile medicine" }, pairs([text.codeRead, shortened(session.scan ?? "")])),
      form(text.goOn, send, asked.whole)],
  };
}
