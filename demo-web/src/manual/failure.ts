import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { words } from "./words/index.js";

/** Replaces a part that could not load with a message. */
export function showFailure(root: HTMLElement, language: string, cause: unknown): void {
  console.error(cause);
  const { failed, again } = words(language);
  root.replaceChildren(
    element("p", { role: "alert" }, failed),
    button(again, "main", () => location.reload()),
  );
}
