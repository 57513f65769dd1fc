import { sentence } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { button, confirmButton, pairs } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App, Shown } from "../app.js";
import { isReadyOffline } from "../offline.js";
import { forgetAll } from "../packs.js";
import { forgetInputs } from "../tab_history.js";
import { screenWords } from "../words/screens/index.js";

/** Whom this page trusts, whom it asks, and what leaves the device. */
export async function about(app: App): Promise<Shown> {
  const { session } = app;
  const text = screenWords(app);
  const catalogue = await app.catalogue();
  const trusted = await app.check.about().catch(() => null);
  const firstLoad = sentence(catalogue, "not-proved.first-load");
  const told = element("p", { class: "told", role: "status" });
  const forget = confirmButton([text.aboutForget, text.aboutForgetConfirm], () => void forgetEverything(app).then(() => (told.textContent = text.aboutForgotten), () => (told.textContent = text.problem)), "forget");
  const part = (title: string, ...content: (Node | null)[]) => element("section", { class: "tile" }, element("h2", {}, title), ...content);
  const line = (words: string | null) => element("p", {}, words ?? "");
  return {
    title: text.aboutTitle,
    content: [
      line(text.aboutWhat),
      trusted ? pairs(
        [text.fingerprint, grouped(trusted.fingerprint)],
        [text.aboutRegister, trusted.name],
        [text.aboutNewest, filled(text.aboutHeight, { height: String(trusted.newest) })],
        [text.aboutServers, app.nodes.map((node) => new URL(node).host).join(", ")]) : line(text.noStart),
      element("p", { class: "hint" }, text.aboutCompare),
      trusted && codeForApp(app, trusted.fingerprint),
      part(text.aboutLookup, line(session.lookup ? text[session.lookup] : text.aboutNone)),
      part(text.aboutPrivacy, line(text.aboutPrivacyDetail), line(text.aboutPrivacyHospital)),
      part(firstLoad.title, line(firstLoad.detail), line(firstLoad.next)),
      part(text.aboutOffline, line((await isReadyOffline()) ? text.aboutOfflineReady : text.aboutOfflineNot)),
      element("div", { class: "ways" }, forget), told,
    ],
  };
}

async function forgetEverything({ session }: App): Promise<void> {
  Object.assign(session, { codes: "", several: null });
  forgetInputs();
  await forgetAll();
}

/** The QR code by which the phone app adds this register. What draws it is loaded when somebody wants it. */
function codeForApp(app: App, fingerprint: string): HTMLElement {
  const { nodes: [node = ""] } = app;
  const text = screenWords(app);
  const place = element("div", { class: "ways" });
  const draw = () => void import("../../shared/qr.js").then(({ qrCode }) => qrCode(`${new URL(node).origin}/#network=${fingerprint}`, text.aboutCode))
    .then((code) => place.replaceChildren(code), () => (place.textContent = text.problem));
  place.append(button(text.aboutCode, "plain", draw, "code-for-app"));
  return place;
}

/** In groups of four, so that two people can compare it aloud. */
function grouped(fingerprint: string): string {
  return fingerprint.replace(/(.{4})(?=.)/g, "$1 ");
}
