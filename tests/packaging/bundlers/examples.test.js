// Builds the examples for browsers from the packed package, and uses them as a patient does.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { codes } from "@medproof/verify/testing";
import { assertAbsent, expect } from "../../e2e/expect.js";
import { qrCode } from "../../e2e/symbols.js";
import { film } from "../../e2e/y4m.js";
import { launch, serve } from "../npm/browser.js";
import { installed, project, startServer } from "./project.js";

const OPTIONS = { timeout: 600_000 };
const QUIET = { NEXT_TELEMETRY_DISABLED: "1", NODE_ENV: undefined };
const video = join(project("page"), "camera.y4m");
film(video, await qrCode(codes.dispensed));
const camera = [
  "--use-fake-ui-for-media-stream",
  "--use-fake-device-for-media-stream",
  `--use-file-for-fake-video-capture=${video}`,
];
const browser = await launch(camera, { whole: true });
after(() => browser.close());

function run(cwd, script, ...options) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(installed, script), ...options], {
    cwd,
    encoding: "utf8",
    env: { ...process.env, ...QUIET },
  });
  assert.equal(status, 0, stdout + stderr);
}

/** Builds a project, and serves it under the strictest policy. */
async function built(context, root, vite = "vite") {
  run(root, `${vite}/bin/vite.js`, "build");
  const server = await serve({ "/": join(root, "dist") }, undefined, { fallback: "index.html" });
  context.after(() => void server.close());
  return server.url;
}

async function open(context, url, locale = "en-GB") {
  const page = await browser.newPage({ locale, viewport: { width: 390, height: 844 } });
  context.after(() => page.close());
  page.setDefaultTimeout(120_000);
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  page.on(
    "console",
    (it) => it.type() === "error" && !(it.location().url + it.text()).includes("favicon") && errors.push(it.text()),
  );
  await page.goto(url);
  return { page, errors, press: (name) => page.getByRole("button", { name, exact: true }).click() };
}

async function useApp(context, url) {
  const { page, errors, press } = await open(context, url);
  await press("Scan the pack");
  await press("Yes");
  await page.locator(".verdict.ok", { hasText: "Amoxicillin" }).waitFor();
  await press("Save to My medicines");
  await page.locator("medproof-saved li.ok").waitFor();
  await press("Read the leaflet");
  await page.getByText(/tablets? a day/).waitFor();
  await page.reload();
  await press("Open");
  await page.locator(".verdict.ok").waitFor();
  await press("Type the code");
  await expect(page.locator(".verdict")).toHaveCount(0);
  await page.getByRole("textbox").fill(codes.recalled);
  await press("Check");
  await page.locator(".verdict.bad").waitFor();
  assert.deepEqual(errors, [], url);
  await page.close();
}

for (const [name, vite] of [
  ["page", "vite"],
  ["page", "vite7"],
  ["react", "vite"],
]) {
  test(`the ${name} example runs in ${vite}, built and in development`, OPTIONS, async (context) => {
    const root = project(name);
    await useApp(context, await built(context, root, vite));
    const { createServer } = await import(vite);
    const development = await createServer({ root, logLevel: "error", server: { host: "127.0.0.1", port: 0 } });
    context.after(() => development.close());
    await development.listen();
    await useApp(context, development.resolvedUrls.local[0]);
  });
}

test("the React example passes its type check and its own tests", OPTIONS, () => {
  const root = project("react");
  run(root, "typescript/bin/tsc");
  run(root, "vitest/vitest.mjs", "run");
});

test("the React example runs in Next.js, which renders it on the server first", OPTIONS, async (context) => {
  const root = project("react");
  for (const name of ["main.tsx", "App.test.tsx", "tsconfig.json"]) rmSync(join(root, name));
  mkdirSync(join(root, "app"));
  writeFileSync(join(root, "app/layout.js"), "export default ({ children }) => <html><body>{children}</body></html>;");
  writeFileSync(
    join(root, "app/page.js"),
    `"use client";
    import { sample } from "@medproof/verify/sample";
    import { App } from "../App";
    export default () => <App register={sample} />;`,
  );
  run(root, "next/dist/bin/next", "build");
  const start = [join(installed, "next/dist/bin/next"), "start", "--hostname", "127.0.0.1", "--port", "0"];
  await useApp(context, await startServer(context, root, start, QUIET));
});

