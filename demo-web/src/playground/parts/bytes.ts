import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "../app.js";
import type { Attempt } from "../attempt.js";
import { hex } from "../compared.js";
import type { Field, Group } from "../message/cursor.js";
import type { Message } from "../message/proof.js";
import { moveBetween } from "./keys.js";
import { shown } from "./shown.js";

/** All bytes of an answer under the names of their fields. A press changes one. */
export class Bytes {
  readonly whole = element("div", { id: "groups" });
  readonly #app: App;
  readonly #change: (at: number) => void;
  #message: Message | undefined;
  /** By the place in the message. */
  #cells: HTMLElement[] = [];
  /** What has to be written anew when a byte changes. */
  #renewals: ((attempt: Attempt) => void)[] = [];

  constructor(app: App, change: (at: number) => void) {
    [this.#app, this.#change] = [app, change];
    this.whole.addEventListener("keydown", (event) => moveBetween(this.#cells, event));
    this.whole.addEventListener("click", ({ target }) => {
      const at = this.#cells.indexOf(target as HTMLElement);
      if (at >= 0) change(at);
    });
  }

  show(attempt: Attempt): void {
    if (attempt.message !== this.#message) this.#build(attempt.message);
    for (const renew of this.#renewals) renew(attempt);
  }

  #build(message: Message): void {
    const open = new Set([...this.whole.querySelectorAll("details[open]")].map(({ id }) => id));
    [this.#message, this.#cells, this.#renewals] = [message, [], []];
    this.whole.replaceChildren(...message.groups.map((group, at) => {
      const whole = this.#group(group, `group-${group.name}-${at}`);
      if (open.has(whole.id)) whole.setAttribute("open", "");
      return whole;
    }));
  }

  #group({ name, fields }: Group, id: string): HTMLElement {
    const { text } = this.#app;
    const length = fields.reduce((sum, field) => sum + field.length, 0);
    const changed = element("span", { class: "badge" });
    this.#renewals.push((attempt) => {
      const count = fields.reduce((sum, field) => sum + changedIn(field, attempt), 0);
      changed.textContent = count > 0 ? filled(text.groupChanged, { count }) : "";
    });
    const title = text[`group${name.charAt(0).toUpperCase()}${name.slice(1)}` as keyof App["text"]];
    return element("details", { id }, element("summary", {}, title, " ", element("span", { class: "count" }, filled(text.groupBytes, { count: length })), " ", changed),
      ...fields.map((field, at) => this.#field(field, fields[at - 1]?.name !== field.name)));
  }

  /** A field; of several alike, the first is explained. */
  #field(field: Field, isFirst: boolean): HTMLElement {
    const { text, fields: words } = this.#app;
    const { name, start, length } = field;
    const value = element("span", { class: "value" });
    this.#renewals.push(({ answer }) => (value.textContent = shown(this.#app, field, answer.proof)));
    const cells = Array.from({ length }, (_, at) => this.#cell(start + at, at === 0));
    const change = button(text.byteChange, "link", () => this.#change(start + length - 1));
    change.setAttribute("aria-label", filled(text.byteChangeIn, { name: words[name] }));
    return element("div", { class: "field" },
      element("div", { class: "name" }, element("h4", {}, words[name], " ", value), length > 1 && change),
      isFirst && element("p", { class: "hint" }, words[`${name}Why`]),
      element("div", { class: "cells", role: "toolbar", "aria-label": words[name] }, ...cells));
  }

  #cell(at: number, isReached: boolean): HTMLElement {
    const cell = element("button", { type: "button", class: "byte", tabindex: isReached ? "0" : "-1" });
    this.#cells[at] = cell;
    this.#renewals.push(({ answer, changed }) => {
      const value = hex(answer.proof[at] ?? 0);
      const pressed = String(changed.has(at));
      if (cell.textContent === value && cell.getAttribute("aria-pressed") === pressed) return;
      cell.textContent = value;
      cell.setAttribute("aria-pressed", pressed);
      cell.setAttribute("aria-label", filled(this.#app.text.byte, { number: at + 1, value }));
    });
    return cell;
  }
}

function changedIn({ start, length }: Field, { changed }: Attempt): number {
  return Array.from({ length }, (_, at) => start + at).filter((at) => changed.has(at)).length;
}
