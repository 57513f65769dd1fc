// Collects the repository's Markdown files into the site's tree of pages.

import { cpSync, mkdirSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** The site's path of each file outside `docs`. `xtask/src/site.rs` lists them too, to see when they change. */
const OUTSIDE: Record<string, string> = {
  "wasm/npm/README.md": "reference/javascript.md",
  "wasm/npm/ADVANCED.md": "reference/javascript-advanced.md",
  "examples/README.md": "reference/examples.md",
  "CONTRIBUTING.md": "reference/contributing.md",
  "SECURITY.md": "reference/security.md",
};

/** Writes all pages and pictures to `folder`. `apiFolder` has the pages that are generated from the library's types. */
export function collectPages(apiFolder: string, folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(ROOT, "docs/pictures"), join(folder, "pictures"), { recursive: true });
  cpSync(apiFolder, join(folder, "reference/types"), { recursive: true });
  // Each page is compiled to a module that imports Vue.
  symlinkSync(join(ROOT, "demo-web/node_modules"), join(folder, "node_modules"));
  const docs = readdirSync(join(ROOT, "docs"), { recursive: true, encoding: "utf8" }).map((name) => `docs/${name}`);
  for (const source of [...docs, ...Object.keys(OUTSIDE)]) {
    const page = sitePath(source);
    if (!page?.endsWith(".md")) continue;
    mkdirSync(dirname(join(folder, page)), { recursive: true });
    writeFileSync(
      join(folder, page),
      withLiveParts(withSiteLinks(readFileSync(join(ROOT, source), "utf8"), source, page)),
    );
  }
}

/** Returns the pages' icon as a `data:` URL. */
export function iconUrl(): string {
  return `data:image/svg+xml,${encodeURIComponent(readFileSync(join(ROOT, "demo-web/public/icon.svg"), "utf8"))}`;
}

/** Returns a file's path on the site, or undefined if the site does not have it. */
function sitePath(source: string): string | undefined {
  if (!/^docs\/\w+\//.test(source)) return OUTSIDE[source];
  return source
    .replace(/^docs\/(en\/)?/, "")
    .replace(/^(.*)\.zh\.md$/, "zh/$1.md")
    .replace(/README\.md$/, "index.md");
}

/** Points each link to its target's place on the site. A link to any other file becomes text with the file's path. */
function withSiteLinks(text: string, source: string, page: string): string {
  const codeOrLink = /^```[^]*?^```|`[^`\n]*`|\[([^\]]*)\]\(([^)#:\s]+)(#[^)]*)?\)/gm;
  return text.replace(codeOrLink, (found: string, label: string, file: string | undefined, anchor: string = "") => {
    if (!file) return found;
    const path = posix.join(posix.dirname(source), file);
    const target = sitePath(path);
    return target ? `[${label}](./${posix.relative(posix.dirname(page), target)}${anchor})` : `${label} (\`${path}\`)`;
  });
}

/** Replaces `<!-- live: NAME -->`, up to `<!-- /live -->`, with the part that runs the library. */
function withLiveParts(text: string): string {
  return text.replace(/<!-- live: (\w+) -->[^]*?<!-- \/live -->/g, '<LivePart name="$1" />');
}
