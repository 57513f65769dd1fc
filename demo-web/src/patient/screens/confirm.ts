import { day } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import type { App, Shown } from "../app.js";
import { inGroups } from "../code_view.js";
import { recalledLotsNotice } from "../recalled_lots.js";

/** What was typed does not match the ledger: a person compares it with the pack before anything bad is said. */
export function confirm(app: App): Shown {
  const { text, session } = app;
  const { code, scan, verdict } = session.answer ?? {};
  const [reading] = scan?.readings ?? [];
  const expiry = reading?.expiry_day ?? null;
  const isPackMissing =
    verdict?.axes.identifier !== "registered" &&
    verdict?.axes.identifier !== "unknown-product" &&
    reading?.level !== "unit";
  const goOn = () => {
    Object.assign(session, { scan: code ?? session.scan, typed: null, isCompared: true, answer: null });
    app.go("answer", true);
  };
  const line = (name: string, value: string | null | undefined) =>
    value ? [element("div", {}, element("dt", {}, name), element("dd", {}, ...inGroups(value)))] : [];
  return {
    title: text.confirmTitle,
    content: [
      element("p", {}, verdict?.axes.identifier === "registered" ? text.confirmMismatch : text.confirmIntro),
      isPackMissing && reading ? recalledLotsNotice(app, reading) : null,
      element(
        "dl",
        { class: "compare" },
        ...line(text.codeSerial, reading?.serial),
        ...line(text.codeLot, reading?.lot),
        ...line(text.codeUnit, reading?.sscc),
        expiry !== null &&
          element("div", {}, element("dt", {}, text.codeExpiry), element("dd", {}, day(app.language, expiry))),
        ...line(text.codeProduct, reading?.products[0]?.replace(/^\d+:/, "")),
      ),
      element("p", { class: "hint" }, text.confirmAlike),
      element(
        "div",
        { class: "ways" },
        button(text.confirmYes, "main", goOn, "confirm-yes"),
        button(text.confirmNo, "plain", () => app.go("type", true), "confirm-no"),
      ),
    ],
  };
}
