import { type Catalogue, type Sentence, age, day, sentence } from "@medproof/verify/explain";
import { element } from "../shared/dom.js";
import { button, form, pairs, textField } from "../shared/fields.js";
import { filled } from "../shared/language.js";
import { hospitalWarnings, isRecallCause } from "../shared/answer/hospital_warnings.js";
import { toneShape } from "../shared/answer/panel.js";
import { sourceLines } from "../shared/answer/recorded.js";
import { type App, NO_PACK } from "./app.js";
import { isSoonOver, keptFor, openDay, statusOf } from "./kept.js";
import { openSavedLeaflet } from "./leaflet/announcements.js";
import { namesProduct } from "./leaflet/copies.js";
import { eraseUnsaved } from "./leaflet/files.js";
import { nameOf } from "./news.js";
import { type Pack, daysLeft, isRecalled } from "./packs.js";
import type { Confirmation } from "./recheck.js";
import { sharing } from "./share.js";
import { keptWords } from "./words/kept/index.js";

/** Hears what a person did with a pack. */
type Changed = (what: string, pack: Pack) => void;

/** A kept pack: what it is, what is known about it, and what can be done with it. */
export function keptCard(
  app: App,
  catalogue: Catalogue,
  pack: Pack,
  confirmation: Confirmation,
  changed: Changed,
): HTMLElement {
  const { language, packs } = app;
  const text = keptWords(app);
  const overall = shownStatus(app, catalogue, pack, confirmation);
  const medicine = nameOf(app, pack);
  const ageMs = Date.now() - pack.checkedMs;
  const checked =
    ageMs < 60_000 ? text.cabinetJustChecked : filled(text.cabinetChecked, { age: age(catalogue, BigInt(ageMs)) });
  const more = element("div", {});
  const act = (label: string, work: () => void) => {
    const made = button(label, "plain", work);
    made.setAttribute("aria-label", `${label}: ${medicine}, ${text.codeSerial} ${pack.serial ?? "–"}`);
    return made;
  };
  // Nothing of a hospital's record stays behind: others may use this device.
  const remove = () =>
    void (pack.hospital ? packs.remove(pack.id) : packs.renew(pack.id, { isKept: false })).then(() =>
      eraseUnsaved(packs).finally(() => changed(text.cabinetRemoved, pack)),
    );
  return element(
    "li",
    { class: overall.severity, "data-id": pack.id },
    element(
      "div",
      { class: "head" },
      toneShape(overall.severity),
      element(
        "div",
        {},
        element("h2", { tabindex: "-1" }, medicine),
        element("p", { class: "status" }, overall.title),
        ...badges(app, pack),
        ...reasonLines(catalogue, pack, overall.severity),
        confirmation === "failed" &&
          overall.severity !== "bad" &&
          element("p", { class: "hint" }, text.cabinetUncheckedNext),
      ),
    ),
    pairs(
      [text.codeProduct, pack.product],
      [text.codeSerial, pack.serial],
      [text.codeLot, pack.lot],
      [text.codeExpiry, pack.expiryDay === null ? null : day(language, pack.expiryDay)],
    ),
    pack.hospital ? element("p", { class: "hint" }, text.cabinetFromHospital) : null,
    element("p", { class: "hint age" }, pack.checkedMs > 0 && checked),
    pack.proof ? null : element("p", { class: "hint" }, text.cabinetBare),
    element(
      "div",
      { class: "ways" },
      act(text.cabinetOpen, () => openPack(app, pack)),
      namesProduct(pack) && act(text.cabinetLeaflet, () => openSavedLeaflet(app, pack)),
      act(text.share, () => more.replaceChildren(...(more.querySelector(".sharing") ? [] : [sharing(app, pack)]))),
      act(text.label, () =>
        more.replaceChildren(...(more.querySelector("form") ? [] : [labelForm(app, pack, changed)])),
      ),
      act(text.cabinetRemove, remove),
    ),
    more,
  );
}

/** Copies the status of `fresh` into `card`, and leaves its buttons, forms and focus alone. */
export function updateStatus(card: Element, fresh: Element): void {
  card.className = fresh.className;
  card.querySelector(".head > svg")?.replaceWith(...fresh.querySelectorAll(".head > svg"));
  card.querySelector(".age")?.replaceWith(...fresh.querySelectorAll(".age"));
  for (const line of card.querySelectorAll(".head p")) line.remove();
  card.querySelector("h2")?.after(...fresh.querySelectorAll(".head p"));
}

