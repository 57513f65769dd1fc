import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import type { App, Shown } from "../app.js";
import { given, nameIn } from "../items.js";

/** Of which record something is to be shown to somebody. */
export async function choose(app: App): Promise<Shown> {
  const { text, mine, go } = app;
  const { medicines, vaccines } = await mine.records();
  const items = [...vaccines, ...medicines].map((entry) =>
    element("li", {}, button(nameIn(app, entry), "link", () => go("show", { entry })), element("p", { class: "hint" }, given(app, entry))));
  return {
    title: text.showTitle,
    content: [
      element("p", {}, text.showWhat),
      element("h2", {}, text.showWhich),
      items.length > 0 ? element("ul", { class: "links", id: "records" }, ...items) : element("p", {}, text.nothing),
    ],
  };
}
