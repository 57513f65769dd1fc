import { element } from "../../shared/dom.js";
import { button, choices, form, isRight, textField } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import { printable } from "../../shared/printable.js";
import type { About, App, Shown } from "../app.js";
import { nameWard, type Ward, wards } from "../house.js";
import { toMany } from "../many.js";
import { Scans } from "../scans.js";
import { collect } from "./collect.js";

/** To which ward packs go. What was scanned already goes there at once. */
export async function ward(app: App, { seen }: About): Promise<Shown> {
  const { text, node, rights, go, work, replace } = app;
  const all = await wards(node);
  const naming = rights.may("post /v1/wards") && button(text.wardsTitle, "link", () => go("wards"), "wards");
  if (all.length === 0) return { title: text.wardTitle, content: [element("p", {}, text.wardNone), naming] };
  const asked = choices("radio", "ward", element("legend", {}, text.wardWhich), all.map(({ site, name }) => ({ value: String(site), label: name })));
  const problems = element("div", {});
  const send = () => {
    const ward = all.find(({ site }) => String(site) === asked.chosen()[0]);
    if (!isRight(text, problems, [asked, ward ? "" : text.wardMissing]) || !ward) return;
    if (!seen) return go("ward-scan", { ward });
    work(async () => {
      await node.change(issueTo(ward), [seen.scan]);
      replace("done", { seen, deed: "ward-issue" });
    });
  };
  return { title: text.wardTitle, content: [problems, form(text.goOn, send, asked.whole), naming] };
}

/** Packs for one ward, code by code. */
export function wardScan(app: App, about: About): Shown {
  const { text, node, replace } = app;
  const { ward } = about;
  if (!ward) throw new TypeError("packs go to a ward");
  const scans = (about.scans ??= new Scans());
  return collect(app, {
    title: filled(text.wardTo, { name: ward.name }),
    intro: text.wardIntro,
    scans,
    label: text.wardIssue,
    act: async () => {
      const refused = await toMany(node, issueTo(ward), scans.codes);
      delete about.scans;
      replace("collected", { collected: { scans, refused, done: "wardDone", next: "ward" } });
    },
  });
}

const issueTo = ({ site }: Ward): string => `/v1/packs/ward-issue?site=${site}`;

/** The wards of the house: who may adds others, and takes off what is closed. */
export async function wardList(app: App): Promise<Shown> {
  const { text, node, work } = app;
  const [list, problems, name] = [element("ul", { class: "links found" }), element("div", {}), textField("name", text.wardName, text.wardNameHint)];
  const draw = (all: Ward[]) => list.replaceChildren(...all.map((ward) => {
    const close = button(text.scansRemove, "link", () => work(async () => draw(await nameWard(node, { site: ward.site }))));
    close.setAttribute("aria-label", `${text.scansRemove}: ${printable(ward.name)}`);
    return element("li", { class: "scanned" }, element("span", {}, ward.name), close);
  }));
  const add = () => {
    const words = name.input.value.trim();
    if (!isRight(text, problems, [name, words ? "" : text.wardNameMissing])) return;
    work(async () => {
      draw(await nameWard(node, { name: words }));
      name.input.value = "";
      name.input.focus();
    });
  };
  draw(await wards(node));
  return { title: text.wardsTitle, content: [list, problems, form(text.scansAdd, add, name.whole)] };
}
