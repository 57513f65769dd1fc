import { element } from "@medproof/verify/ui/dom.js";
import { choices, form, isRight } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App, Shown } from "../app.js";
import { givenWithBatch, nameIn } from "../items.js";
import { judge } from "../judged.js";
import { type Candidate, candidates, save } from "../saving.js";

/** Lets the patient choose which packs go into "My medicines". Nothing is stored before they submit. */
export async function add(app: App): Promise<Shown> {
  const { text, mine } = app;
  const { medicines } = await mine.records();
  const all = await candidates(await judge(app, medicines));
  const fresh = all.filter(({ isAdded }) => !isAdded);
  const body = element("div", {});
  const status = element("p", { class: "told", role: "status", tabindex: "-1" });
  const showSaved = (count: number) => {
    status.textContent = filled(text.addDone, { count });
    body.replaceChildren(element("p", {}, text.addNext), listLink(app));
    status.focus();
  };
  if (fresh.length < all.length) status.textContent = filled(text.addAlready, { count: all.length - fresh.length });
  if (fresh.length > 0) body.append(...chooser(app, fresh, showSaved));
  else body.append(all.length > 0 ? listLink(app) : element("p", {}, text.addNone));
  return { title: text.addTitle, content: [element("p", {}, text.addWhy), status, body] };
}

function chooser(app: App, fresh: Candidate[], onSaved: (count: number) => void): HTMLElement[] {
  const { text } = app;
  const problems = element("div", {});
  const boxes = choices(
    "checkbox",
    "pack",
    element("legend", {}, text.addWhich),
    fresh.map(({ entry, isExpired }, index) => {
      return {
        value: String(index),
        label: nameIn(app, entry),
        hint: givenWithBatch(app, entry) + (isExpired ? ` · ${text.addExpired}` : ""),
        isChosen: !isExpired,
      };
    }),
  );
  const submit = () => {
    const chosen = fresh.filter((_, index) => boxes.chosen().includes(String(index)));
    if (!isRight(text, problems, [boxes, chosen.length > 0 ? "" : text.showMissing])) return;
    app.work(async () => {
      // The register and the list may have changed while the form was open.
      const current = await candidates(
        await judge(
          app,
          chosen.map(({ entry }) => entry),
        ),
      );
      // A patient who has left meanwhile leaves nothing behind.
      if (!problems.isConnected) return;
      if (
        await save(current).then(
          () => true,
          () => false,
        )
      )
        onSaved(current.length);
      else isRight(text, problems, [boxes, text.addFailed]);
    });
  };
  return [
    problems,
    element("p", { class: "notice" }, text.addShared),
    form(text.addTitle, submit, boxes.whole, element("p", { class: "hint" }, text.addPrivacy)),
  ];
}

/** Opens in a new tab, because leaving this page ends the visit. */
function listLink({ text }: App): HTMLElement {
  return element(
    "div",
    { class: "ways" },
    element(
      "a",
      { href: "/#my-medicines", target: "_blank", rel: "noopener", class: "plain", id: "open-list" },
      text.addOpen,
    ),
  );
}
