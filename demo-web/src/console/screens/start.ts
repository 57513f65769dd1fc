import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { App, ScreenName, Shown } from "../app.js";
import { isCode } from "../reader.js";
import { type Todo, todos } from "../todo.js";
import type { ConsoleWords } from "../words/en.js";
import { codeForm } from "./code.js";
import { roleNames } from "./roles.js";

/** Where everything begins: a code, something to be found, what waits for this role, or another task. */
export function start(app: App): Shown {
  const { text, rights, opens, go } = app;
  const { subject, roles } = rights.me;
  const links = tasks(app);
  const maySearch = opens("search");
  const todo = element("div", { id: "todo" });
  void todos(app).then(({ found, isIncomplete }) => {
    if (found.length > 0 || isIncomplete) todo.append(element("h2", {}, text.todoTitle));
    if (isIncomplete) todo.append(element("p", { class: "notice warn", id: "todo-incomplete" }, text.todoIncomplete));
    if (found.length > 0) todo.append(element("ul", { class: "todo" }, ...found.map((one) => line(app, one))));
  });
  const take = (words: string) => app.work(async () => {
    if (opens("pack") && (await isCode(words))) go("pack", { scan: words });
    else go("search", { query: words });
  });
  return {
    title: text.startTitle,
    content: [
      ...(maySearch ? codeForm(app, { label: opens("pack") ? text.startScan : text.startFind, hint: opens("pack") ? text.startScanHint : text.startFindHint }, take) : []),
      !maySearch && links.length === 0 && element("p", {}, roles.includes("patient") ? text.startPatient : text.startNothing),
      todo,
      links.length > 0 && element("nav", { "aria-label": text.startTasks }, element("ul", { class: "links" }, ...links.map((task) => element("li", {}, way(app, task))))),
      element("p", { class: "hint" }, filled(text.startWho, { name: subject, roles: roleNames(text, roles) })),
      app.hasAccount && button(text.passwordTitle, "link", () => go("password"), "way-password"),
      button(text.startLeave, "link", () => app.leave(), "leave"),
    ],
  };
}

function line({ text, go }: App, { label, count, severity, screen, about }: Todo): HTMLElement {
  return element("li", { class: severity }, button(filled(text[label], { count }), "link", () => go(screen, about), `todo-${screen}-${about?.view ?? "all"}`));
}

const way = ({ text, go }: App, [screen, label]: Task): HTMLElement => button(text[label], "link", () => go(screen), `way-${screen}`);

/** The tasks of whoever is here. */
export const tasks = ({ opens }: App): Task[] => TASKS.filter(([screen]) => opens(screen));

export type Task = [screen: ScreenName, label: keyof ConsoleWords];

const TASKS: Task[] = [
  ["patients", "patientsTitle"],
  ["goods-in", "goodsInTitle"],
  ["orders", "ordersTitle"],
  ["ward", "wardTitle"],
  ["recalls", "recallsTitle"],
  ["alerts", "alertsTitle"],
  ["waiting", "waitingTitle"],
  ["medicines", "medicinesTitle"],
  ["stock", "stockTitle"],
  ["opened", "openedTitle"],
  ["import", "importTitle"],
  ["accounts", "accountsTitle"],
  ["audit", "auditTitle"],
  ["node", "nodeTitle"],
];
