// The front page's sample: the library checks recorded packs, beside the code that does it.

import { type Assessment, MedProof } from "@medproof/verify";
import "@medproof/verify/elements/answer";
import { TestRegister, codes } from "@medproof/verify/testing";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { words } from "./words/index.js";

const PACKS = ["good", "barcode", "dispensed", "expired", "unregistered", "unknown"] as const;
type Pack = (typeof PACKS)[number];

/** Fills `root`, with a new register in which the batch on the shelf is not recalled. */
export async function mount(root: HTMLElement, language: string): Promise<void> {
  const text = words(language);
  const register = new TestRegister();
  const medproof = await MedProof.connect({ ...register.options, language });
  const card = Object.assign(document.createElement("medproof-answer"), { medproof, purpose: "buyer" });
  const listing = element("code");
  const figure = element("figure", {}, element("figcaption", {}, text.code), element("pre", {}, listing));
  let chosen: Pack = "good";
  let isRecalled = false;
  const choose = (pack: Pack): void => {
    chosen = pack;
    card.scan = codes[pack];
    for (const it of packs) it.setAttribute("aria-pressed", String(it.id === `sample-${pack}`));
  };
  const packs = PACKS.map((pack) => button(text[pack], "box", () => choose(pack), `sample-${pack}`));
  const recallOrReset = (): void => {
    if (isRecalled) return void mount(root, language).then(() => document.getElementById("sample-recall")?.focus());
    register.recall();
    isRecalled = true;
    recall.textContent = text.reset;
    choose("good");
  };
  const recall = button(text.recall, "main", recallOrReset, "sample-recall");
  card.addEventListener("answer", (event) => {
    const answer = (event as CustomEvent<Assessment>).detail;
    listing.replaceChildren(...codeLines(language, chosen, isRecalled, answer));
  });
  root.replaceChildren(
    element("div", { class: "choices", role: "group", "aria-label": text.packs }, ...packs),
    element("div", { class: "columns" }, recall, card, figure),
  );
  choose(chosen);
}

/** Lists the calls that lead to `answer`, and its values as comments. */
function codeLines(language: string, pack: Pack, isRecalled: boolean, answer: Assessment): HTMLElement[] {
  const line = (code: string, kind = ""): HTMLElement => element("span", { class: `line ${kind}` }, code);
  const value = (name: "tone" | "headline"): HTMLElement =>
    line(`// answer.${name}: ${JSON.stringify(answer[name])}`, "comment");
  return [
    line('import { MedProof } from "@medproof/verify";'),
    line('import { codes, TestRegister } from "@medproof/verify/testing";'),
    line("const register = new TestRegister();", "first"),
    line(`const options = { ...register.options, language: "${language}" };`),
    line("const medproof = await MedProof.connect(options);"),
    ...(isRecalled ? [line("register.recall();", "marked")] : []),
    line(`const answer = await medproof.check(codes.${pack}, { purpose: "buyer" });`, "marked"),
    value("tone"),
    value("headline"),
  ];
}
