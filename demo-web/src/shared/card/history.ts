import type { Opened, Purpose, Reading, Verdict } from "@medproof/verify";
import { type Catalogue, moment, sentence } from "@medproof/verify/explain";
import { Checker } from "@medproof/verify/flow";
import { element } from "@medproof/verify/ui/dom.js";
import { saveButton } from "./save.js";
import { opened } from "./timeline.js";
import { verifier } from "../verifier.js";
import type { CardWords } from "./words/en.js";

/** What is asked when somebody wants to know what happened. */
export interface Question {
  words: CardWords;
  catalogue: Catalogue;
  language: string;
  anchor: Uint8Array;
  nodes: string[];
  scan: string;
  purpose: Purpose;
  /** What the card says, and what shows another answer in its place. */
  verdict: Verdict;
  renew: (bundle: Uint8Array) => void;
  /** A bundle that was kept, for when no node answers. */
  kept?: Uint8Array | undefined;
  /** Keeps what a node proved, before it is shown. */
  keep?: (bundle: Uint8Array, opened: Opened) => Promise<void>;
  /** Adds what is no event of the pack's own. */
  complete?: (opened: Opened, reading: Reading | undefined) => Promise<void>;
}

/** Names and timeline, once somebody asks for them: for this a node must learn which pack is meant. */
export function historyContent(question: Question): HTMLElement {
  const { words } = question;
  const button = element("button", { type: "button", part: "history" }, words.happenedAsk);
  const place = element("div", {}, element("p", {}, words.happenedCost), button);
  button.addEventListener("click", () => {
    place.replaceChildren(element("p", {}, words.checking));
    void answerOf(question, place)
      .catch(() => element("p", { tabindex: "-1" }, words.happenedNone))
      .then((answer) => {
        place.replaceChildren(answer);
        // The button that had the focus is gone; whoever went on meanwhile is left where they are.
        if (document.activeElement === document.body) answer.focus();
      });
  });
  return place;
}

async function answerOf({ words, catalogue, language, anchor, nodes, scan, purpose, verdict: before, renew, kept, keep, complete }: Question, place: HTMLElement): Promise<HTMLElement> {
  const checker = new Checker({ verifier: await verifier(), anchor, nodes });
  const answer = await checker.open(scan, purpose, kept);
  if (!answer.opened || !answer.proof) return element("p", { tabindex: "-1" }, words.happenedNone);
  const { verdict } = answer.opened;
  await complete?.(answer.opened, answer.scan.readings[0]);
  const shown = opened(words, catalogue, language, answer.opened);
  const { height, time_ms } = verdict.axes;
  const isCarried = answer.lookup === "carried";
  if (!isCarried) await keep?.(answer.proof, answer.opened);
  if (time_ms !== null) shown.prepend(element("p", {}, isCarried && `${words.carried} `, sentence(catalogue, "axis.as-of", { time: moment(language, time_ms) }).title));
  shown.append(saveButton(words, answer.proof));
  // A recall may have come since: then the card must not go on saying what it said.
  const isWorse = verdict.overall === "do-not-use" && before.overall !== verdict.overall;
  if (isWorse && (height ?? 0n) >= (before.axes.height ?? 0n) && place.isConnected) renew(answer.proof);
  return shown;
}
