import type { Purpose, Reading, Verdict } from "@medproof/verify";
import { type Catalogue, explain, sentence, type Severity } from "@medproof/verify/explain";
import type { ManyAnswer } from "@medproof/verify/flow";
import { element } from "../shared/dom.js";
import { button } from "../shared/fields.js";
import { filled } from "../shared/language.js";
import { panel, toneShape } from "../shared/answer/panel.js";
import { outcomeOf, RECORDED, sourceLines } from "../shared/answer/recorded.js";
import type { RecalledLots } from "../shared/recalled_lots.js";
import {
  type Summary,
  summarize,
  summarizeUnconfirmed,
  summarizeUndecided,
  withDenial,
  withPrintedExpiry,
} from "../shared/answer/summary.js";
import { mayBeTypo } from "./answer/typo.js";
import { type App, NO_PACK } from "./app.js";
import { shortened } from "./code_view.js";
import { medicineOf, namesOf } from "./medicine.js";
import { dispensedDayOf, packId } from "./packs.js";
import { type LotsLoader, lotsNotice } from "./recalled_lots.js";
import { digitsIn } from "./scan/digits.js";
import { screenWords } from "./words/screens/index.js";

/** The result of checking several codes. */
export interface Checked {
  scans: string[];
  answer: ManyAnswer;
  purpose: Purpose;
  /** A buyer's verdicts, while the user has not chosen a purpose. */
  buyer: Verdict[] | null;
  /** Ids of the packs that the user did not get on their dispensing day. */
  denied: Set<string>;
  /** The lines that may have been typed, and those that the user has since compared with the pack. */
  typed: Set<string>;
  confirmed: Set<string>;
}

interface Item {
  tone: Severity;
  product: string | undefined;
  /** The serial number, or whatever else tells the packs apart. */
  label: string;
  lines: string[];
  /** The typed line that the user still has to compare with the pack. */
  unconfirmed?: string;
  /** The packs of this row whose own answer can be opened. */
  packs: { scan: string; label: string }[];
  /** Builds the warning about recalled batches. It makes a request, so only listed rows call it. */
  lots?: (lotsOf: LotsLoader) => HTMLElement | null;
}

/** Builds the summary panel, and the list of packs with the most urgent first. */
export function severalResults(
  app: App,
  catalogue: Catalogue,
  checked: Checked,
  onConfirm: (scan: string) => void,
): { summary: HTMLElement; details: HTMLElement } {
  const text = screenWords(app);
  const items = itemsOf(app, catalogue, checked).sort(
    (left, right) => URGENCY.indexOf(left.tone) - URGENCY.indexOf(right.tone),
  );
  const listed = items.filter(({ tone }) => tone !== "ok");
  const problems = listed.filter(({ tone }) => tone !== "note").length;
  const worst = items[0]?.tone ?? "cannot-tell";
  const label =
    problems > 1
      ? text.severalAttention
      : problems === 1
        ? text.severalAttentionOne
        : worst === "ok"
          ? text.severalAllGood
          : text.severalChecked;
  const lines = items.some(({ tone }) => tone === "note")
    ? checked.buyer
      ? [text.severalUndecided]
      : [text.severalCompareDays, text.gotItThenZone]
    : [];
  const summary = panel({
    tone: worst,
    code: null,
    headline: filled(label, { problems, count: items.length }),
    lines,
    next: null,
  });
  const name = nameLoader(app);
  const lotsOf = lotsLoader(app);
  const row = (item: Item) =>
    itemRow(item, name, lotsRow(item, lotsOf), confirmButton(app, item, onConfirm) ?? openButtons(app, item, checked));
  const details = element(
    "div",
    {},
    ...checked.answer.contents.map(({ complete, sscc, seen, children }) =>
      element(
        "p",
        { class: "notice" },
        filled(complete ? text.severalComplete : text.severalIncomplete, { sscc, seen, count: children }),
      ),
    ),
    element("ul", { class: "packs" }, ...[...listed.slice(0, MAX_ROWS), ...groupedByProduct(app, items)].map(row)),
    listed.length > MAX_ROWS && element("p", {}, filled(text.severalMore, { count: listed.length - MAX_ROWS })),
    element("p", { class: "hint" }, sentence(catalogue, "not-proved.copy").title),
  );
  return { summary, details };
}

