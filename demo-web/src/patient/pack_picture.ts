import { drawn, element } from "@medproof/verify/ui/dom.js";
import type { PageWords } from "./words/index.js";

/** Draws a pack with the two kinds of code to look for. Neither can be scanned. */
export function packPicture(text: PageWords): HTMLElement {
  const code = (viewBox: string, d: string, label: string) =>
    element("div", {}, drawn("svg", { viewBox, "aria-hidden": "true" }, drawn("path", { d })), element("p", {}, label));
  return element(
    "div",
    { class: "tile pack" },
    code("-2 -2 16 16", squares(), text.squareCode),
    code("-3 -2 40 16", bars(), text.traceCode),
  );
}

function squares(): string {
  return ROWS.flatMap((bits, y) =>
    Array.from({ length: 12 }, (_, x) => ((bits >> (11 - x)) & 1 ? `M${x} ${y}h1v1h-1z` : "")),
  ).join("");
}

function bars(): string {
  return BARS.map(([x, width]) => `M${x} 0h${width}v12h-${width}z`).join("");
}

const ROWS = [0xaaa, 0xcd3, 0xb2c, 0xe67, 0x99a, 0xd35, 0xac8, 0xf1b, 0x8e6, 0xb59, 0xda4, 0xfff];
const BARS = [
  [0, 1],
  [1.5, 0.5],
  [3, 1.5],
  [5.5, 0.5],
  [7, 1],
  [9, 0.5],
  [10, 2],
  [13, 0.5],
  [14.5, 1],
  [16, 0.5],
  [18, 1.5],
  [20, 0.5],
  [22, 1],
  [23.5, 0.5],
  [25, 2],
  [28, 0.5],
  [29.5, 1],
  [31, 1.5],
  [33, 1],
];
