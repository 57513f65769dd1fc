import { moment } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import { button, form, pairs, textField } from "../../shared/fields.js";
import { nameOf, numberOf, type Patient } from "../../shared/hospital/fhir.js";
import { filled } from "../../shared/language.js";
import type { About, App, Shown } from "../app.js";
import { type Dispensing, outstanding, patientOf, returnable } from "../dispensings.js";
import type { Seen } from "../packs.js";
import { amountIn } from "./line.js";
import { packPairs } from "./pack.js";
import { takeBack } from "./take_back.js";

/** Shows the dispensings from a pack, each with a form to take back all or a part of it. */
export async function returns(app: App, { seen }: About): Promise<Shown> {
  const { text, node } = app;
  if (!seen) throw new TypeError("a return needs a pack");
  const dispensings = await returnable(node, seen.scan);
  const items = await Promise.all(dispensings.map(async (one) => item(app, seen, one, await patientOf(node, one))));
  return {
    title: text.returnsTitle,
    content: [
      packPairs(app, seen),
      element("p", {}, items.length > 0 ? text.returnsIntro : text.returnsNone),
      items.length > 0 && element("ul", { class: "packs", id: "returns" }, ...items),
    ],
  };
}

function item(app: App, seen: Seen, dispensing: Dispensing, patient: Patient | undefined): HTMLElement {
  const { text, language } = app;
  const count = outstanding(dispensing);
  const field = textField(`return-${dispensing.id}`, filled(text.returnsHowMany, { count }), "", String(count));
  const send = (): void => {
    const amount = amountIn(field.input.value.trim());
    if (amount === undefined) field.fail(text.lineAmountWrong);
    else if (amount > count) field.fail(filled(text.returnsTooMany, { count }));
    else app.work(() => takeBack(app, seen, dispensing, amount));
  };
  return element("li", {},
    element("h2", {}, patient ? nameOf(patient) : text.returnsNoPatient),
    pairs(
      [text.number, patient && numberOf(patient)],
      [text.returnsTime, moment(language, BigInt(dispensing.time_ms))],
      [text.returnsStaff, dispensing.staff],
      [text.returnsDispensed, String(dispensing.amount)],
      [text.returnsReturned, dispensing.returned > 0 ? String(dispensing.returned) : null],
    ),
    form(text.returnsSend, send, field.whole),
    element("div", { class: "ways" }, button(text.returnsMistake, "plain", () => app.work(() => takeBack(app, seen, dispensing)))));
}
