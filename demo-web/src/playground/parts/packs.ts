import { element } from "@medproof/verify/ui/dom.js";
import { button, form, textField } from "@medproof/verify/ui/fields.js";
import type { Kind } from "../answer.js";
import type { App } from "../app.js";
import type { Pack } from "../register.js";

const NAMES = { recalled: "packRecalled", fine: "packFine", absent: "packAbsent" } as const;

/** Answers what is wrong with what was given, or nothing. */
type Take<T> = (given: T) => Promise<string>;

/** Which pack is played with: an example or, with `read`, one whose code is typed. */
export function packs({ text }: App, all: Partial<Record<Kind, Pack>>, shown: Pack | null, take: Take<Pack>, read: Take<string> | null): HTMLElement {
  const problem = element("p", { class: "error", role: "alert" });
  const known = (Object.keys(NAMES) as Kind[]).flatMap((kind) => {
    const pack = all[kind];
    if (!pack) return [];
    const way = button(text[NAMES[kind]], "plain", () => void take(pack).then((said) => (problem.textContent = said)), `pack-${kind}`);
    way.setAttribute("aria-pressed", String(pack === shown));
    return [way];
  });
  const own = read && ownPack(text, read);
  if (own && known.length === 0) return own;
  const isOwn = shown && !Object.values(all).includes(shown);
  return element("div", {}, element("div", { class: "choices" }, ...known), problem,
    own && element("details", { id: "own", ...(isOwn && { open: "" }) }, element("summary", {}, text.packOwn), own));
}

function ownPack(text: App["text"], read: Take<string>): HTMLElement {
  const field = textField("code", text.packField, text.packHint);
  const send = async () => {
    const code = field.input.value.trim();
    const problem = code ? await read(code) : text.packMissing;
    field.fail(problem);
    if (problem) field.input.focus();
  };
  return form(text.packAsk, () => void send(), field.whole);
}
