import { fileURLToPath } from "node:url";
import { mergeConfig, type UserConfig } from "vite";
import { ownPage } from "./own_page.ts";

const styleSheets = fileURLToPath(new URL("src/console/layout/style_sheets.ts", import.meta.url));

export default mergeConfig(ownPage("console"), {
  // Ant Design adds all of its styles through `dynamicCSS`, and its icons through their own copy of that module.
  resolve: { alias: [{ find: /^.*\/(dynamicCSS|cssUtils)$/, replacement: styleSheets }] },
  build: {
    // One script, so that no screen needs a download in the middle of a ward round.
    chunkSizeWarningLimit: 2_500,
    // "use client" matters only for rendering on a server.
    rolldownOptions: {
      onLog: (level, log, handle) => (log.code === "MODULE_LEVEL_DIRECTIVE" ? undefined : handle(level, log)),
    },
  },
} satisfies UserConfig);
