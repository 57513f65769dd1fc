import { sentence } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { button, form, isRight, textField } from "@medproof/verify/ui/fields.js";
import { catalogueOf, filled } from "@medproof/verify/ui/language.js";
import { digitsIn, isProductAlone, isShopCode, scanOfFields } from "@medproof/verify/ui/scan/digits.js";
import type { App, Shown, Typed } from "../app.js";
import type { PageWords } from "../words/index.js";

/** The code by hand, with help about its digits while it is typed. */
export function type(app: App): Shown {
  const { text } = app;
  const before = app.session.typed;
  const product = textField("code", text.product, text.productHint, before?.code);
  const serial = textField("serial", text.serial, text.serialHint, before?.serial);
  const lot = textField("lot", text.lot, text.lotHint, before?.lot);
  const typed = (): Typed => ({ code: product.input.value, serial: serial.input.value, lot: lot.input.value });
  const help = element("p", { class: "told", role: "status" });
  product.whole.append(help);
  product.input.addEventListener("input", () => (help.textContent = digitHelp(text, product.input.value)));
  const problems = element("div", {});
  const alone = button(text.productOnly, "link", () => void take(app, { ...typed(), serial: "" }));
  const send = async () => {
    const now = typed();
    const inCode = await productFault(app, { ...now, lot: "" });
    const inLot = !inCode && now.lot.trim() && (await productFault(app, now)) ? await explain(app, "argument.batch") : "";
    const inSerial = !inCode && isProductAlone(now) && !now.serial.trim() && !now.lot.trim() ? (isShopCode(now.code) ? text.shopCode : text.serialMissing) : "";
    if (isRight(text, problems, [product, inCode], [serial, inSerial], [lot, inLot])) return take(app, now);
    // What is wrong stands above the field now.
    help.textContent = "";
    if (inSerial) serial.whole.append(alone);
  };
  return {
    title: text.typeTitle,
    content: [problems, form(text.goOn, () => void send(), product.whole, serial.whole, lot.whole)],
  };
}

/** A scanner types into the field as well: what it sends begins with the kind of the code. */
function take(app: App, typed: Typed): Promise<void> {
  return app.take(scanOfFields(typed), typed.code.startsWith("]") ? undefined : typed);
}

async function productFault(app: App, typed: Typed): Promise<string> {
  if (!typed.code.trim()) return app.text.productMissing;
  const digits = digitsIn(typed.code);
  if (digits && digits.result !== "right") return digitHelp(app.text, typed.code);
  const read = await app.check.read(scanOfFields(typed)).catch(() => null);
  return !read?.code || read.result === "read" ? "" : explain(app, read.code);
}

async function explain(app: App, code: string): Promise<string> {
  const { title, next } = sentence(await app.catalogue(), code);
  return next ? [title, next].join(catalogueOf(app.language) === "en" ? ". " : "。") : title;
}

function digitHelp(text: PageWords, typed: string): string {
  const digits = digitsIn(typed);
  if (!digits) return "";
  const label = { right: text.digitsRight, wrong: text.digitsWrong, fewer: text.digitsFewer, more: text.digitsMore, letters: text.digitsOnly }[digits.result];
  const code = digits.code.replace(/(\d{4})(?=\d)/g, "$1 ");
  return filled(label, { code, found: digits.code.length, expected: digits.expected });
}
