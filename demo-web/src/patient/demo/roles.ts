import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { logIn } from "./api.js";
import { describeFailure } from "./failure.js";
import type { DemoWords } from "./words/en.js";

/** Builds a button for each role, which opens the console without a login. */
export function roleSection(language: string, words: DemoWords): HTMLElement {
  const status = element("p", { id: "roles-status", class: "told", role: "status" });
  const enter = (role: string) =>
    logIn(language, role).then(
      (token) => {
        location.assign(`/console/#token=${token}`);
      },
      (error: unknown) => {
        status.textContent = describeFailure(words, error);
      },
    );
  const buttons = Object.entries(words.roles).map(([role, [name = "", tasks = ""]]) => {
    const entry = button(
      "",
      "role",
      () => {
        void enter(role);
      },
      `role-${role}`,
    );
    entry.append(element("strong", {}, name), element("span", {}, tasks));
    return entry;
  });
  return element(
    "section",
    { id: "roles" },
    element("h2", {}, words.rolesTitle),
    element("p", { class: "hint" }, words.rolesHint),
    status,
    element("div", { class: "roles" }, ...buttons),
  );
}
