// The start page of `medproof demo`. Other nodes never load this folder.

import { element } from "@medproof/verify/ui/dom.js";
import { catalogueOf } from "@medproof/verify/ui/language.js";
import { isLocal } from "../../shared/is_local.js";
import { once } from "../../shared/once.js";
import type { App, Shown } from "../app.js";
import { loadDemoFile } from "./api.js";
import stylesUrl from "./demo_start.css?url";
import { roleSection } from "./roles.js";
import { Samples } from "./samples.js";
import { type DemoWords, english } from "./words/en.js";
import { chinese } from "./words/zh-hans.js";

/** Adds sample boxes, a recall, the console's roles and links to the ordinary start screen. */
export async function withDemo(app: App, start: Shown): Promise<Shown> {
  const [demo] = await Promise.all([loadDemoFile(), loadStyles()]);
  const words = catalogueOf(app.language) === "en" ? english : chinese;
  const samples = new Samples(app, words, demo);
  const own = start.content.filter((node) => node instanceof Node);
  // On a phone, the samples come directly after the ways to scan and the saved medicines.
  const split = own.findIndex((node) => node instanceof Element && node.matches("nav"));
  const scanning = element("div", { class: "demo-scan" }, ...own.slice(0, split));
  scanning.querySelector(".intro")?.append(element("span", {}, words.intro));
  const left = new AbortController();
  return {
    title: start.title,
    content: [
      scanning,
      element("div", { class: "demo-try" }, ...samples.sections, isLocal() && roleSection(app.language, words)),
      element("div", { class: "demo-more" }, ...own.slice(split)),
    ],
    enter: () => {
      start.enter?.();
      document.body.classList.add("demo-start");
      document.querySelector("header .bar")?.append(links(words, app.language));
      samples.watch(left.signal);
    },
    leave: () => {
      start.leave?.();
      document.body.classList.remove("demo-start");
      left.abort();
    },
  };
}

function links(words: DemoWords, language: string): HTMLElement {
  const link = (href: string, label: string) => element("a", { href }, label);
  return element(
    "nav",
    { "aria-label": words.links },
    link(catalogueOf(language) === "en" ? "/manual/" : "/manual/zh/", words.manual),
    link("/widget/", words.shops),
    link("/playground/", words.playground),
  );
}

/** Loads the styles by hand, because the page's build does not load styles together with a script. */
const loadStyles = once(
  () =>
    new Promise((resolve, reject) => {
      const link = element("link", { rel: "stylesheet", href: stylesUrl });
      link.addEventListener("load", resolve);
      link.addEventListener("error", reject);
      document.head.append(link);
    }),
);
