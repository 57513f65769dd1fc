import { element } from "@medproof/verify/ui/dom.js";
import { button, form, isRight, textField } from "@medproof/verify/ui/fields.js";
import type { App, Shown } from "../app.js";
import { codeIn } from "../visit.js";

/** Why nobody is here: nobody was, a code was refused, the time was over, somebody left. */
export type Why = "new" | "refused" | "ended" | "left";

/** What this page is, and how a patient gets in. */
export function welcome({ text, enter, go }: App, why: Why): Shown {
  const code = textField("code", text.codeField, text.codeHint);
  const problems = element("div", {});
  const send = () => {
    const typed = codeIn(code.input.value);
    if (typed) return enter(typed);
    isRight(text, problems, [code, text.codeMissing]);
  };
  const notices = { refused: [text.refused, text.refusedNext], ended: [text.ended, text.endedNext], left: [text.left, text.leftNext] };
  const [first, ...others] = why === "new" ? [] : notices[why];
  return {
    title: first ?? text.welcomeTitle,
    content: [
      problems,
      ...others.map((line) => element("p", { class: "notice" }, line)),
      element("p", {}, text.welcomeWhat),
      element("h2", {}, text.welcomeHow),
      element("ol", { class: "steps" }, ...[text.stepAsk, text.stepScan, text.stepSee].map((step) => element("li", {}, step))),
      form(text.codeSend, send, code.whole),
      button(text.checkTitle, "link", () => go("check"), "way-check"),
    ],
  };
}
