import type { UserConfig } from "vite";
import { pinnedFiles } from "./pinned_files.ts";

/** What all builds have in common. */
export const BUILD = {
  target: "es2022",
  // Styles stay as they are written: for older browsers `:dir()` would become a list of languages.
  cssTarget: "esnext",
  // Nothing is inlined into a script: the policy of the pages allows no `data:` and no `blob:`.
  assetsInlineLimit: 0,
  modulePreload: false,
} as const;

/** A page with a folder and an address of its own: whoever scans a pack loads nothing of it. */
export const ownPage = (name: string): UserConfig => ({
  root: `src/${name}`,
  base: "./",
  publicDir: false,
  plugins: [pinnedFiles()],
  build: BUILD,
});
