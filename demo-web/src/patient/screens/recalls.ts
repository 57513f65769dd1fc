import type { ListedMedicine, RecallSearch } from "@medproof/verify/answer";
import { nextStepTile } from "@medproof/verify/ui/answer/next_step.js";
import { panel } from "@medproof/verify/ui/answer/panel.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button, form, textField } from "@medproof/verify/ui/fields.js";
import { announceRecalls } from "@medproof/verify/ui/tabs.js";
import type { App, Shown } from "../app.js";
import { NotStarted } from "../check/check.js";

/** Lists the current recalls, and searches them by name and batch. */
export function recalls({ text, check }: App): Shown {
  const name = textField("recall-name", text.recallsName, text.recallsNameHint);
  const batch = textField("recall-batch", text.lot, text.printedBatchHint);
  const status = element("p", { class: "told", role: "status" });
  const results = element("div", { id: "recalls" });
  let latest = 0;
  // A result must not stand below other words than it is about.
  const clear = () => {
    latest += 1;
    batch.fail("");
    status.textContent = "";
    results.replaceChildren();
  };
  const show = (found: RecallSearch) => {
    const { length } = found.medicines;
    const more =
      length < found.total && button(text.recallsMore, "plain", () => void search(length * 2, length), "more-recalls");
    status.className = "away";
    status.textContent = found.headline;
    results.replaceChildren(
      panel(found),
      nextStepTile(found.next) ?? "",
      ...found.medicines.map(medicineTile),
      element("div", { class: "options" }, more),
    );
  };
  const search = async (limit: number, focused?: number): Promise<void> => {
    const run = ++latest;
    status.className = "told";
    status.textContent = text.checking;
    try {
      const found = await check.searchRecalls({ name: name.input.value, batch: batch.input.value, limit });
      announceRecalls();
      if (run !== latest) return;
      show(found);
      if (focused === 0) results.scrollIntoView();
      else if (focused) results.querySelectorAll<HTMLElement>(".listed")[focused]?.focus();
    } catch (cause) {
      if (run !== latest) return;
      clear();
      if (cause instanceof NotStarted || !batch.input.value.trim()) status.textContent = text.noStart;
      else batch.fail(text.printedBatchWrong);
    }
  };
  const fields = form(text.recallsSearch, () => void search(PAGE_SIZE, 0), name.whole, batch.whole);
  fields.addEventListener("input", clear);
  return { title: text.recallsTitle, content: [fields, status, results], enter: () => void search(PAGE_SIZE) };
}

function medicineTile({ tone, label, manufacturer, lines }: ListedMedicine): HTMLElement {
  return element(
    "section",
    { class: "tile listed", "data-tone": tone, tabindex: "-1" },
    element("h2", {}, label),
    manufacturer !== "" && element("p", { class: "origin" }, manufacturer),
    ...lines.map((line) => element("p", { class: "cause" }, line)),
  );
}

const PAGE_SIZE = 20;
