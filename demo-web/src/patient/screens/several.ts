import type { Purpose } from "@medproof/verify";
import { type Catalogue, sentence } from "@medproof/verify/explain";
import { watchExpiry } from "@medproof/verify/ui/answer/expiry.js";
import { panel } from "@medproof/verify/ui/answer/panel.js";
import { watchRecords, watchWarnings } from "@medproof/verify/ui/tabs.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button, choices, form, isRight, textField } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App, SeveralRequest, Shown } from "../app.js";
import type { ManyResult } from "../check/calls.js";
import { severalResults } from "../several_results.js";
import { saveInputs } from "../tab_history.js";
import { screenWords } from "../words/screens/index.js";

/** Many packs from one proof: a delivery, with its pallet counted. */
export async function several(app: App): Promise<Shown> {
  const { session } = app;
  const text = screenWords(app);
  const catalogue = await app.catalogue();
  const codes = textField("codes", text.severalCodes, text.severalIntro, session.codes.replaceAll(GS, GS_SYMBOL), 8);
  const results = new Results(app);
  codes.input.addEventListener("input", () => {
    showSeparators(codes.input);
    session.codes = codes.input.value.replaceAll(GS_SYMBOL, GS);
    // The results were about other packs.
    session.several = null;
    results.clear();
  });
  const isScanned = session.several?.isScanned ?? false;
  const asked = choices("radio", "purpose", element("legend", {}, text.severalWhy),
    PURPOSES.map((value) => ({ value, label: purposeLabel(catalogue, value), isChosen: value === session.several?.purpose })));
  const problems = element("div", {});
  const send = () => {
    const scans = session.codes.split("\n").map((line) => line.trim()).filter(Boolean);
    const problem = scans.length === 0 ? text.severalMissing : scans.length > MOST ? filled(text.severalMost, { count: scans.length }) : "";
    const purpose = PURPOSES.find((value) => asked.chosen().includes(value)) ?? null;
    // Scanned codes are answered at once, with what holds for a holder and a buyer alike.
    const unchosen = purpose || isScanned ? "" : text.severalWhyMissing;
    if (isRight(text, problems, [codes, problem], [asked, unchosen])) void results.show(scans, { isScanned, purpose, compared: session.several?.compared ?? [] });
  };
  // Results must not stay beside another purpose than their own.
  asked.whole.addEventListener("change", () => session.several && send());
  const camera = element("div", { class: "options" }, button(text.severalCamera, "plain", () => app.go("collect"), "way-collect"));
  return {
    title: text.severalTitle,
    content: isScanned ? [problems, results.element, asked.whole, camera] : [problems, camera, form(text.goOn, send, codes.whole, asked.whole), results.element],
    enter: () => session.several && send(),
    leave: () => results.clear(),
  };
}

const purposeLabel = (catalogue: Catalogue, purpose: Purpose) => sentence(catalogue, `answer.reply.${purpose}`).title;

/** The summary and the list. The summary's container stays in place, so that screen readers announce its changes. */
class Results {
  readonly #summary = element("div", { role: "status", tabindex: "-1" });
  readonly #list = element("div", {});
  readonly element = element("div", { id: "results" }, this.#summary, this.#list);
  #shown = new AbortController();

  constructor(private readonly app: App) {}

  clear(): void {
    this.#shown.abort();
    this.#summary.replaceChildren();
    this.#list.replaceChildren();
  }

  /** Checks the codes, or only assesses them again if there is an `earlier` result. */
  async show(scans: string[], request: SeveralRequest, earlier?: ManyResult): Promise<void> {
    const { text, session, check } = this.app;
    const { isScanned, purpose, compared } = request;
    this.clear();
    const { signal } = (this.#shown = new AbortController());
    this.#summary.append(element("p", { class: "told" }, text.checking));
    session.several = request;
    saveInputs(session);
    const items = scans.map((scan, index) =>
      ({ scan, facts: earlier?.answers[index]?.facts, replies: { purpose, typed: !isScanned && looksTyped(scan), compared: compared.includes(index) } }));
    const checked = await check.several(items).catch(() => null);
    if (signal.aborted) return;
    if (!checked) return this.#summary.replaceChildren(element("h2", {}, text.noStart), element("p", {}, text.noStartNext));
    const result = { ...checked, contents: (earlier ?? checked).contents };
    session.lookup = "exact";
    const confirm = (index: number) => {
      this.#summary.focus();
      void this.show(scans, { ...request, compared: [...compared, index] }, result);
    };
    this.#summary.replaceChildren(panel(result));
    this.#list.replaceChildren(severalResults(this.app, result, confirm));
    this.#summary.scrollIntoView({ block: "nearest" });
    watchRecords(() => void this.show(scans, request, result), signal);
    watchWarnings(() => result.answers, () => void this.show(scans, request), signal);
    watchExpiry(result.answers, signal, () => void this.show(scans, request));
  }
}

/** Nobody types a symbology identifier, a separator or a link. */
const looksTyped = (scan: string) => !/^(\]|https?:)/i.test(scan) && !scan.includes(GS);

/** Replaces the control character between a code's fields with its visible symbol, and keeps the caret. */
function showSeparators(input: HTMLInputElement | HTMLTextAreaElement): void {
  const { value, selectionStart, selectionEnd } = input;
  if (!value.includes(GS)) return;
  input.value = value.replaceAll(GS, GS_SYMBOL);
  input.setSelectionRange(selectionStart, selectionEnd);
}

const GS = "\u001d";
const GS_SYMBOL = "\u241d";
const PURPOSES: Purpose[] = ["holder", "buyer", "dispenser", "receiver"];

/** The most that one question may name. */
const MOST = 10_000;
