import { element } from "@medproof/verify/ui/dom.js";
import { choices, form, isRight } from "@medproof/verify/ui/fields.js";
import { isInAppBrowser } from "@medproof/verify/ui/in_app_browser.js";
import { download } from "../../shared/download.js";
import { dayOf } from "../../shared/hospital/days.js";
import type { About, App, Shown } from "../app.js";
import { fieldsOf } from "../fields.js";
import { nameIn } from "../items.js";
import { ownOutcome, shownFields } from "../showing.js";

/** Chooses single fields of one record, and saves them with their proof. */
export function show(app: App, { entry }: About): Shown {
  const { text, language, node, work } = app;
  if (!entry) throw new TypeError("there is a record");
  const fields = fieldsOf(entry);
  const chosen = choices("checkbox", "field", element("legend", {}, text.showFields), fields.map(({ label, path, value }) =>
    ({ value: path, label: text[label], hint: dayOf(value, language), isChosen: label === "fieldWhat" || label === "fieldWhen" })));
  const [problems, told] = [element("div", {}), element("p", { class: "told", role: "status" })];
  const save = async (paths: string[]) => {
    told.textContent = "";
    // Whoever gets the file has to see whether it was given at all.
    const shown = await shownFields(node, entry, [...paths, "status"]);
    const outcome = await ownOutcome(shown);
    // Whoever has left meanwhile leaves nothing behind.
    if (!told.isConnected) return;
    if (outcome === "committed") download("medproof.mpdisc", "application/vnd.medproof.disclosure", new Blob([shown.disclosure.slice(), shown.proof.slice()]));
    told.textContent = outcome === "committed" ? text[isInAppBrowser() ? "inAppRecords" : "showDone"] : text.showEarly;
  };
  const send = () => {
    if (isRight(text, problems, [chosen, chosen.chosen().length > 0 ? "" : text.showMissing])) work(() => save(chosen.chosen()));
  };
  return {
    title: text.showTitle,
    heading: nameIn(app, entry),
    content: [problems, element("p", {}, text.showOnly), form(text.showSave, send, chosen.whole), told, element("p", { class: "hint" }, text.showHow)],
  };
}
