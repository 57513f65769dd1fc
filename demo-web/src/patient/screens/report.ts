import { element } from "@medproof/verify/ui/dom.js";
import { button, type Check, choices, type Field, fileButton, form, isRight, textField } from "@medproof/verify/ui/fields.js";
import { isInAppBrowser } from "@medproof/verify/ui/in_app_browser.js";
import { filled } from "@medproof/verify/ui/language.js";
import { download } from "../../shared/download.js";
import { currentAnswer, deny } from "../answer/in_hand.js";
import type { App, Shown } from "../app.js";
import { codeView } from "../code_view.js";
import { MAX_NOTE_CHARS, MAX_PLACE_CHARS, toJson } from "../report.js";
import { ReportDraft } from "../report_draft.js";
import { reportStatus } from "./report_status.js";
import { screenWords } from "../words/screens/index.js";

/** The form for reporting a pack that looks wrong. The receipt replaces it once a node has the report. */
export async function report(app: App): Promise<Shown> {
  const { session } = app;
  // After a reload, the answer and its proof have to be fetched again.
  if (!session.answer && !session.receipt) await currentAnswer(app).catch(() => null);
  const text = screenWords(app);
  const draft = ReportDraft.of(session);
  const photo = photoField(app, draft);
  const problems = element("div", {});
  const fields = element("fieldset", { class: "report-fields" }, reportForm(app, draft, problems, photo.whole));
  const editor = element("div", {}, problems, element("p", {}, text.reportIntro), element("div", { class: "tile medicine" }, codeView(app)), fields);
  const status = element("div", { id: "sent", role: "status", tabindex: "-1" });
  let wasSending = draft.isSending;
  draft.onChange = () => {
    photo.update();
    // Text that is typed during sending would never arrive.
    fields.toggleAttribute("disabled", draft.isSending);
    editor.hidden = draft.receipt !== null;
    status.replaceChildren(...reportStatus(app, draft));
    if (wasSending !== draft.isSending) status.focus();
    wasSending = draft.isSending;
  };
  draft.onChange();
  const saveStatus = element("p", { class: "told", role: "status" });
  const save = () => {
    const json = { ...toJson(draft.report(session)), photo: draft.photo?.dataUrl, id: draft.receipt?.id };
    download("report.json", "application/json", JSON.stringify(json, null, 2));
    if (isInAppBrowser()) saveStatus.textContent = text.inAppDownload;
  };
  return { title: text.reportTitle, content: [editor, status, button(text.reportSave, "plain", save, "save-report"), saveStatus, hotline(app)] };
}

function reportForm(app: App, draft: ReportDraft, problems: HTMLElement, photo: HTMLElement): HTMLElement {
  const { session, nodes } = app;
  const text = screenWords(app);
  const signs = choices("checkbox", "signs", element("legend", {}, text.reportWhat),
    SIGNS.map(([value, label]) => ({ value, label: text[label], isChosen: draft.signs.includes(value) })));
  const note = textField("report-note", text.reportNote, text.reportNoteHint, draft.note, 4);
  const place = textField("report-place", text.reportPlace, text.reportPlaceHint, draft.place);
  const checkLength = (field: Field, most: number): Check =>
    [field, [...field.input.value.trim()].length > most ? filled(text.reportTooLong, { most }) : ""];
  const submit = () => {
    const hasSign: Check = [signs, draft.signs.length > 0 ? "" : text.reportMissing];
    if (!isRight(text, problems, hasSign, checkLength(note, MAX_NOTE_CHARS), checkLength(place, MAX_PLACE_CHARS))) return;
    void draft.submit(session, nodes);
    if (draft.signs.includes("not-given-to-me")) void deny(app).catch(() => undefined);
  };
  const whole = form(text.reportSend, submit, signs.whole, note.whole, place.whole, photo, element("p", { class: "hint" }, text.reportSends));
  // Capturing also sees the events that a keyboard scanner causes, which do not bubble.
  whole.addEventListener("input", () => {
    [draft.signs, draft.note, draft.place] = [signs.chosen(), note.input.value, place.input.value];
  }, { capture: true });
  return whole;
}

function photoField(app: App, draft: ReportDraft): { whole: HTMLElement; update: () => void } {
  const text = screenWords(app);
  const error = element("p", { class: "error", role: "alert" });
  const preview = element("div", {});
  const add = fileButton("report-photo", text.reportPhotoAdd, "plain", "image/*", (file) => { draft.setPhoto(file); });
  const remove = button(text.reportPhotoRemove, "plain", () => { draft.setPhoto(null); }, "remove-photo");
  const action = element("div", {}, add);
  const update = () => {
    error.textContent = draft.isPhotoUnreadable ? text.reportPhotoUnreadable : "";
    preview.replaceChildren(...(draft.photo ? [element("img", { class: "report-photo", src: draft.photo.dataUrl, alt: text.reportPhotoAlt })] : []));
    const wanted = draft.photo ? remove : add;
    if (action.contains(wanted)) return;
    const hadFocus = action.contains(document.activeElement);
    action.replaceChildren(wanted);
    if (hadFocus) action.querySelector("button")?.focus();
  };
  const hint = element("p", { class: "hint" }, text.reportPhotoHint);
  return { whole: element("fieldset", { class: "group" }, element("legend", {}, text.reportPhoto), hint, error, preview, action), update };
}

function hotline(app: App): HTMLElement {
  const { hotline } = app;
  const text = screenWords(app);
  const call = element("a", { href: `tel:${hotline}`, class: "plain call" }, filled(text.hotline, { number: hotline }));
  return element("div", { class: "notice" }, call, element("p", {}, text.hotlineDetail));
}

const SIGNS = [
  ["not-given-to-me", "signNotGiven"],
  ["seal-broken", "signSeal"],
  ["pack-looks-wrong", "signPack"],
  ["medicine-looks-wrong", "signMedicine"],
  ["unexpected-effect", "signEffect"],
  ["bought-online", "signOnline"],
  ["other", "signOther"],
] as const;
