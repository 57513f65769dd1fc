import { readFileSync } from "node:fs";
import type { Plugin } from "vite";
import { defineConfig } from "vite";
import { classicScript } from "./classic_script.ts";
import { noTopLevelAwait } from "./no_top_level_await.ts";
import { BUILD } from "./own_page.ts";
import { pinnedFiles } from "./pinned_files.ts";
import { plainImports } from "./plain_imports.ts";
import { savedPage } from "./saved_page.ts";

/** A service worker keeps its name: it is what the next build is compared with. */
const FIXED: Record<string, string> = { sw: "[name].js" };

/** Selects the files to cache offline. Skips the large, rarely used QR writer and the demonstration's start page. */
const isSaved = (file: string) => file !== "index.html" && !/zxing_writer|demo_start/.test(file);

/** Writes the icon into the page: one request less. */
function iconWithin(): Plugin {
  const icon = readFileSync(new URL("public/icon.svg", import.meta.url), "utf8").trim();
  return { name: "medproof-icon-within", transformIndexHtml: (html) => html.replace(/\.?\/icon\.svg/, `data:image/svg+xml,${encodeURIComponent(icon)}`) };
}

const ENTRY = "/src/patient/main.ts";

/** What the page needs at once is one file. Else each part that is loaded later would tear its own piece out of it. */
function atOnce(id: string, build: { getModuleInfo(id: string): { importers: string[] } | null }): string | null {
  const seen = new Set<string>();
  const isNeeded = (id: string): boolean => {
    if (seen.has(id)) return false;
    seen.add(id);
    return (build.getModuleInfo(id)?.importers ?? []).some((importer) => importer.endsWith(ENTRY) || isNeeded(importer));
  };
  return !id.endsWith(".css") && (id.endsWith(ENTRY) || isNeeded(id)) ? "page" : null;
}

export default defineConfig({
  base: "./",
  plugins: [noTopLevelAwait(), plainImports(), iconWithin(), pinnedFiles("columns"), classicScript("kept.js", "src/saved/kept.ts"), savedPage("sw.js", isSaved)],
  worker: { format: "es", plugins: () => [pinnedFiles("columns")] },
  build: {
    ...BUILD,
    rollupOptions: {
      input: { index: "index.html", sw: "src/saved/sw.ts" },
      output: {
        codeSplitting: { groups: [{ name: atOnce, debugName: "page" }] },
        entryFileNames: (chunk) => FIXED[chunk.name] ?? "assets/[name]-[hash].js",
      },
    },
  },
});
