import type { Recalled } from "@medproof/verify";
import { age, type Catalogue, explainRecall } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import { element, shape } from "../dom.js";
import { icon } from "../icon.js";
import { filled } from "../language.js";
import type { Locale, Summary } from "./summary.js";

/** Builds the filled panel with the verdict and its cause. */
export function panel({ tone, code, headline, lines }: Summary, ...footer: HTMLElement[]): HTMLElement {
  const attributes = {
    class: `verdict ${tone}`,
    part: "verdict",
    "aria-labelledby": "headline",
    ...(code === null ? {} : { "data-code": code }),
  };
  return element(
    "section",
    attributes,
    toneShape(tone),
    element("h2", { id: "headline", part: "title" }, headline),
    ...lines.map((line) => element("p", { class: "cause" }, line)),
    ...footer,
  );
}

/** Returns the shape of a tone. An open question has a question mark. */
export const toneShape = (tone: Summary["tone"]): SVGElement => shape(tone === "note" ? "question" : tone);

/** Builds the lines that say when this device verified the proof, and how old a saved one is and what it may miss. */
export function proofLines(
  { text, language }: Locale,
  catalogue: Catalogue,
  { verdict, lookup }: Answer,
  { tone }: Summary,
  checkedMs: number,
): HTMLElement[] {
  if (verdict?.axes.trust !== "quorum") return [];
  const time = new Intl.DateTimeFormat(language, { timeStyle: "short", numberingSystem: "latn" }).format(checkedMs);
  const checked = element(
    "p",
    { class: "proof", id: "proof-checked" },
    icon("shield"),
    filled(text.proofChecked, { time }),
  );
  const { age_ms: ageMs } = verdict.axes;
  if (lookup !== "carried" || ageMs === null) return [checked];
  const unchecked =
    tone === "bad" ? [] : [element("p", { id: "unchecked" }, element("strong", {}, text.savedUnchecked))];
  return [
    ...unchecked,
    element("p", { id: "saved-age" }, filled(text.fromSaved, { age: age(catalogue, ageMs) })),
    checked,
  ];
}

/** Replaces the panel's general words about a recall with its danger, its reason and who ordered it, once `order` arrives. */
export async function showRecall(
  target: HTMLElement,
  catalogue: Catalogue,
  language: string,
  order: Promise<Recalled | null>,
): Promise<void> {
  target.setAttribute("aria-busy", "true");
  const recall = await order;
  target.removeAttribute("aria-busy");
  if (!recall) return;
  const [ordered, ...why] = explainRecall(catalogue, language, recall);
  const danger = why.reverse().map(({ title }) => element("strong", {}, title));
  target
    .querySelector(".cause")
    ?.replaceWith(element("p", { id: "recall" }, ...danger, element("span", {}, ordered?.detail ?? "")));
}
