import { listLines } from "@medproof/verify/ui/answer/list_lines.js";
import { expiryBadge } from "@medproof/verify/ui/answer/medicine.js";
import { MAX_LABEL_LENGTH } from "@medproof/verify/ui/answer/save_offer.js";
import { toneShape } from "@medproof/verify/ui/answer/panel.js";
import { type Child, element } from "@medproof/verify/ui/dom.js";
import { button, form, textField } from "@medproof/verify/ui/fields.js";
import { formatTime } from "@medproof/verify/ui/iso_date.js";
import { filled } from "@medproof/verify/ui/language.js";
import { unbroken } from "@medproof/verify/ui/unbroken.js";
import type { App } from "./app.js";
import { openSavedLeaflet } from "./leaflet/announcements.js";
import { namesProduct } from "./leaflet/copies.js";
import { eraseUnsaved } from "./leaflet/files.js";
import { nameOf } from "./news.js";
import type { Pack } from "./packs.js";
import type { Saved } from "./saved_list.js";
import { sharing } from "./share.js";
import { forgetInputs } from "./tab_history.js";
import { keptWords } from "./words/kept/index.js";

/** Receives the message about a change that the person made. */
type Changed = (what: string, pack: Pack) => void;

/** Builds a saved medicine's card. The rarer actions are behind "More". */
export function keptCard(app: App, saved: Saved, changed: Changed): HTMLElement {
  const { pack, status } = saved;
  const text = keptWords(app);
  const medicine = nameOf(app, saved);
  const action = (label: string, name: string, work: () => void) => {
    const control = button(label, `link ${name}`, work);
    control.setAttribute("aria-label", `${label}: ${medicine}, ${text.codeSerial} ${pack.serial ?? "–"}`);
    return control;
  };
  const editor = element("div", {});
  const toggleEditor = (selector: string, build: () => HTMLElement) =>
    editor.replaceChildren(...(editor.querySelector(selector) ? [] : [build()]));
  const extras = element(
    "div",
    { class: "actions", hidden: "" },
    action(text.share, "share", () => toggleEditor(".sharing", () => sharing(app, saved))),
    action(text.label, "label", () => toggleEditor("form", () => labelForm(app, pack, changed))),
    action(text.cabinetRemove, "remove", () => void remove(app, pack).then(() => changed(text.cabinetRemoved, pack))),
  );
  const more = action(text.cabinetMore, "more", () => {
    more.setAttribute("aria-expanded", String(!extras.toggleAttribute("hidden")));
    editor.replaceChildren();
  });
  more.setAttribute("aria-expanded", "false");
  return element(
    "li",
    { class: status.tone, "data-id": pack.id },
    element(
      "div",
      { class: "head" },
      toneShape(status),
      element(
        "div",
        {},
        element("h2", { tabindex: "-1" }, ...unbroken(medicine)),
        element("p", { class: "status" }, status.headline),
      ),
    ),
    element("div", { class: "findings" }, ...findings(app, saved)),
    element(
      "div",
      { class: "actions" },
      action(text.cabinetOpen, "open", () => void app.open(pack.code ?? pack.scan, {}, true)),
      namesProduct(pack) && action(text.cabinetLeaflet, "read", () => openSavedLeaflet(app, pack)),
      more,
    ),
    extras,
    editor,
  );
}

/** Copies the status of `fresh` into `card`, and leaves its buttons, forms and focus alone. */
export function updateStatus(card: Element, fresh: Element): void {
  card.className = fresh.className;
  for (const part of [".head > svg", ".status", ".findings"])
    card.querySelector(part)?.replaceWith(...fresh.querySelectorAll(part));
}

function findings(app: App, { pack, answer, status }: Saved): Child[] {
  const { language } = app;
  const text = keptWords(app);
  const values = [
    pack.lot && `${text.codeLot} ${pack.lot}`,
    pack.hospital && text.cabinetFromHospital,
    answer?.checkedAt && filled(text.cabinetChecked, { time: formatTime(language, answer.checkedAt) }),
  ];
  const serial = pack.serial && element("span", { class: "serial" }, `${text.codeSerial} ${pack.serial}`);
  return [
    ...(status === answer ? listLines(answer) : []),
    typeof answer?.replies.hospital?.recallReason === "number" && element("p", { class: "hint" }, text.storedNotice),
    answer && expiryBadge(app, answer),
    element(
      "p",
      { class: "hint values" },
      ...values.map((value) => (value ? element("span", {}, value) : null)),
      serial,
    ),
  ];
}

async function remove({ packs }: App, { id, hospital }: Pack): Promise<void> {
  // Nothing of a hospital's record stays behind: others may use this device.
  if (hospital) forgetInputs();
  await (hospital ? packs.remove(id) : packs.renew(id, { isKept: false }));
  await eraseUnsaved(packs).catch(() => undefined);
}

/** Whose the pack is, or what it is for: in a person's own words. */
function labelForm(app: App, pack: Pack, changed: Changed): HTMLElement {
  const text = keptWords(app);
  const field = textField("label", text.labelField, text.labelHint, pack.label ?? "");
  field.input.setAttribute("maxlength", String(MAX_LABEL_LENGTH));
  const save = () => {
    const label = field.input.value.replace(/\s+/g, " ").trim();
    void app.packs.renew(pack.id, { label }).then(() => changed(label ? text.labelSaved : text.labelGone, pack));
  };
  // One at a time.
  document.getElementById("label")?.closest("form")?.remove();
  queueMicrotask(() => field.input.focus());
  return form(text.labelSave, save, field.whole);
}