function itemsOf(
  app: App,
  catalogue: Catalogue,
  { scans, answer, purpose, buyer, denied, typed, confirmed }: Checked,
): Item[] {
  const repeated = repeatedIds(scans, answer);
  return (answer.verdicts ?? []).map((verdict, index) => {
    const [scan = "", read] = [scans[index], answer.scans[index]];
    const reading = read?.readings[0];
    const number = reading?.serial ?? reading?.sscc ?? null;
    const isRepeated = read !== undefined && number !== null && repeated.has(packId(scan, read));
    const asksTypo =
      !confirmed.has(scan) && (verdict.reasons.includes("identifier.typed") || (typed.has(scan) && mayBeTypo(verdict)));
    const summary = asksTypo
      ? typoSummary(app, verdict)
      : withPrintedExpiry(
          app,
          summaryOf(app, catalogue, purpose, reading, [verdict, buyer?.[index] ?? verdict]),
          reading,
        );
    const {
      tone,
      headline,
      lines: details,
    } = withDenial(app.text, summary, read !== undefined && denied.has(packId(scan, read)));
    const lines = !reading && digitsIn(scan)?.result === "letters" ? [app.text.digitsOnly] : [headline, ...details];
    const label = shortened(
      asksTypo ? scan : (number ?? (reading?.lot ? `${app.text.codeLot} ${reading.lot}` : scan.replace(/^\]E\d/, ""))),
    );
    const lots = (lotsOf: LotsLoader) => lotsNotice(app, reading, verdict, tone, lotsOf);
    const packs = reading ? [{ scan, label }] : [];
    const item = {
      tone,
      lines,
      product: reading?.products[0]?.replace(/^\d+:/, ""),
      label,
      lots,
      packs,
      ...(asksTypo && { unconfirmed: scan }),
    };
    return isRepeated ? asDuplicate(app, item) : item;
  });
}

/** Returns the ids that occur more than once. */
function repeatedIds(scans: string[], answer: ManyAnswer): Set<string> {
  const seen = new Set<string>();
  return new Set(
    answer.scans.map((read, index) => packId(scans[index] ?? "", read)).filter((id) => seen.size === seen.add(id).size),
  );
}

/** Warns of a copy. The pack cannot be opened, because its own answer knows nothing of the twin and could be green. */
function asDuplicate(app: App, item: Item): Item {
  const text = screenWords(app);
  const warnings = item.tone === "ok" || item.tone === "note" ? [] : item.lines;
  return { ...item, tone: item.tone === "bad" ? "bad" : "warn", lines: [text.severalTwice, ...warnings], packs: [] };
}

function openButtons(app: App, { tone, packs }: Item, { purpose, buyer }: Checked): HTMLElement | null {
  const open = async (scan: string) => {
    const read = await app.check.read(scan).catch(() => null);
    Object.assign(app.session, NO_PACK, { scan, read, purpose: buyer ? null : purpose });
    app.go("answer");
  };
  const buttons = packs.map(({ scan, label }) => {
    const name = filled(screenWords(app).severalOpenPack, { code: label });
    // A row of good packs does not list their serials.
    const made = button(tone === "ok" ? name : screenWords(app).severalOpen, "plain open", () => {
      void open(scan);
    });
    made.setAttribute("aria-label", name);
    return made;
  });
  return buttons.length > 0 ? element("div", { class: "options" }, ...buttons) : null;
}

function lotsRow({ lots }: Item, lotsOf: LotsLoader): HTMLElement | null {
  const notice = lots?.(lotsOf) ?? null;
  // A list can have several.
  notice?.removeAttribute("id");
  return notice;
}

/** Returns a loader that asks once for each product. */
function lotsLoader({ check }: App): LotsLoader {
  const requests = new Map<string, Promise<RecalledLots>>();
  return async (product) => {
    const request = requests.get(product) ?? check.recalledLots(product);
    requests.set(product, request);
    return request;
  };
}

