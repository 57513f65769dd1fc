// The ways to add the seal to a shop, as sections of the page.

import { type Child, element } from "@medproof/verify/ui/dom.js";
import { filled } from "@medproof/verify/ui/language.js";
import { download } from "../shared/download.js";
import { codeField, downloadButton } from "./controls.js";
import { type Source, shopifySnippet, twoLines } from "./embed.js";
import { TOP, renewal, stepsOf } from "./example.js";
import { reminder } from "./reminder.js";
import { type Shop, elementTag, scriptTag } from "./tag.js";
import { words } from "./words/index.js";

/** Returns all sections. The plug-in and the snippet read the barcode from the shop, so they need no product. */
export function installOptions(shop: Shop, source: Source, language: string): HTMLElement[] {
  const hasProduct = Boolean(shop.product || shop.code);
  const sections = hasProduct ? [anyWebsite, wooCommerce, shopify, selfHosted] : [wooCommerce, shopify];
  return [...sections, trustFileNotes].map((build) => build(shop, source, language));
}

function anyWebsite(shop: Shop, source: Source, language: string): HTMLElement {
  const text = words(language);
  const lines = twoLines(shop, source, words(shop.lang || language));
  return section(
    "embed",
    text.embedTitle,
    paragraph(text.embedHow),
    codeField(text, "embed", lines, 6),
    hint(text.embedUpgrade),
  );
}

function wooCommerce(shop: Shop, source: Source, language: string): HTMLElement {
  const text = words(language);
  const save = async () => {
    const { pluginZip } = await import("./woocommerce.js");
    download("medproof-woocommerce.zip", "application/zip", await pluginZip(shop, source));
  };
  return section(
    "woocommerce",
    "WooCommerce",
    paragraph(text.wooHow),
    downloadButton(text, "download-woocommerce", text.wooDownload, save),
  );
}

function shopify(shop: Shop, source: Source, language: string): HTMLElement {
  const text = words(language);
  const snippet = shopifySnippet(shop, source);
  const save = () => download("medproof.liquid", "application/octet-stream", snippet);
  return section(
    "shopify",
    "Shopify",
    paragraph(text.shopifyHow),
    codeField(text, "shopify", snippet, 4),
    downloadButton(text, "download-shopify", text.shopifyDownload, save),
    hint(text.shopifyUpgrade),
  );
}

function selfHosted(shop: Shop, { integrity, trust }: Source, language: string): HTMLElement {
  const text = words(language);
  const save = async () => {
    const { zipFor } = await import("./zip.js");
    download("medproof-widget.zip", "application/zip", await zipFor(shop, language, integrity, trust));
  };
  const place = { folder: TOP, integrity };
  const lines = `${scriptTag(place)}\n\n${elementTag(shop, place, words(shop.lang || language).notStarted)}`;
  return section(
    "files",
    text.filesTitle,
    downloadButton(text, "download", text.download, save),
    element("h3", {}, text.steps),
    element("ol", {}, ...stepsOf(text).map((step) => element("li", {}, step))),
    element("h3", { id: "lines-title" }, text.tagTitle),
    codeField(text, "lines", lines, 8),
  );
}

function trustFileNotes(_: Shop, { page, trust }: Source, language: string): HTMLElement {
  const text = words(language);
  const ends = renewal(language, trust.ends);
  const save = () =>
    download("medproof-reminder.ics", "text/calendar", reminder(trust, text.reminderTitle, `${ends}\n${page.href}`));
  return section(
    "trust",
    text.trustTitle,
    paragraph(filled(text.trustCompare, { fingerprint: trust.fingerprint })),
    element("p", { id: "ends" }, ends),
    downloadButton(text, "download-reminder", text.reminderDownload, save),
    hint(text.trustPlugin),
  );
}

function section(id: string, title: string, ...content: Child[]): HTMLElement {
  return element("section", { class: "tile" }, element("h2", { id: `${id}-title` }, title), ...content);
}

const paragraph = (content: string): HTMLElement => element("p", {}, content);

const hint = (content: string): HTMLElement => element("p", { class: "hint" }, content);