test("an open answer follows replies and removals elsewhere", OPTIONS, async (context) => {
  const { page, press } = await open(context, await built(context, project("page")));
  for (const name of ["Scan the pack", "Yes", "Save to My medicines"]) await press(name);
  await page.locator("medproof-saved li.ok").waitFor();
  await page.locator("medproof-answer").evaluate(async ({ medproof, saved, scan }) => {
    await saved.update(await medproof.reply(await medproof.check(scan), "no"));
  });
  for (const shown of [".verdict.bad", "medproof-saved li.bad"]) await page.locator(shown).waitFor();
  await press("I did get it then");
  for (const shown of [".verdict.ok", "medproof-saved li.ok"]) await page.locator(shown).waitFor();
  await press("I did not get it then");
  await page.locator("medproof-saved li.bad").waitFor();
  const tone = await page.locator("medproof-answer").evaluate(async (open) => {
    const { medproof, saved, scan } = open;
    await saved.update(await medproof.reply(await medproof.check(scan), "yes"), { isNewReply: true });
    await new Promise((resolve) => open.addEventListener("answer", ({ detail }) => detail.tone === "ok" && resolve()));
    const [{ id, answer }] = await saved.list();
    await saved.remove(id);
    return answer.tone;
  });
  assert.equal(tone, "ok");
  await expect(page.getByText("Saved to My medicines")).toHaveCount(0);
});

test("saving an earlier Yes keeps a No from another open answer", OPTIONS, async (context) => {
  const { page, press } = await open(context, await built(context, project("page")));
  for (const name of ["Scan the pack", "Yes", "I did not get it then"]) await press(name);
  await page.locator(".verdict.bad").waitFor();
  await page.locator("medproof-answer").evaluate(async ({ medproof, saved, scan }) => {
    await new saved.constructor(medproof).add(await medproof.reply(await medproof.check(scan), "yes"));
  });
  await page.locator("medproof-saved li.bad").waitFor();
});

test("a photo of two packs gets no answer, and a leaflet has its pack's recall above it", OPTIONS, async (context) => {
  const root = project("page");
  appendFileSync(
    join(root, "main.js"),
    `const leaflet = document.body.appendChild(document.createElement("medproof-leaflet"));
    Object.assign(leaflet, { medproof, scan: ${JSON.stringify(codes.recalled)} });
    import("@medproof/verify/elements/leaflet");`,
  );
  const { page } = await open(context, await built(context, root), "zh-CN");
  for (const text of ["已召回", /一日 \d 片/]) await page.locator("medproof-leaflet").getByText(text).first().waitFor();
  const show = async (...scans) => {
    const symbols = (await Promise.all(scans.map(qrCode))).map(({ data, width }) => ({ data: [...data], width }));
    const buffer = Buffer.from(await page.evaluate(photograph, symbols), "base64");
    await page.locator("#photo").setInputFiles({ name: "packs.png", mimeType: "image/png", buffer });
  };
  await show(codes.good);
  await expect(page.locator("medproof-answer .origin")).toContainText("胶囊剂");
  await show(codes.good, codes.recalled);
  await page.getByText("画面中有多盒药").waitFor();
  await assertAbsent(page.locator("medproof-answer .verdict"));
});

/** Draws symbols side by side, and returns the PNG in Base64. Runs in the page. */
function photograph(symbols) {
  const canvas = Object.assign(document.createElement("canvas"), { width: 700, height: 350 });
  const context = canvas.getContext("2d");
  context.fillStyle = "white";
  context.fillRect(0, 0, 700, 350);
  context.fillStyle = "black";
  for (const [index, { data, width }] of symbols.entries())
    for (const [at, shade] of data.entries())
      if (shade < 128) context.fillRect(50 + 350 * index + 6 * (at % width), 50 + 6 * Math.floor(at / width), 6, 6);
  return canvas.toDataURL().split(",")[1];
}
