import { isUndecided } from "../../shared/answer/assess.js";
import type { Summary } from "../../shared/answer/summary.js";
import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { icon } from "../../shared/icon.js";
import type { App } from "../app.js";
import type { Pack } from "../packs.js";
import { reply } from "./questions.js";

/** The buttons of an answer: one primary button, a row in the menu, and the rest. */
export interface Actions {
  primary: HTMLElement;
  report: HTMLElement | null;
  secondary: HTMLElement[];
}

/** Builds the buttons. The primary one is the likely next step; an open question has none. */
export function actions(app: App, { tone }: Summary, pack: Pack | null): Actions {
  const { text, session } = app;
  const status = element("p", { role: "status", class: "told" }, pack?.isKept === true ? text.kept : "");
  const asksPurpose = (tone === "note" || tone === "warn") && isUndecided(session);
  const canKeep =
    pack !== null && pack.proof !== null && !pack.isKept && pack.overall !== "cannot-tell" && !asksPurpose;
  const keep = canKeep ? keepButton(app, pack, status) : null;
  const again = button(
    text.again,
    "plain",
    () => {
      app.go("start");
    },
    "again",
  );
  const recheck = button(
    text.recheck,
    "plain",
    () => {
      checkAgain(app);
    },
    "recheck",
  );
  const report = button(
    text.report,
    "row",
    () => {
      app.go("report");
    },
    "way-report",
  );
  const retract = () => {
    void reply(app, pack, { isDenied: false, confirmedDay: pack?.dispensedDay ?? null });
  };
  const undo = session.isDenied && pack ? button(text.notYoursBack, "plain", retract, "got-it-undo") : null;
  const isSuspect = session.isDenied || (session.answer?.verdict?.reasons ?? []).some((code) => SUSPECT.test(code));
  const isPatient = session.purpose !== "dispenser" && session.purpose !== "receiver";
  const show =
    tone === "bad" && isPatient && session.answer
      ? button(
          text.showPharmacist,
          "plain",
          () => {
            app.go("pharmacist");
          },
          "way-pharmacist",
        )
      : null;
  const primary = {
    ok: keep ?? again,
    bad: isSuspect ? report : (show ?? again),
    warn: again,
    unknown: again,
    "cannot-tell": recheck,
    note: null,
  }[tone];
  primary?.setAttribute("class", "main");
  if (primary !== report) report.prepend(icon("flag"));
  return {
    primary: element("div", { class: "primary" }, primary, primary !== show && show, undo, status),
    report: primary === report ? null : report,
    secondary: [keep, recheck, again].filter((other): other is HTMLElement => other !== null && other !== primary),
  };
}

function checkAgain(app: App): void {
  const { session } = app;
  Object.assign(session, { answer: null, isCompared: session.isCompared && session.answer?.code !== null });
  app.go("answer");
}

function keepButton(app: App, pack: Pack, status: HTMLElement): HTMLElement {
  const {
    text,
    session: { isDenied, confirmedDay, purpose },
  } = app;
  const save = async () => {
    // Without this the browser may evict the list when it needs room.
    const persisted =
      "storage" in navigator && "persist" in navigator.storage
        ? navigator.storage.persist().catch(() => false)
        : Promise.resolve(false);
    const hasProof = await app.packs.change(pack, { isKept: true, proof: pack.proof, isDenied, confirmedDay });
    status.textContent = hasProof ? text.kept : text.keptBare;
    if (purpose === "buyer" && pack.reasons.includes("state.not-dispensed"))
      status.append(element("span", { class: "hint", id: "kept-as-holder" }, text.keptAsHolder));
    keep.remove();
    const explainEviction = async () => {
      const [{ lasting }] = await Promise.all([import("../lasting.js"), persisted]);
      status.after(lasting(app));
    };
    app.news.dispatchEvent(new Event("saved"));
    // Loading the list now lets it open without a connection later.
    await Promise.allSettled([app.watchKept(), import("../screens/cabinet.js"), explainEviction()]);
  };
  const keep = button(
    text.keep,
    "plain",
    () => {
      save().catch(() => {
        status.textContent = text.notKept;
      });
    },
    "keep",
  );
  return keep;
}

/** Reasons that suggest a falsified or diverted pack. */
const SUSPECT = /^(identifier\.absent|agreement\.(?!expiry-differs)|state\.(stolen|destroyed|exported|sample))/;
