import { checkDigit } from "../product.js";

/** The fields of the form for a code. */
type Typed = Record<"code" | "serial" | "lot", string>;

/** What the digits of a typed code say about themselves. */
export interface Digits {
  code: string;
  result: "right" | "wrong" | "fewer" | "more" | "letters";
  expected: number;
}

/** Judges the product code or unit number in what was typed; null if there is none to judge. */
export function digitsIn(typed: string): Digits | null {
  const text = typed.normalize("NFKC").trim();
  const mistyped = withLetters(text.replace(/[\s-]/g, ""));
  if (mistyped) return { code: mistyped, expected: mistyped.length, result: "letters" };
  const [, ai = "", value = ""] = /^\(?(01|00)\)\s*([\d\s]+)/.exec(text) ?? [];
  const code = (ai ? value : /^[\d\s-]+$/.test(text) ? text : "").replace(/[\s-]/g, "");
  if (!code) return null;
  const expected = ai === "00" ? 18 : 14;
  // What stands alone may be a shorter product code, a national one or a trace code: only lengths of product codes are judged.
  if (!ai && ![8, 12, 13, 14].includes(code.length)) return null;
  if (ai && code.length !== expected) return { code, expected, result: code.length < expected ? "fewer" : "more" };
  return { code, expected, result: checkDigit(code) === Number(code.at(-1)) ? "right" : "wrong" };
}

/** Returns the product, unit or trace code in `text` if a letter takes the place of a digit, such as O for 0. */
function withLetters(text: string): string | null {
  const [, product, unit] = /^\(?(?:[0O]1\)([\dA-Z]{1,14})|[0O]{2}\)([\dA-Z]{1,18}))/i.exec(text) ?? [];
  // Without brackets, letters after a whole product code belong to a serial number.
  const isBare = /^(?!01\d{14})(?=.*\d)[\dOILSB]+$/i.test(text) && [8, 12, 13, 14, 20].includes(text.length);
  const code = product ?? unit ?? (isBare ? text : "");
  return /\D/.test(code) ? code : null;
}

/** Whether this is the barcode for a shop's till, scanned or typed: EAN or UPC. It is the same on all packs of a product. */
export function isShopCode(scan: string): boolean {
  const [, code = ""] = /^(?:\]E[04])?(\d{8}|\d{12,13})$/.exec(scan.normalize("NFKC").replace(/[\s-]/g, "")) ?? [];
  return code !== "" && checkDigit(code) === Number(code.at(-1));
}

/** The code of what was typed into fields of their own, as it would be printed. A whole code in the first field stands for all. */
export function scanOfFields({ code, serial, lot }: Typed): string {
  const [product, digits] = [productIn(code), code.normalize("NFKC")];
  // A trace code is printed in groups. No code has a space in it; a hyphen may belong to a serial number.
  if (product === null) return /^[\d\s-]+$/.test(digits) ? digits.replace(/[\s-]/g, "") : code.trim();
  const parts: [string, string][] = [["01", product.padStart(14, "0")], ["21", serial.trim()], ["10", lot.trim()]];
  return parts.map(([ai, value]) => value && `(${ai})${value.replace(/[()]/g, "\\$&")}`).join("");
}

/** Whether the first field holds a product code alone, so that a serial number is still wanted. */
export const isProductAlone = ({ code }: Typed): boolean => productIn(code) !== null;

/** A product code as people type it: in groups, and perhaps with its `(01)`. */
function productIn(typed: string): string | null {
  const [, digits = null] = /^(?:\(01\))?(\d{8}|\d{12,14})$/.exec(typed.normalize("NFKC").replace(/[\s-]/g, "")) ?? [];
  return digits;
}