/** Returns the stored status, except that a good answer shows only once a node and the pack's holder have confirmed it. */
function shownStatus(
  app: App,
  catalogue: Catalogue,
  pack: Pack,
  confirmation: Confirmation,
): Pick<Sentence, "title" | "severity"> {
  const stored = sentence(catalogue, statusOf(pack, Date.now()));
  if (stored.severity !== "ok" && pack.checkedMs > 0) return stored;
  const text = keptWords(app);
  if (confirmation !== "confirmed")
    return { title: confirmation === "pending" ? text.cabinetPending : text.cabinetUnchecked, severity: "cannot-tell" };
  const dispensedDay = openDay(pack);
  if (dispensedDay === null) return stored;
  return { title: filled(text.cabinetAskDay, { day: day(app.language, dispensedDay) }), severity: "note" };
}

/** Builds the reasons for a warning, and names a hospital as the source. A recall has a badge, so only its cause is named. */
export function reasonLines(catalogue: Catalogue, pack: Pack, severity: Sentence["severity"]): HTMLElement[] {
  const codes = (severity !== "warn" && severity !== "bad") || isRecalled(pack) ? [] : pack.reasons;
  const titles = codes
    .filter((code) => !isRecallCause(code))
    .map((code) => sentence(catalogue, code))
    // Some titles need values that are not stored.
    .filter((reason) => reason.severity === severity && !reason.title.includes("{"))
    .map(({ title }) => title);
  const warnings = hospitalWarnings(pack.reasons).map((code) => sentence(catalogue, code).title);
  return [...new Set([...warnings, ...titles, ...sourceLines(catalogue, pack.reasons)])].map((title) =>
    element("p", { class: "reason" }, title),
  );
}

/** Returns the headline of a pack that must not be used. */
export function stopLine(app: App, pack: Pack): string {
  const text = keptWords(app);
  const isExpired = pack.expiryDay !== null && daysLeft(pack.expiryDay, Date.now()) < 0;
  const stop = (cause: string) => filled(text.holderStop, { cause });
  if (isRecalled(pack))
    return stop(
      pack.reasons.some((code) => code.startsWith("state.recalled")) ? text.causeRecalled : text.causeWithdrawn,
    );
  if (pack.isDenied === true) return stop(text.causeCopied);
  return isExpired ? stop(text.causeExpired) : text.savedStop;
}

/** Shows the answer about a saved pack. */
export function openPack(app: App, pack: Pack): void {
  const { session, check } = app;
  // The hospital's record confirms the settled code, so an earlier typing slip no longer matters.
  const scan = (pack.hospital && pack.code) ?? pack.scan;
  Object.assign(session, NO_PACK, { scan, purpose: keptFor(pack) });
  void check
    .read(scan)
    .then(
      (read) => (session.read = read),
      () => undefined,
    )
    .then(() => app.go("answer"));
}

/** Whose the pack is, or what it is for: in a person's own words. */
function labelForm(app: App, pack: Pack, changed: Changed): HTMLElement {
  const text = keptWords(app);
  const field = textField("label", text.labelField, text.labelHint, pack.label ?? "");
  field.input.setAttribute("maxlength", String(LONGEST_LABEL));
  const save = () => {
    const label = field.input.value.replace(/\s+/g, " ").trim();
    void app.packs.renew(pack.id, { label }).then(() => changed(label ? text.labelSaved : text.labelGone, pack));
  };
  // One at a time.
  document.getElementById("label")?.closest("form")?.remove();
  queueMicrotask(() => field.input.focus());
  return form(text.labelSave, save, field.whole);
}

function badges(app: App, pack: Pack): HTMLElement[] {
  const text = keptWords(app);
  const badge = (label: string, look: string) => element("p", { class: `badge ${look}` }, label);
  const made = isRecalled(pack) ? [badge(text.cabinetRecalled, "bad")] : [];
  if (pack.isDenied) made.push(badge(text.causeCopied, "bad"));
  if (pack.expiryDay === null) return made;
  if (daysLeft(pack.expiryDay, Date.now()) < 0) made.push(badge(text.cabinetExpired, "bad"));
  else if (isSoonOver(pack, Date.now()))
    made.push(badge(filled(text.cabinetSoon, { day: day(app.language, pack.expiryDay) }), "soon"));
  return made;
}

const LONGEST_LABEL = 40;
