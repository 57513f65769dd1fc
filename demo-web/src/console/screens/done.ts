import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { nameOf } from "../../shared/hospital/fhir.js";
import { filled } from "../../shared/language.js";
import type { About, App, Shown } from "../app.js";
import type { Deed } from "../packs.js";
import type { ConsoleWords } from "../words/en.js";
import { again, packPairs } from "./pack.js";

/** What came of it. */
export function done(app: App, { seen, deed = "receive", patient, waits, count }: About): Shown {
  const { text, opens, go } = app;
  return {
    title: count === undefined ? text[(seen?.verdict.axes.level === "unit" ? UNIT_TITLES : TITLES)[deed]] : filled(text.returnsDone, { count }),
    content: [
      waits ? element("p", { class: "notice" }, text.doneWaits) : null,
      patient ? element("p", {}, filled(text.doneEntered, { name: nameOf(patient) })) : null,
      seen ? packPairs(app, seen) : null,
      element("div", { class: "ways" },
        button(text.packAgain, "main", () => go("start"), "again"),
        patient ? button(text.doneRecords, "plain", () => go("patient", { patient }), "records") : null,
        waits === true && opens("waiting") && button(text.doneWaiting, "plain", () => go("waiting"), "waiting")),
    ],
    // What left the house is not scanned again on purpose; what came in goes on to the shelf.
    ...(seen && deed === "dispense" && { take: again(app, seen.scan) }),
  };
}

const TITLES: Record<Deed, keyof ConsoleWords> = {
  receive: "doneReceive",
  "put-away": "donePutAway",
  dispense: "doneDispense",
  "ward-issue": "doneWard",
  undo: "doneUndo",
  release: "doneRelease",
  quarantine: "doneQuarantine",
};

const UNIT_TITLES: Record<Deed, keyof ConsoleWords> = { ...TITLES, receive: "doneReceiveUnit", "put-away": "donePutAwayUnit", quarantine: "doneQuarantineUnit" };
