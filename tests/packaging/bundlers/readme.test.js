// Runs the examples of the package's and the project's READMEs in a new project.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codes } from "@medproof/verify/sample";
import { buildSync } from "esbuild";
import { serve } from "../npm/browser.js";
import { withDemo } from "../../e2e/demo.js";
import { byVite } from "./build.js";

const installed = join(import.meta.dirname, "node_modules");
const readme = readFileSync(join(installed, "@medproof/verify/README.md"), "utf8");
const [, promised] = readme.match(/prints `([^`]+)`/);
const GOOD = "Registered. No recall.";
const project = mkdtempSync(join(tmpdir(), "medproof-readme-"));
const put = (name, text) => writeFileSync(join(project, name), text);
after(() => rmSync(project, { recursive: true, force: true }));
let here;

withDemo((started) => {
  here = started;
  mkdirSync(join(project, "node_modules/@medproof"), { recursive: true });
  cpSync(join(installed, "@medproof/verify"), join(project, "node_modules/@medproof/verify"), { recursive: true });
  put("check.mjs", example("js"));
});

/** The first example in a language. */
function example(language, markdown = readme) {
  const [, text] = markdown.match(new RegExp(`\n\`\`\`${language}\n([^]*?)\n\`\`\`\n`));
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

test("it prints the same from a bundle for Node", () => {
  const outfile = join(project, "built/node/check.mjs");
  buildSync({ entryPoints: [join(project, "check.mjs")], outfile, bundle: true, format: "esm", platform: "node" });
  assert.equal(execFileSync(process.execPath, [outfile], { encoding: "utf8" }), `${promised}\n`);
});

test("it prints the same in workerd, which also reaches a real node", { timeout: 60_000 }, () => {
  const { anchor, outcomes } = here.node.demo;
  put(
    "worker.js",
    `import { MedProof } from "@medproof/verify";
    export default {
      async test() {
        await import("./check.mjs");
        const medproof = await MedProof.connect(${JSON.stringify({ anchor, nodes: [here.node.url], timeoutMs: 30_000 })});
        console.log((await medproof.check(${JSON.stringify(outcomes.ok.scan)}, { purpose: "buyer" })).headline);
      },
    };`,
  );
  // Wrangler bundles a Worker in the same way.
  const bundling = { bundle: true, format: "esm", conditions: ["workerd", "worker", "browser"] };
  const files = { outdir: join(project, "built/workerd"), loader: { ".wasm": "copy" }, assetNames: "verify" };
  buildSync({ entryPoints: [join(project, "worker.js")], ...bundling, ...files });
  put(
    "built/workerd/config.capnp",
    `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (services = [
      (name = "node", external = (address = "${new URL(here.node.url).host}", http = ())),
      (name = "main", worker = (
        modules = [(name = "worker.js", esModule = embed "worker.js"), (name = "verify.wasm", wasm = embed "verify.wasm")],
        compatibilityDate = "2026-06-01",
        globalOutbound = "node",
      )),
    ]);`,
  );
  const run = spawnSync(join(installed, ".bin/workerd"), ["test", "config.capnp"], {
    cwd: files.outdir,
    encoding: "utf8",
  });
  assert.deepEqual([run.status, run.stdout], [0, `${promised}\n${GOOD}\n`], run.stderr);
});

test("it prints the same in a page without a bundler", { timeout: 60_000 }, async (context) => {
  put("index.html", example("html", readme.split("## In a page")[1]));
  assert.equal((await opened(context, project)).printed, promised);
});

test("the Vue example shows the answer about each code", { timeout: 120_000 }, async (context) => {
  symlinkSync(join(installed, "vue"), join(project, "node_modules/vue"));
  put("Pack.vue", example("vue"));
  put(
    "vue.js",
    `import { createApp, h } from "vue";
    import Pack from "./Pack.vue";
    createApp(() => ${JSON.stringify([codes.good, codes.dispensed])}.map((code) => h(Pack, { key: code, code }))).mount("#vue");`,
  );
  put("index.html", '<!doctype html><div id="vue"></div><script type="module" src="./vue.js"></script>');
  await byVite("vue", join(project, "built"), project);
  const { page, printed } = await opened(context, join(project, "built/vue"));
  assert.equal(printed, promised);
  const shown = page.locator("#vue p");
  await shown.filter({ hasText: "Do not buy this pack" }).waitFor({ timeout: 20_000 });
  await shown.filter({ hasText: GOOD }).waitFor({ timeout: 20_000 });
  assert.equal(await shown.count(), 2);
});

test("its apps are the tested examples", () => {
  for (const path of ["page/index.html", "page/main.js", "react/App.tsx"])
    assert.ok(readme.includes(readFileSync(join(import.meta.dirname, "../../../examples", path), "utf8")), path);
});

const read = (name) => readFileSync(join(import.meta.dirname, "../../..", name), "utf8");
const TUTORIALS = ["docs/en/library/README.md", "docs/zh/library/README.md"];

for (const name of ["README.md", "README.zh.md", ...TUTORIALS]) {
  test(`the JavaScript of ${name} prints what it promises`, { timeout: 60_000 }, () => {
    const [, expected] = read(name).match(/(?:prints|输出) `([^`]+)`/);
    put("front.mjs", example("js", read(name)));
    assert.equal(execFileSync(process.execPath, ["front.mjs"], { cwd: project, encoding: "utf8" }), `${expected}\n`);
  });
}

for (const name of TUTORIALS) {
  test(`the page of ${name} shows the red card`, { timeout: 120_000 }, async (context) => {
    put("index.html", example("html", read(name)));
    await byVite("tutorial", join(project, "built"), project);
    const server = await serve({ "/": join(project, "built/tutorial") }, undefined, { policy: "" });
    const page = await here.browser.newPage();
    context.after(() => page.close().then(server.close));
    await page.goto(`${server.url}/index.html`);
    const [, headline] = read(name).match(/`bad ([^`]+)`/);
    await page.locator("medproof-answer .verdict.bad").getByText(headline).waitFor({ timeout: 30_000 });
  });
}
