import { element, shape } from "@medproof/verify/ui/dom.js";
import { fileButton, pairs } from "@medproof/verify/ui/fields.js";
import { dayOf } from "../../shared/hospital/days.js";
import { wasGiven } from "../../shared/hospital/fhir.js";
import type { App, Shown } from "../app.js";
import { labelOf } from "../fields.js";
import { type Outcome, outcomeOf } from "../showing.js";
import { type ShownFile, opened } from "../shown_file.js";

/** Checks a file by which somebody shows a part of a record. Anybody may: it needs no code. */
export function check(app: App): Shown {
  const { text, node, work } = app;
  const found = element("div", { id: "found", role: "status" });
  const take = (file: File) => work(async () => {
    found.replaceChildren();
    const shown = opened(new Uint8Array(await file.arrayBuffer()));
    found.replaceChildren(...(shown ? result(app, shown, await outcomeOf(node, shown)) : [element("p", {}, text.checkNone)]));
  });
  return {
    title: text.checkTitle,
    content: [element("p", {}, text.checkWhat), element("div", { class: "ways" }, fileButton("file", text.checkFile, "main", ".mpdisc", take)), found],
  };
}

/** What the file says is shown only where the ledger bears it out. */
function result({ text, language }: App, { fields }: ShownFile, outcome: Outcome): HTMLElement[] {
  const status = fields.find(([path]) => path === "status")?.[1];
  const committed = status === "completed" ? { look: "ok", title: text.checkGood, next: text.checkGoodNext }
    : status === undefined || wasGiven({ status }) ? { look: "warn", title: text.checkGood, next: text.checkUnsure }
    : { look: "bad", title: text.checkNotGiven, next: text.checkNotGivenNext };
  const { look, title, next } = { committed, other: { look: "bad", title: text.checkBad, next: text.checkBadNext },
    absent: { look: "cannot-tell", title: text.checkAbsent, next: text.checkAbsentNext } }[outcome];
  const others = fields.filter(([path]) => path !== "status");
  const lines = outcome === "committed" ? others.map(([path, value]): [string, string] => [nameOf(text, path), dayOf(value, language)]) : [];
  return [element("div", { class: `head ${look}` }, shape(look), element("div", {}, element("h2", {}, title))), pairs(...lines), element("p", {}, next)];
}

/** A field that this page has no word for keeps its FHIR path. */
function nameOf(text: App["text"], path: string): string {
  const label = labelOf(path);
  return label === null ? path : text[label];
}