function typoSummary(app: App, { axes }: Verdict): Summary {
  const text = screenWords(app);
  return {
    tone: "warn",
    code: null,
    headline: axes.identifier === "registered" ? text.severalMismatch : text.severalTyped,
    lines: [],
    next: null,
  };
}

function confirmButton(app: App, { unconfirmed }: Item, onConfirm: (scan: string) => void): HTMLElement | null {
  const text = screenWords(app);
  if (unconfirmed === undefined) return null;
  const confirm = button(text.severalConfirm, "plain", () => {
    onConfirm(unconfirmed);
  });
  confirm.setAttribute("aria-label", `${text.severalConfirm}: ${shortened(unconfirmed)}`);
  return element("div", { class: "options" }, confirm);
}

function summaryOf(
  app: App,
  catalogue: Catalogue,
  purpose: Purpose,
  reading: Reading | undefined,
  [verdict, buyer]: [Verdict, Verdict],
): Summary {
  const base = { code: null, lines: [], next: null };
  // The proof shows that no reading of this confirmed line is registered.
  if (verdict.reasons.includes("identifier.typed"))
    return {
      ...base,
      tone: "bad",
      headline: filled(app.text[`${purpose}Stop`], { cause: app.text.causeNotRegistered }),
    };
  const isUndecided = outcomeOf(verdict) !== outcomeOf(buyer);
  const dispensedDay = dispensedDayOf(verdict, purpose);
  if (verdict.overall === "ok" && !isUndecided && dispensedDay === null) {
    const caveat = verdict.reasons.includes(RECORDED) ? [app.text.manufacturerAbsent] : [];
    return { ...base, tone: "ok", headline: "", lines: [...sourceLines(catalogue, verdict.reasons), ...caveat] };
  }
  const explanation = explain(catalogue, buyer, { purpose, language: app.language, reading });
  if (isUndecided) return summarizeUndecided(app, buyer, explanation);
  if (dispensedDay !== null) return summarizeUnconfirmed(app, dispensedDay, explanation);
  const summary = summarize(app, verdict, explanation, purpose);
  return summary.tone === "note" ? { ...summary, tone: "warn" } : summary;
}

/** Merges the packs without a problem into one row for each medicine. */
function groupedByProduct(app: App, items: Item[]): Item[] {
  const text = screenWords(app);
  const counts = new Map<string | undefined, number>();
  for (const { tone, product } of items) if (tone === "ok") counts.set(product, (counts.get(product) ?? 0) + 1);
  return [...counts].slice(0, MAX_ROWS).map(([product, count]) => {
    const good = items.filter((item) => item.tone === "ok" && item.product === product);
    const notes = new Set(good.flatMap(({ lines }) => lines.slice(1)));
    const packs = items.length > MAX_OPENABLE ? [] : good.flatMap((item) => item.packs);
    return {
      tone: "ok",
      product,
      label: product === undefined ? text.codeUnit : "",
      lines: [filled(text.severalGood, { count }), ...notes],
      packs,
    };
  });
}

function itemRow(
  { tone, product, label, lines: [status = "", ...more] }: Item,
  name: (product: string) => HTMLElement,
  ...below: (HTMLElement | null)[]
): HTMLElement {
  return element(
    "li",
    { class: tone },
    element(
      "div",
      { class: "head" },
      toneShape(tone),
      element(
        "div",
        {},
        product === undefined ? element("h3", {}, label) : name(product),
        element("p", { class: "status" }, status),
        ...[...more, product === undefined ? "" : label]
          .filter((line) => line !== "")
          .map((line) => element("p", { class: "hint" }, line)),
      ),
    ),
    ...below,
  );
}

/** Returns a function that builds a heading with a product's code, and replaces the code once the name is proved. */
function nameLoader(app: App): (product: string) => HTMLElement {
  const names = new Map<string, ReturnType<typeof namesOf>>();
  const load = async (product: string, heading: HTMLElement) => {
    if (!names.has(product) && names.size < MAX_NAME_REQUESTS)
      names.set(
        product,
        namesOf(app, product).catch(() => null),
      );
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
/** In a longer list, the good packs get no button each. */
const MAX_OPENABLE = 20;
const MAX_NAME_REQUESTS = 50;
