import type { Reading } from "@medproof/verify";
import { medicineName } from "../shared/answer/medicine.js";
import { element } from "../shared/dom.js";
import type { Setting } from "./check.js";

/** Builds the line that names the medicine once a node proves its name, and else shows its code. The request names no pack. */
export function medicineLine(setting: Setting, reading: Reading | undefined): HTMLElement | null {
  const [, scheme, code] = /^(\d+):(.*)$/.exec(reading?.products[0] ?? "") ?? [];
  if (code === undefined) return null;
  const line = element("p", { id: "medicine", part: "medicine" });
  const fill = async () => {
    const product = scheme === GTIN_SCHEME ? await setting.checker.product(`]d201${code}`).catch(() => null) : null;
    line.textContent = (product && medicineName(setting, product)) ?? `${setting.text.codeProduct} ${code}`;
  };
  // The answer does not wait for the name.
  void fill();
  return line;
}

const GTIN_SCHEME = "1";
