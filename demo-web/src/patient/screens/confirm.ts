import { productCode } from "@medproof/verify/ui/answer/medicine.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { isoDate, formatDate } from "@medproof/verify/ui/iso_date.js";
import { choose } from "../answer/in_hand.js";
import type { App, Shown } from "../app.js";
import { inGroups } from "../code_view.js";

/** Asks the person to compare a typed code with the pack, in large type. */
export function confirm(app: App): Shown {
  const {
    text,
    session: { answer, evidence },
  } = app;
  if (answer?.question?.kind !== "typing")
    return { title: text.answerTitle, content: [], enter: () => app.go("answer", true) };
  const { headline, lines, question, item, tone, recall, recalledBatches } = answer;
  // Show what was typed. The item may have the register's batch and date.
  const [reading] = evidence?.scan.readings ?? [];
  const expiry = formatDate(app.language, isoDate(reading?.expiry_day));
  const line = (name: string, value: string | null | undefined) =>
    value ? element("div", {}, element("dt", {}, name), element("dd", {}, ...inGroups(value))) : null;
  return {
    title: headline,
    content: [
      element(
        "div",
        { id: "findings", class: tone === "bad" || recall || recalledBatches.length > 0 ? "notice bad" : "" },
        ...lines.map((words) => element("p", { class: "cause" }, words)),
      ),
      element(
        "dl",
        { class: "compare" },
        line(text.codeSerial, item?.serial),
        line(text.codeLot, reading?.lot),
        line(text.codeUnit, item?.sscc),
        expiry && element("div", {}, element("dt", {}, text.codeExpiry), element("dd", {}, expiry)),
        line(text.codeProduct, productCode(item)),
      ),
      element(
        "section",
        { class: "tile" },
        element("h2", {}, question.text),
        ...question.hints.map((hint) => element("p", { class: "hint" }, hint)),
      ),
      element(
        "div",
        { class: "ways" },
        ...question.choices.map((choice) =>
          button(choice.label, "main", () => choose(app, choice), `confirm-${choice.kind}`),
        ),
        button(text.confirmNo, "plain", () => app.go("type", true), "confirm-no"),
      ),
    ],
  };
}
