import type { Purpose, Reading, Verdict } from "@medproof/verify";
import { type Catalogue, explain, sentence, type Severity } from "@medproof/verify/explain";
import type { ManyAnswer } from "@medproof/verify/flow";
import { element } from "../shared/dom.js";
import { filled } from "../shared/language.js";
import { panel, toneShape } from "./answer/panel.js";
import { type Summary, summarize, summarizeUnconfirmed, summarizeUndecided, withDenial, withPrintedExpiry } from "./answer/summary.js";
import type { App } from "./app.js";
import { shortened } from "./code_view.js";
import { medicineOf, namesOf } from "./medicine.js";
import { dispensedDayOf, packId } from "./packs.js";
import { digitsIn } from "./scan/digits.js";

/** The result of checking several codes. */
export interface Checked {
  scans: string[];
  answer: ManyAnswer;
  purpose: Purpose;
  /** A buyer's verdicts, while the user has not chosen a purpose. */
  buyer: Verdict[] | null;
  /** Ids of the packs that the user did not get on their dispensing day. */
  denied: Set<string>;
}

interface Item {
  tone: Severity;
  product: string | undefined;
  /** The serial number, or whatever else tells the packs apart. */
  label: string;
  lines: string[];
}

/** Builds the summary panel, and the list of packs with the most urgent first. */
export function severalResults(app: App, catalogue: Catalogue, checked: Checked): { summary: HTMLElement; details: HTMLElement } {
  const { text } = app;
  const items = itemsOf(app, catalogue, checked).sort((left, right) => URGENCY.indexOf(left.tone) - URGENCY.indexOf(right.tone));
  const listed = items.filter(({ tone }) => tone !== "ok");
  const problems = listed.filter(({ tone }) => tone !== "note").length;
  const worst = items[0]?.tone ?? "cannot-tell";
  const label = problems > 1 ? text.severalAttention : problems === 1 ? text.severalAttentionOne : worst === "ok" ? text.severalAllGood : text.severalChecked;
  const lines = items.some(({ tone }) => tone === "note") ? [checked.buyer ? text.severalUndecided : text.severalCompareDays] : [];
  const summary = panel({ tone: worst, code: null, headline: filled(label, { problems, count: items.length }), lines, next: null });
  const name = nameLoader(app);
  const details = element("div", {},
    ...checked.answer.contents.map(({ complete, sscc, seen, children }) =>
      element("p", { class: "notice" }, filled(complete ? text.severalComplete : text.severalIncomplete, { sscc, seen, count: children }))),
    element("ul", { class: "packs" }, ...[...listed.slice(0, MAX_ROWS), ...groupedByProduct(app, items)].map((item) => itemRow(item, name))),
    listed.length > MAX_ROWS && element("p", {}, filled(text.severalMore, { count: listed.length - MAX_ROWS })),
    element("p", { class: "hint" }, sentence(catalogue, "not-proved.copy").title));
  return { summary, details };
}

function itemsOf(app: App, catalogue: Catalogue, { scans, answer, purpose, buyer, denied }: Checked): Item[] {
  const seen = new Set<string>();
  return (answer.verdicts ?? []).map((verdict, index) => {
    const [scan = "", read] = [scans[index], answer.scans[index]];
    const reading = read?.readings[0];
    const number = reading?.serial ?? reading?.sscc ?? null;
    const isRepeated = read !== undefined && number !== null && seen.size === seen.add(packId(scan, read)).size;
    const summary = withPrintedExpiry(app, summaryOf(app, catalogue, purpose, reading, [verdict, buyer?.[index] ?? verdict]), reading);
    const { tone, headline, lines: details } = withDenial(app.text, summary, read !== undefined && denied.has(packId(scan, read)));
    const lines = !reading && digitsIn(scan)?.result === "letters" ? [app.text.digitsOnly] : [headline, ...details];
    const item = { tone, lines, product: reading?.products[0]?.replace(/^\d+:/, ""), label: shortened(number ?? scan) };
    return isRepeated ? { ...item, tone: tone === "bad" ? tone : "warn", lines: [app.text.severalTwice, ...(tone === "bad" ? lines : [])] } : item;
  });
}

function summaryOf(app: App, catalogue: Catalogue, purpose: Purpose, reading: Reading | undefined, [verdict, buyer]: [Verdict, Verdict]): Summary {
  const base = { code: null, lines: [], next: null };
  if (verdict.reasons.includes("identifier.typed")) return { ...base, tone: "warn", headline: app.text.severalTyped };
  const isUndecided = verdict.overall !== buyer.overall;
  const dispensedDay = dispensedDayOf(verdict, purpose);
  if (verdict.overall === "ok" && !isUndecided && dispensedDay === null) return { ...base, tone: "ok", headline: "" };
  const explanation = explain(catalogue, buyer, { purpose, language: app.language, reading });
  if (isUndecided) return summarizeUndecided(app, buyer, explanation);
  if (dispensedDay !== null) return summarizeUnconfirmed(app, dispensedDay, explanation);
  const summary = summarize(app, verdict, explanation, purpose);
  return summary.tone === "note" ? { ...summary, tone: "warn" } : summary;
}

/** Merges the packs without a problem into one row for each medicine. */
function groupedByProduct({ text }: App, items: Item[]): Item[] {
  const counts = new Map<string | undefined, number>();
  for (const { tone, product } of items) if (tone === "ok") counts.set(product, (counts.get(product) ?? 0) + 1);
  return [...counts].slice(0, MAX_ROWS).map(([product, count]) =>
    ({ tone: "ok", product, label: product === undefined ? text.codeUnit : "", lines: [filled(text.severalGood, { count })] }));
}

function itemRow({ tone, product, label, lines: [status = "", ...more] }: Item, name: (product: string) => HTMLElement): HTMLElement {
  return element("li", { class: tone }, element("div", { class: "head" }, toneShape(tone), element("div", {},
    product === undefined ? element("h3", {}, label) : name(product),
    element("p", { class: "status" }, status),
    ...[...more, product === undefined ? "" : label].filter((line) => line !== "").map((line) => element("p", { class: "hint" }, line)))));
}

/** Returns a function that builds a heading with a product's code, and replaces the code once the name is proved. */
function nameLoader(app: App): (product: string) => HTMLElement {
  const names = new Map<string, ReturnType<typeof namesOf>>();
  const load = async (product: string, heading: HTMLElement) => {
    if (!names.has(product) && names.size < MAX_NAME_REQUESTS) names.set(product, namesOf(app, product).catch(() => null));
    const named = await names.get(product);
    heading.textContent = (named && medicineOf(app, named)) ?? heading.textContent;
  };
  return (product) => {
    const heading = element("h3", {}, `${app.text.codeProduct} ${product}`);
    void load(product, heading);
    return heading;
  };
}

const URGENCY: Severity[] = ["bad", "warn", "unknown", "cannot-tell", "note", "ok"];
const MAX_ROWS = 200;
const MAX_NAME_REQUESTS = 50;
