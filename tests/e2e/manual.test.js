// The manual's site, from a plain file server under a sub-path, and from a node.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { serve } from "../packaging/npm/browser.js";
import { faults } from "./axe.js";
import { openConsole } from "./console/driver.js";
import { withDemo } from "./demo.js";
import { expect } from "./expect.js";
import { picture } from "./person.js";

const SITE = join(process.env.MEDPROOF_SITE, "manual");
const filesOf = (folder, ending) => readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(ending));
const html = (page) => readFileSync(join(SITE, page), "utf8");

let node, browser, server, root;

withDemo(async (here) => {
  ({ node, browser } = here);
  server = await serve({ "/some/where/": SITE }, undefined, { policy: "", fallback: "index.html" });
  root = `${server.url}/some/where/`;
});
after(() => server.close());

/** Opens a page. The test fails if the page logs an error, or asks for anything outside `base`. */
async function open(t, path, { base = root, width = 1280, colorScheme = "light" } = {}) {
  const page = await browser.newPage({ viewport: { width, height: 844 }, colorScheme });
  const problems = [];
  page.on("request", (request) => request.url().startsWith(base) || problems.push(request.url()));
  page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
  page.on("pageerror", (error) => problems.push(String(error)));
  t.after(() => page.close().then(() => assert.deepEqual(problems, [])));
  await page.goto(base + path);
  await page.waitForFunction(() => document.querySelector("#app").__vue_app__);
  return page;
}

test("every link and picture of the site leads to a file of the site, and to a heading in it", () => {
  const pages = new Map(filesOf(SITE, ".html").map((page) => [page, html(page)]));
  const broken = [];
  for (const [page, text] of pages) {
    for (const [, tag, link] of text.matchAll(/<(a|img|script|link)\b[^>]*? (?:href|src)="([^"]*)"/g)) {
      if (link.startsWith("data:") || (tag === "a" && /^(https?|mailto):/.test(link))) continue;
      const { href, hash } = new URL(link.replaceAll("&amp;", "&"), `http://site/sub/${page}`);
      const file = decodeURIComponent(href.split("#")[0].replace("http://site/sub/", ""));
      const anchor = decodeURIComponent(hash.slice(1));
      const isFound = anchor ? pages.get(file)?.includes(`id="${anchor}"`) : existsSync(join(SITE, file));
      if (!isFound) broken.push(`${page}: ${link}`);
    }
  }
  assert.ok(pages.size > 100);
  assert.deepEqual(broken, []);
});

test("every guide is in its part's menu", () => {
  for (const [language, folder] of Object.entries({ en: "", zh: "zh/" })) {
    for (const guide of filesOf(`../../docs/${language}`, ".md").filter((name) => !name.endsWith("README.md"))) {
      const page = folder + guide.replace(/md$/, "html");
      const [menu] = /<aside class="VPSidebar".*?<\/aside>/s.exec(html(page));
      assert.ok(menu.includes(`/${page}"`), page);
    }
  }
});

test("the front page checks a pack, shows its code, and recalls it", async (t) => {
  const page = await open(t, "");
  const [card, code] = [page.locator("#sample .verdict"), page.locator("#sample pre")];
  for (const [pack, tone] of Object.entries({ barcode: "note", expired: "bad", unknown: "unknown", good: "ok" })) {
    await page.locator(`#sample-${pack}`).click();
    await expect(card).toHaveClass(`verdict ${tone}`);
    await expect(code).toContainText(`check(codes.${pack}, { purpose: "buyer" });// answer.tone: "${tone}"`);
  }
  await page.getByRole("button", { name: "Recall the batch" }).click();
  await expect(card).toContainText("Recalled. Do not buy this pack.");
  await expect(code).toContainText("register.recall();");
  await page.locator("#sample").getByRole("button", { name: "Start again" }).click();
  await expect(card).toHaveClass("verdict ok");
});

test("its playground needs no node, and shows a refused lie as a success", async (t) => {
  const page = await open(t, "zh/index.html", { width: 390 });
  await expect(page.locator("#result .verdict")).toHaveClass("verdict bad");
  await page.locator("#lieFine").click();
  await expect(page.locator(".came .ok")).toContainText("已被第 5 项核验识破");
  await expect(page.locator("#result .verdict")).toHaveClass("verdict cannot-tell");
  await expect(page.locator("#strip").getByText("患者看到：")).toBeInViewport();
});

