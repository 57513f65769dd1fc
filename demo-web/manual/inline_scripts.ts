import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** Moves a page's inline scripts into files, because a node's content security policy forbids them. */
export function moveInlineScripts(html: string, page: string, outDir: string): string {
  const toRoot = "../".repeat(page.split("/").length - 1);
  return html.replace(/<script( id="[\w-]+")?>(.*?)<\/script>/gs, (_tag: string, _id: string, code: string) => {
    const file = `assets/inline-${createHash("sha256").update(code).digest("hex").slice(0, 8)}.js`;
    writeFileSync(join(outDir, file), code);
    return `<script src="${toRoot}${file}"></script>`;
  });
}
