import type { Assessment } from "@medproof/verify/answer";
import { maySave, saveOffer } from "@medproof/verify/ui/answer/save_offer.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { icon } from "@medproof/verify/ui/icon.js";
import type { App } from "../app.js";
import type { Pack } from "../packs.js";
import { saveInputs } from "../tab_history.js";
import { checkAgain, type InHand } from "./in_hand.js";

/** The buttons of an answer: one primary button, a row in the menu, and the rest. */
export interface Actions {
  primary: HTMLElement;
  report: HTMLElement | null;
  secondary: HTMLElement[];
}

/** Builds the buttons. The primary one is the likely next step; an open question has none. */
export function actions(app: App, { answer, pack }: InHand): Actions {
  const { text } = app;
  const { tone, question, purpose, reasons, replies } = answer;
  const status = element("p", { role: "status", class: "told" }, pack?.isKept === true ? text.kept : "");
  const keep = pack && !pack.isKept && maySave(answer) ? keepButton(app, answer, pack, status) : null;
  const again = button(text.again, "plain", () => app.go("start"), "again");
  const recheck = button(text.recheck, "plain", () => checkAgain(app), "recheck");
  const report = button(text.report, "row", () => app.go("report"), "way-report");
  const isSuspect = replies.denied || reasons.some((code) => SUSPECT.test(code));
  const isPatient = purpose === "holder" || purpose === "buyer";
  const show =
    tone === "bad" && isPatient
      ? button(text.showPharmacist, "plain", () => app.go("pharmacist"), "way-pharmacist")
      : null;
  const primary = {
    ok: keep ?? again,
    bad: isSuspect ? report : (show ?? again),
    warn: again,
    unknown: keep ?? again,
    "cannot-tell": recheck,
    note: question ? null : (keep ?? again),
  }[tone];
  if (primary instanceof HTMLButtonElement) primary.className = "main";
  if (primary !== report) report.prepend(icon("flag"));
  return {
    primary: element("div", { class: "primary" }, primary, primary !== show && show, status),
    report: primary === report ? null : report,
    secondary: [keep, recheck, again].filter((other): other is HTMLElement => other !== null && other !== primary),
  };
}

function keepButton(app: App, answer: Assessment, pack: Pack, status: HTMLElement): HTMLElement {
  const { text, session } = app;
  const { key } = session;
  const save = async (label: string) => {
    // Without this the browser may evict the list when it needs room.
    const persisted =
      "storage" in navigator && "persist" in navigator.storage
        ? navigator.storage.persist().catch(() => false)
        : Promise.resolve(false);
    const hasProof = await app.packs.change(pack, { isKept: true, proof: pack.proof, ...(label && { label }) });
    status.textContent = hasProof ? text.kept : text.keptBare;
    keep.remove();
    if (session.key === key) session.replies = { ...session.replies, saved: true };
    saveInputs(session);
    const explainEviction = async () => {
      const [{ lasting }] = await Promise.all([import("../lasting.js"), persisted]);
      status.after(lasting(app));
    };
    app.news.dispatchEvent(new Event("saved"));
    // Loading the list now lets it open without a connection later.
    await Promise.allSettled([app.watchKept(), import("../screens/cabinet.js"), explainEviction()]);
  };
  const keep = saveOffer(text, answer, (label) => {
    save(label).catch(() => {
      status.textContent = text.notKept;
    });
  });
  return keep;
}

/** Reasons that suggest a falsified or diverted pack. */
const SUSPECT = /^(identifier\.absent|agreement\.(?!expiry-differs)|state\.(stolen|destroyed|exported|sample))/;
