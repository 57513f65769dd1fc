import { element } from "../../shared/dom.js";
import { button, fileButton } from "../../shared/fields.js";
import { icon } from "../../shared/icon.js";
import { filled } from "../../shared/language.js";
import type { App, Shown } from "../app.js";
import { newsBox } from "../news.js";
import { packPicture } from "../pack_picture.js";
import { daysLeft, isUnusable, type Pack } from "../packs.js";
import { codeInPhoto, openSaved } from "../take.js";

/** Where everything begins: how to give the code of a pack. */
export async function start(app: App): Promise<Shown> {
  const { text } = app;
  const told = element("p", { class: "told", role: "status" });
  const kept = await app.packs.kept();
  const known = element("div", { role: "status" }, ...notices(app, kept));
  const renewed = () => void app.packs.kept().then((kept) => known.replaceChildren(...notices(app, kept)));
  const saved = kept.length > 0 ? await import("../saved_tile.js").then(({ savedTile }) => savedTile(app, kept), () => null) : null;
  const shown = new AbortController();
  const scan = button(text.scanCode, "main", () => app.go("camera"), "way-camera");
  scan.prepend(icon("scan"));
  return {
    title: text.startTitle,
    content: [
      known,
      saved?.leaflets ?? null,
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
        item(button(text.severalLink, "row", () => app.go("several"), "way-several")),
        item(button(text.aboutLink, "row", () => app.go("about"), "way-about")),
        androidApp(text.appLink))),
      element("p", { class: "hint" }, text.limits),
    ],
    enter: () => {
      app.news.addEventListener("renewed", renewed, { signal: shown.signal });
      saved?.watch(shown.signal);
    },
    leave: () => shown.abort(),
  };
}

const item = (...content: Node[]) => element("li", {}, ...content);

/** The Android app, where one lies beside this page: whoever serves both has written its hash into the page. */
function androidApp(label: string): HTMLElement | null {
  const hash = document.querySelector<HTMLMetaElement>('meta[name="medproof-app"]')?.content;
  return hash ? item(button(label, "row", () => location.assign("medproof.apk"), "way-app"), element("p", { class: "hint" }, `SHA-256 ${hash}`)) : null;
}

/** What somebody must know about packs that they keep, before anything else. */
function notices(app: App, kept: Pack[]): HTMLElement[] {
  const { text } = app;
  const bad = kept.filter(isUnusable).length;
  const expired = kept.filter((pack) => !isUnusable(pack) && pack.expiryDay !== null && daysLeft(pack.expiryDay, Date.now()) < 0).length;
  const open = (label: string, count: number) => button(filled(label, { count }), "link", () => app.go("cabinet"));
  const notice = (label: string, count: number) => count > 0 ? [element("p", { class: "notice bad" }, open(label, count))] : [];
  const news = newsBox(app, kept, bad > 0 ? open(text.noticeBad, bad) : open(text.cabinetCount, kept.length));
  return [...news, ...(news.length > 0 ? [] : notice(text.noticeBad, bad)), ...notice(text.noticeExpired, expired)];
}
