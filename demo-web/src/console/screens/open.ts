import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { nameOf } from "../../shared/hospital/fhir.js";
import { Refusal } from "../../shared/hospital/node.js";
import type { App, Shown } from "../app.js";
import type { Errand } from "../errands.js";
import { deedsFor, look } from "../packs.js";
import { packPairs } from "./pack.js";

/** Dispensings to which the node has not responded. */
export function open(app: App): Shown {
  const { text, errands } = app;
  const { open } = errands;
  return {
    title: text.openTitle,
    content: open.length === 0 ? [element("p", {}, text.openNone)]
      : [element("p", {}, text.openIntro), element("ul", { class: "packs" }, ...open.map((errand) => item(app, errand)))],
  };
}

function item(app: App, errand: Errand): HTMLElement {
  const { text, errands } = app;
  const { seen, patient } = errand;
  const send = () => app.work(async () => {
    await errands.finish(errand);
    app.replace("done", { seen, patient, deed: "dispense", waits: errand.dispensing?.ledger !== undefined });
  });
  // The ledger knows better than memory does.
  const drop = () => app.work(async () => {
    const now = await look(app, seen.scan);
    const isUnchanged = now.verdict.axes.quantity_left === seen.verdict.axes.quantity_left;
    if (!isUnchanged || !deedsFor(app.rights, now).includes("dispense")) throw new Refusal(409, { code: "", title: text.openIsOut, detail: "", next: text.openIsOutNext });
    errands.drop(errand);
    app.replace("open");
  });
  return element("li", {},
    element("h2", {}, nameOf(patient)),
    element("p", {}, text.openUnsure),
    packPairs(app, seen),
    element("div", { class: "ways" }, button(text.openSend, "main", send), button(text.openDrop, "plain", drop)));
}
