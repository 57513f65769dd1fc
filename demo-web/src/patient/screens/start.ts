import { element } from "@medproof/verify/ui/dom.js";
import { button, fileButton } from "@medproof/verify/ui/fields.js";
import { icon } from "@medproof/verify/ui/icon.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App, Shown } from "../app.js";
import { packPicture } from "../pack_picture.js";
import { codeInPhoto, openSaved } from "../take.js";

/** Where everything begins: how to give the code of a pack. */
export async function start(app: App): Promise<Shown> {
  const { text } = app;
  const told = element("p", { class: "told", role: "status" });
  const kept = await app.packs.kept();
  const saved = kept.length > 0 ? await import("../saved_tile.js").then(({ savedTile }) => savedTile(app, kept.length), () => null) : null;
  const shown = new AbortController();
  const scan = button(text.scanCode, "main", () => app.go("camera"), "way-camera");
  const openSeveral = () => {
    app.session.several = null;
    app.go("several");
  };
  scan.prepend(icon("scan"));
  return {
    title: text.startTitle,
    content: [
      saved?.notices ?? null,
      app.session.carried ? element("p", { class: "notice" }, text.savedOpen) : null,
      element("p", { class: "intro" }, text.startIntro),
      packPicture(text),
      element("div", { class: "primary" }, scan),
      element("div", { class: "options" },
        fileButton("photo", text.choosePhoto, "plain", "image/*", (file) => void codeInPhoto(app, file, told)),
        button(text.typeCode, "plain", () => app.go("type"), "way-type")),
      told,
      saved?.content ?? null,
      element("nav", { class: "tile menu", "aria-label": text.moreLinks }, element("ul", {},
        !saved && item(button(kept.length ? filled(text.cabinetCount, { count: kept.length }) : text.cabinetLink, "row", () => app.go("cabinet"), "way-cabinet")),
        item(fileButton("saved", text.openSaved, "row", ".mproof,.mpbucket,.mpbundle", (file) => void openSaved(app, file, told))),
        item(button(text.severalLink, "row", openSeveral, "way-several")),
        item(button(text.recallsLink, "row", () => app.go("recalls"), "way-recalls")),
        item(button(text.aboutLink, "row", () => app.go("about"), "way-about")),
        androidApp(text.appLink))),
      element("p", { class: "hint" }, text.limits),
    ],
    enter: () => saved?.watch(shown.signal),
    leave: () => shown.abort(),
  };
}

const item = (...content: Node[]) => element("li", {}, ...content);

/** The Android app, where one lies beside this page: whoever serves both has written its hash into the page. */
function androidApp(label: string): HTMLElement | null {
  const hash = document.querySelector<HTMLMetaElement>('meta[name="medproof-app"]')?.content;
  return hash ? item(button(label, "row", () => location.assign("medproof.apk"), "way-app"), element("p", { class: "hint" }, `SHA-256 ${hash}`)) : null;
}
