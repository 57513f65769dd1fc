// The manual's site. `cargo xtask site` builds it, and passes a working folder in `MEDPROOF_MANUAL_WORK`.

import { join } from "node:path";
import { defineConfig } from "vitepress";
import { moveInlineScripts } from "../inline_scripts.ts";
import { locale } from "../navigation.ts";
import { SEARCH } from "../search.ts";
import { collectPages, iconUrl } from "../sources.ts";

const work = process.env["MEDPROOF_MANUAL_WORK"];
if (!work) throw new Error("Build the manual with `cargo xtask site`.");
const srcDir = join(work, "pages");
collectPages(join(work, "api"), srcDir);

export default defineConfig({
  title: "MedProof",
  base: "./",
  srcDir,
  cacheDir: join(work, "cache"),
  head: [["link", { rel: "icon", href: iconUrl() }]],
  // The answer card follows the system's setting too.
  appearance: "force-auto",
  locales: { root: locale(srcDir, "en"), zh: locale(srcDir, "zh") },
  markdown: {
    // Links between pages use the anchors that the repository's host gives to headings.
    anchor: {
      slugify: (text) =>
        text
          .toLowerCase()
          .replaceAll(" ", "-")
          .replace(/[^\p{L}\p{N}_-]/gu, ""),
    },
    attrs: false,
    emoji: false,
    linkify: false,
    theme: { light: "github-light-high-contrast", dark: "github-dark-high-contrast" },
  },
  themeConfig: {
    search: { provider: "local", options: SEARCH },
    // The browser runs this function's source text, so it uses nothing outside itself.
    i18nRouting: ({ site }, { data: { relativePath } }, target) => {
      const page = relativePath.replace(/^zh\//, "").replace(/\.md$/, ".html");
      if (target === "root") return `/${page}`;
      const isTranslated =
        !page.startsWith("reference/") || JSON.stringify(site.value.locales["zh"]).includes(`/zh/${page}`);
      return isTranslated ? `/zh/${page}` : "/zh/reference/index.html";
    },
  },
  transformPageData: ({ relativePath, frontmatter }) => {
    if (!/^(zh\/)?index\.md$/.test(relativePath)) return;
    Object.assign(frontmatter, { pageClass: "front", aside: false, outline: false, prev: false, next: false });
  },
  transformHtml: (html, _, { page, siteConfig }) => moveInlineScripts(html, page, siteConfig.outDir),
  // By default these IDs depend on the checkout's path, and the build could not be reproduced.
  vue: { features: { componentIdGenerator: (_path, source, _isProduction, hash) => hash(source) } },
  vite: { build: { assetsInlineLimit: 0, chunkSizeWarningLimit: 2_000 } },
});
