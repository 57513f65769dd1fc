import { moment, sentence } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { batchKey } from "../../shared/hospital/batches.js";
import { dayOf } from "../../shared/hospital/days.js";
import { nameOf, type Patient } from "../../shared/hospital/fhir.js";
import { filled } from "../../shared/language.js";
import type { App, ScreenName, Shown } from "../app.js";
import { withFinding } from "../findings.js";
import { medicineItem, recalledVaccine, vaccineItem } from "../items.js";
import { type Judged, isUrgent, judge, recallsFirst, scanIn } from "../judged.js";
import { summary } from "../summary.js";
import type { MyWords } from "../words/en.js";

/** What a patient was given. What must not be taken stands before all else, however long ago it was given. */
export async function medicines(app: App): Promise<Shown> {
  const { text, language, mine } = app;
  const [{ patient, medicines, vaccines }, packs, catalogue] = await Promise.all([mine.records(), mine.packs(), app.catalogue()]);
  const findings = await mine.findings([...medicines, ...vaccines]);
  const all = medicines.map((entry) => withFinding(app, catalogue, judge(catalogue, language, entry, packs), findings));
  const [urgent, others] = [all.filter(isUrgent).sort(recallsFirst), all.filter((one) => !isUrgent(one))];
  const renew = () => {
    mine.renew();
    app.again();
  };
  return {
    title: text.medicinesTitle,
    content: [
      element("p", { id: "who" }, whose(app, patient)),
      element("p", { class: "hint" }, text.whoNot),
...vaccines.filter((entry) => findings?.get(batchKey(entry))?.is_recalled).map((entry) => recalledVaccine(app, entry)),
      ...(all.length > 0 ? [
        summary(text, all),
        element("p", { class: "hint" }, asOf(app, all, (time) => sentence(catalogue, "axis.as-of", { time }).title)),
        button(text.checkAgain, "plain", renew, "renew"),
      ] : []),
      ...(urgent.length > 0 ? [element("h2", {}, text.medicinesUrgent), list("urgent", urgent.map((one) => medicineItem(app, one)))] : []),
      medicines.some((entry) => scanIn(entry) !== null) && element("div", { class: "ways" }, button(text.addTitle, "main", () => app.go("add"), "way-add")),
      element("h2", {}, urgent.length > 0 ? text.medicinesOthers : text.medicinesAll),
      ...(others.length > 0 ? inParts(app, "given", others.map((one) => () => medicineItem(app, one))) : [element("p", {}, text.nothing)]),
      element("h2", {}, text.vaccines),
!findings && vaccines.length > 0 && element("p", {}, text.noticesUnchecked),
      ...(vaccines.length > 0 ? inParts(app, "vaccines", vaccines.map((entry) => () => vaccineItem(app, entry))) : [element("p", {}, text.nothing)]),
      element("nav", { "aria-label": text.more }, element("ul", { class: "links" }, ...MORE.map(([screen, label]) =>
        element("li", {}, button(text[label], "link", () => app.go(screen), `way-${screen}`))))),
    ],
  };
}

/** Whose records these are: at the counter somebody may have chosen another patient. */
function whose({ text, language }: App, patient: Patient): string {
  const day = dayOf(patient.birthDate ?? "", language);
  return filled(day ? text.whoBorn : text.who, { name: nameOf(patient), day });
}

/** The oldest moment that an answer is about. */
function asOf({ language }: App, all: Judged[], say: (time: string) => string): string {
  const times = all.flatMap(({ verdict }) => verdict?.axes.time_ms ?? []);
  return times.length === 0 ? "" : say(moment(language, times.reduce((oldest, time) => (time < oldest ? time : oldest))));
}

const list = (id: string, items: HTMLElement[]) => element("ul", { class: "packs", id }, ...items);

/** The first of many; the others when somebody wants them. */
function inParts({ text }: App, id: string, items: (() => HTMLElement)[]): HTMLElement[] {
  const shown = list(id, []);
  const add = () => {
    const [first, ...others] = items.splice(0, AT_ONCE).map((make) => make());
    if (first) shown.append(first, ...others);
    more.hidden = items.length === 0;
    return first;
  };
  const more = button(text.showOlder, "plain", () => {
    const first = add();
    // The button that had the focus may be gone.
    first?.setAttribute("tabindex", "-1");
    first?.focus();
  });
  add();
  return [shown, more];
}

const AT_ONCE = 20;

const MORE: [ScreenName, keyof MyWords][] = [
  ["accesses", "accessesTitle"],
  ["choose", "showTitle"],
  ["keep", "keepTitle"],
  ["check", "checkTitle"],
];
