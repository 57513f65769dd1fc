import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { About, App, Question, Shown } from "../app.js";
import type { Delivery } from "../delivery.js";
import { RECEIVING, reasons } from "./reasons.js";

/** What came of receiving a delivery, and what is left to do about it. */
export function delivered(app: App, { delivery }: About): Shown {
  if (!delivery) throw new TypeError("something was delivered");
  const { text, replace, go, endDelivery } = app;
  const { refused, failed, misaligned, done, received, fit, scans } = delivery;
  const after = (deed: () => Promise<void>) => () => app.work(async () => {
    await deed();
    replace("delivered", { delivery });
  });
  const finish = () => {
    if (delivery.isToTell || delivery.isToQuarantine) return go("ask", { question: (app) => dropping(app, app.text.askFinish, app.text.deliveredFinish) });
    endDelivery();
    replace("start");
  };
  const ways = [
    delivery.isToQuarantine && { label: filled(text.deliveredQuarantine, { count: misaligned.length }), act: after(() => delivery.quarantine()), id: "quarantine" },
    delivery.isToTell && { label: text.deliveredTell, act: () => go("ask", { question: (app) => telling(app, delivery) }), id: "tell" },
    fit.length > 0 && !done.has("put-away") && { label: text.deliveredPutAway, act: after(() => delivery.putAway()), id: "put-away" },
    { label: text.deliveredFinish, act: finish, id: "finish" },
  ].filter((way) => way !== false);
  return {
    title: refused.length === 0 ? text.deliveredAll : received.length > 0 ? text.deliveredPartly : text.deliveredNone,
    severity: refused.length === 0 ? "ok" : "warn",
    content: [
      ...NOTES.filter(([deed]) => done.has(deed)).map(([, label]) => element("p", { class: "notice" }, text[label])),
      ...reasons(text, text.deliveredRefused, scans, refused, RECEIVING),
      ...reasons(text, text.reasonsFailed, scans, failed),
      element("div", { class: "ways" }, ...ways.map(({ label, act, id }, at) => button(label, at === 0 ? "main" : "plain", act, id))),
    ],
  };
}

/** What was reported stands on the ledger, where nobody takes it back. */
function telling({ text, replace }: App, delivery: Delivery): Question {
  const { parts, over } = delivery;
  const lines = parts.flatMap(({ missing, misaligned }) => [[text.deliveryMissing, missing.length], [text.deliveryMisaligned, misaligned.length]] as const);
  return {
    title: text.askTell,
    content: [
      element("ul", {}, ...[...lines, [text.deliveryOver, parts.length === 1 ? over.length : 0] as const].filter(([, count]) => count > 0)
        .map(([label, count]) => element("li", {}, filled(label, { count })))),
      element("p", {}, text.askTellDetail),
    ],
    yes: text.deliveredTell,
    act: async () => {
      await delivery.tell();
      replace("delivered", { delivery });
    },
  };
}

/** What was scanned, and what is left to do about it, is known to this page alone. */
export function dropping({ text, endDelivery, replace }: App, title: string, yes: string): Question {
  const act = () => {
    endDelivery();
    return Promise.resolve(replace("start"));
  };
  return { title, content: [element("p", {}, text.askDropDetail)], yes, act };
}

const NOTES = [["quarantine", "deliveredQuarantined"], ["told", "deliveredTold"], ["put-away", "deliveredStored"]] as const;
