import type { Purpose } from "@medproof/verify";
import { element } from "../../shared/dom.js";
import { button, choices, form, isRight, textField } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { App, Shown } from "../app.js";
import { severalResults } from "../several_results.js";
import { screenWords } from "../words/screens/index.js";

/** Many packs from one proof: a delivery, with its pallet counted. */
export function several(app: App): Shown {
  const text = screenWords(app);
  const codes = textField("codes", text.severalCodes, text.severalIntro, app.session.codes.replaceAll(GS, GS_SYMBOL), 8);
  // Both stay where they are: what changes in a status is read aloud.
  const told = element("div", { role: "status" });
  const result = element("div", {});
  codes.input.addEventListener("input", () => {
    showSeparators(codes.input);
    app.session.codes = codes.input.value.replaceAll(GS_SYMBOL, GS);
    // It was about other packs.
    told.replaceChildren();
    result.replaceChildren();
  });
  const { hasScannedCodes } = app.session;
  app.session.hasScannedCodes = false;
  const asked = choices("radio", "purpose", element("legend", {}, text.severalWhy), PURPOSES.map((value) => ({ value, label: text[value] })));
  const problems = element("div", {});
  const send = () => {
    const scans = app.session.codes.split("\n").map((line) => line.trim()).filter(Boolean);
    const problem = scans.length === 0 ? text.severalMissing : scans.length > MOST ? filled(text.severalMost, { count: scans.length }) : "";
    const purpose = PURPOSES.find((value) => asked.chosen().includes(value));
    // Scanned codes are answered at once, with what holds for a holder and a buyer alike.
    const unchosen = purpose || hasScannedCodes ? "" : text.severalWhyMissing;
    if (isRight(text, problems, [codes, problem], [asked, unchosen])) void run(app, scans, purpose, hasScannedCodes, told, result);
  };
  // Results must not stay beside another purpose than their own.
  asked.whole.addEventListener("change", () => told.hasChildNodes() && send());
  const camera = element("div", { class: "options" }, button(text.severalCamera, "plain", () => app.go("collect"), "way-collect"));
  if (!hasScannedCodes) {
    return { title: text.severalTitle, content: [problems, camera, form(text.goOn, send, codes.whole, asked.whole), element("div", { id: "results" }, told, result)] };
  }
  return { title: text.severalTitle, content: [problems, element("div", { id: "results" }, told, result), asked.whole, camera], enter: send };
}

async function run(app: App, scans: string[], purpose: Purpose | undefined, isScanned: boolean, told: HTMLElement, result: HTMLElement): Promise<void> {
  const text = screenWords(app);
  const checking = element("p", { class: "told" }, text.checking);
  told.replaceChildren(checking);
  result.replaceChildren();
  const check = (purpose: Purpose) => app.check.several(scans, purpose).catch(() => null);
  const [answer, buyer, catalogue, stored] = await Promise.all([
    check(purpose ?? "holder"), purpose ? null : check("buyer"), app.catalogue().catch(() => null), app.packs.all().catch(() => [])]);
  if (!checking.isConnected) return;
  if (!answer?.verdicts || !catalogue || (!purpose && !buyer?.verdicts)) {
    const [title, detail] = answer && catalogue ? [text.noAnswer, text.noAnswerNext] : [text.noStart, text.noStartNext];
    return told.replaceChildren(element("h2", {}, title), element("p", {}, detail));
  }
  app.session.lookup = answer.lookup;
  const denied = new Set(stored.filter(({ isDenied }) => isDenied).map(({ id }) => id));
  const typed = new Set(isScanned ? [] : scans.filter(looksTyped));
  const confirmed = new Set<string>();
  const draw = () => {
    const checked = { scans, answer, purpose: purpose ?? "holder", buyer: buyer?.verdicts ?? null, denied, typed, confirmed };
    const { summary, details } = severalResults(app, catalogue, checked, confirm);
    told.replaceChildren(summary);
    result.replaceChildren(details);
  };
  const confirm = (scan: string) => {
    confirmed.add(scan);
    draw();
    // The button that had the focus is gone.
    told.tabIndex = -1;
    told.focus();
  };
  draw();
  told.scrollIntoView({ block: "nearest" });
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
