import { type Child, element } from "../dom.js";
import { type IconName, icon } from "../icon.js";

/** Builds a row that opens to show `content`. */
export function row(name: IconName, label: string, part: string, ...content: Child[]): HTMLElement {
  return element("details", { part }, element("summary", {}, icon(name), label), ...content);
}