test("the language menu keeps the page, or else opens the Chinese list of the reference", async (t) => {
  for (const [from, to] of [
    ["pharmacy/stock.html", "zh/pharmacy/stock.html"],
    ["zh/reference/commands.html", "reference/commands.html"],
    ["reference/format.html", "zh/reference/"],
  ]) {
    const page = await open(t, from);
    await page.locator(".VPNavBarTranslations button").hover();
    await page.locator(".VPNavBarTranslations a").click();
    await page.waitForURL((url) => url.href.startsWith(root + to));
    await expect(page.locator("html")).toHaveAttribute("lang", to.startsWith("zh") ? "zh-Hans" : "en");
  }
});

/** Questions as people ask them, each with the page that answers it. */
const QUESTIONS = {
  "": {
    "how do I undo a dispensing": "pharmacy/dispensing",
    "patient brings medicine back": "pharmacy/dispensing",
    "enter a recall letter": "pharmacy/recalls",
    "scanner not reading barcode": "pharmacy/console",
    "how to install on Windows": "operating/install",
    "how to back up the database": "operating/recovery",
    "which medicines expire soon": "pharmacy/stock",
    "sell a pack at the counter": "pharmacy/dispensing",
    "forgot password": "operating/accounts",
    "restore from backup": "operating/recovery",
    "import from Excel": "pharmacy/lists",
    "fridge too warm": "pharmacy/temperature",
    "add the seal to WooCommerce": "library/shop",
    "does it work offline": "patients/",
    "upgrade the node": "operating/upgrade",
  },
  "zh/": {
    怎么撤销发药: "pharmacy/dispensing",
    退药: "pharmacy/dispensing",
    如何录入召回函: "pharmacy/recalls",
    忘记密码怎么办: "operating/accounts",
    从备份恢复: "operating/recovery",
    服务器需要什么配置: "operating/install",
    药盒扫出来是红色的怎么办: "patients/",
    断网了还能发药吗: "pharmacy/dispensing",
    怎么给新员工开账号: "operating/accounts",
    盘点: "pharmacy/stocktake",
    冰箱超温: "pharmacy/temperature",
    微信小程序: "library/wechat",
    没有网络能用吗: "patients/",
    升级节点: "operating/upgrade",
  },
};

for (const [folder, questions] of Object.entries(QUESTIONS)) {
  test(`the search of /${folder} has each answer among its first three results`, async (t) => {
    const page = await open(t, `${folder}index.html`);
    await page.locator(".VPNavBarSearchButton").click();
    const results = page.locator("#localsearch-list a.result");
    const firstLinks = () =>
      results.evaluateAll((links) =>
        links
          .slice(0, 3)
          .map(({ href }) => href)
          .join(" "),
      );
    for (const [question, answer] of Object.entries(questions)) {
      await page.locator("#localsearch-input").fill("");
      await expect(results).toHaveCount(0);
      await page.locator("#localsearch-input").fill(question);
      await expect.poll(firstLinks, question).toContain(root + folder + answer);
    }
    await results.first().click();
    await page.waitForURL(/operating\/upgrade/);
  });
}

test("the front page and each part fit a phone and a laptop, and are accessible", async (t) => {
  const pages = [
    "index",
    "zh/index",
    "library/index",
    "patients/index",
    "zh/pharmacy/console",
    "operating/configuration",
  ];
  for (const name of [...pages, "reference/benchmarks"]) {
    for (const [width, colorScheme] of [
      [390, "dark"],
      [1280, "light"],
    ]) {
      const page = await open(t, `${name}.html`, { width, colorScheme });
      if (name.replace("zh/", "") === "index") await page.locator("#result .verdict").waitFor();
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} ${width}`);
      assert.deepEqual(await faults(page, { runOnly: ["wcag2a", "wcag2aa"] }), [], `${name} ${width}`);
      await picture(page, `manual-${name.replaceAll("/", "-")}-${width}`);
    }
  }
});

test("a node serves it under its content security policy", async (t) => {
  const page = await open(t, "", { base: `${node.url}/manual/` });
  await expect(page.locator("#sample .verdict")).toHaveClass("verdict ok");
  await page.locator(".VPNavBarSearchButton").click();
  await page.locator("#localsearch-input").fill("stocktake");
  await page.locator("#localsearch-list a.result").first().click();
  await expect(page.locator("h1")).toContainText("Stocktake");
});

test("the console's help opens the page about the screen", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stocktakes" });
  await expect(page.getByRole("link", { name: "Help" })).toHaveAttribute("href", "/manual/pharmacy/stocktake.html");
  const source = readFileSync("../../demo-web/src/console/layout/help.tsx", "utf8");
  const targets = [...source.matchAll(/"((?:pharmacy|operating)\/[\w-]+)"/g)].map(([, target]) => target);
  assert.ok(targets.length > 20);
  for (const target of targets) assert.ok(existsSync(join(SITE, `zh/${target}.html`)), target);
});
