import { panel, proofLine } from "@medproof/verify/ui/answer/panel.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { dayOf } from "../../shared/hospital/days.js";
import { nameOf, type Patient } from "../../shared/hospital/fhir.js";
import type { App, ScreenName, Shown } from "../app.js";
import { medicineItem, recalledVaccine, vaccineItem } from "../items.js";
import { isUrgent, judge } from "../judged.js";
import { updateSaved } from "../saving.js";
import type { MyWords } from "../words/en.js";

/** What a patient was given. What must not be taken stands before all else, however long ago it was given. */
export async function medicines(app: App): Promise<Shown> {
  const { text, mine } = app;
  const { patient, medicines, vaccines } = await mine.records();
  const judgement = await judge(app, medicines, vaccines);
  const { overview, all, findings } = judgement;
  await updateSaved(judgement).catch(() => undefined);
  const urgent = overview.order.flatMap((index) => all[index] ?? []).filter(isUrgent);
  const doubtful = all.filter((one) => !isUrgent(one) && one.isPossiblyRecalled);
  const others = all.filter((one) => !isUrgent(one) && !one.isPossiblyRecalled);
  const [oldestCheck = null] = overview.answers.flatMap(({ checkedAt }) => checkedAt ?? []).sort();
  const renew = () => {
    mine.renew();
    app.again();
  };
  return {
    title: text.medicinesTitle,
    answers: overview.answers,
    content: [
      element("p", { id: "who" }, whose(app, patient)),
      element("p", { class: "hint" }, text.whoNot),
      ...vaccines.map((entry) => recalledVaccine(app, entry, findings.records.get(entry.id))),
      ...(all.length > 0 ? [
        element("div", { id: "summary" }, panel(overview, proofLine(app, oldestCheck))),
        element("div", { class: "options" }, button(text.checkAgain, "plain", renew, "renew")),
      ] : []),
      ...(urgent.length > 0 ? [element("h2", {}, text.medicinesUrgent), list("urgent", urgent.map((one) => medicineItem(app, one)))] : []),
      ...(doubtful.length > 0 ? [element("h2", {}, text.medicinesDoubtful), list("doubtful", doubtful.map((one) => medicineItem(app, one)))] : []),
      all.some(({ answer }) => answer.item) && element("div", { class: "ways" }, button(text.addTitle, "main", () => app.go("add"), "way-add")),
      element("h2", {}, others.length < all.length ? text.medicinesOthers : text.medicinesAll),
      ...(others.length > 0 ? inParts(app, "given", others.map((one) => () => medicineItem(app, one))) : [element("p", {}, text.nothing)]),
      element("h2", {}, text.vaccines),
!findings.isCurrent && vaccines.length > 0 && element("p", {}, text.noticesUnchecked),
      ...(vaccines.length > 0 ? inParts(app, "vaccines", vaccines.map((entry) => () => vaccineItem(app, entry))) : [element("p", {}, text.nothing)]),
      element("nav", { class: "tile menu", "aria-label": text.more }, element("ul", {}, ...MORE.map(([screen, label]) =>
        element("li", {}, button(text[label], "row", () => app.go(screen), `way-${screen}`))))),
    ],
  };
}

/** Whose records these are: at the counter somebody may have chosen another patient. */
function whose({ text, language }: App, patient: Patient): string {
  const day = dayOf(patient.birthDate ?? "", language);
  return filled(day ? text.whoBorn : text.who, { name: nameOf(patient), day });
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
