import type { Plugin } from "vite";

/** Leaves out Vite's preload helper for `import()`. No module that is loaded on demand needs a style file preloaded. */
export function plainImports(): Plugin {
  return {
    name: "medproof-plain-imports",
    enforce: "pre",
    load: (id) => (id === "\0vite/preload-helper.js" ? "export const __vitePreload = (load) => load();" : null),
  };
}
