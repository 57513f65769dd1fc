import { type Child, element } from "./dom.js";

/** Splits a heading so that no line breaks inside a strength ("500 mg"), a pack size or a Chinese date. */
export const unbroken = (text: string): Child[] =>
  text
    .split(/(\d{4}年\d+月\d+日|pack of \d+|\d[\d.,]* ?(?:[mµμ]?g|mcg|m[lL]|M?IU|%)(?![a-z]),?)/)
    .map((part, index) => (index % 2 === 0 ? part : element("span", { class: "unbroken" }, part)));
