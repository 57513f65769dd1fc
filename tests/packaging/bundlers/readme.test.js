// The examples in the README of the package, as they stand there: in a new project with the packed package, asking a demonstration node.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { serve } from "../npm/browser.js";
import { withDemo } from "../../e2e/demo.js";
import { byVite } from "./build.js";

const installed = join(import.meta.dirname, "node_modules");
const readme = readFileSync(join(installed, "@medproof/verify/README.md"), "utf8");
const [, promised] = readme.match(/prints `([^`]+)`/);
const project = mkdtempSync(join(tmpdir(), "medproof-readme-"));
const put = (name, text) => writeFileSync(join(project, name), text);
after(() => rmSync(project, { recursive: true, force: true }));
let here;

withDemo(async (started) => {
  here = started;
  mkdirSync(join(project, "node_modules/@medproof"), { recursive: true });
  cpSync(join(installed, "@medproof/verify"), join(project, "node_modules/@medproof/verify"), { recursive: true });
  const demo = await (await fetch(`${here.node.url}/demo.json`)).json();
  // It names the port that the node was told to take, and this one was told to take any.
  put("demo.json", JSON.stringify({ ...demo, nodes: [here.node.url] }));
  put("check.mjs", example("js"));
});

/** The first example in a language. */
function example(language) {
  const [, text] = readme.match(new RegExp(`\n\`\`\`${language}\n([^]*?)\n\`\`\`\n`));
  return text;
}

/** Opens the page of a folder; the answer is the page, and what it prints first. */
async function opened(context, folder) {
  const server = await serve({ "/": folder }, undefined, { policy: "", fallback: "index.html" });
  const page = await here.browser.newPage();
  context.after(() => page.close().then(server.close));
  const printed = page.waitForEvent("console", { predicate: (message) => message.type() === "log", timeout: 30_000 });
  await page.goto(server.url);
  return { page, printed: (await printed).text() };
}

test("the first example runs in Node and prints what the README promises", { timeout: 60_000 }, () => {
  assert.equal(execFileSync(process.execPath, ["check.mjs"], { cwd: project, encoding: "utf8" }), `${promised}\n`);
});

test("it prints the same in a page without a bundler", { timeout: 60_000 }, async (context) => {
  put("index.html", example("html"));
  assert.equal((await opened(context, project)).printed, promised);
});

test("the React and Vue examples show the answer about each code", { timeout: 120_000 }, async (context) => {
  for (const name of ["react", "react-dom", "vue"]) symlinkSync(join(installed, name), join(project, "node_modules", name));
  const codes = ["ok", "dispensed"].map((outcome) => here.node.demo.outcomes[outcome].scan);
  put("Pack.jsx", example("jsx"));
  put("Pack.vue", example("vue"));
  put("react.jsx", `import { createRoot } from "react-dom/client";
    import { Pack } from "./Pack.jsx";
    createRoot(document.getElementById("react")).render(${JSON.stringify(codes)}.map((code) => <Pack key={code} code={code} />));`);
  put("vue.js", `import { createApp, h } from "vue";
    import Pack from "./Pack.vue";
    createApp(() => ${JSON.stringify(codes)}.map((code) => h(Pack, { key: code, code }))).mount("#vue");`);
  const scripts = ["react.jsx", "vue.js"].map((name) => `<script type="module" src="./${name}"></script>`);
  put("index.html", `<!doctype html><div id="react"></div><div id="vue"></div>${scripts.join("")}`);
  await byVite("vue", join(project, "built"), project);
  const { page, printed } = await opened(context, join(project, "built/vue"));
  assert.equal(printed, promised);
  for (const framework of ["react", "vue"]) {
    const shown = page.locator(`#${framework} p`);
    await shown.filter({ hasText: "Do not buy this pack" }).waitFor({ timeout: 20_000 });
    await shown.filter({ hasText: promised }).waitFor({ timeout: 20_000 });
    assert.equal(await shown.count(), 2);
  }
});
