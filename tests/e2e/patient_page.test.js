// The patient page against the lying node: every lie, every hostile code, every way to give a code.

import assert from "node:assert/strict";
import { test } from "node:test";
import { boxPng } from "../conformance/nodejs/qr.mjs";
import { HOSTILE } from "../packaging/npm/hostile.js";
import { faults } from "./axe.js";
import { assertAbsent, expect } from "./expect.js";
import { servePage, withLiar } from "./liar.js";
import { advanceClock, answer, check, choose, codeRead, headline, home, listed, openSaved, panelText, picture, reasons, reopen, says, scanned, screen, type, untilTaken, verdict } from "./person.js";
import { storedRecords } from "./saved_records.js";

const here = withLiar();
const { open, gtin, proofOf } = here;

/** Requests that went neither to the page's own server nor to the lying node. */
const foreign = (page) => page.requests.filter((url) => !url.startsWith(`${page.server.url}/`) && !url.startsWith(`${here.liar.address}/`));

test("each outcome in the words of its purpose, in both languages", { timeout: 180_000 }, async () => {
  for (const [language, locale] of [["en", "en-GB"], ["zh-Hans", "zh-CN"]]) {
    const page = await open(["honest"], { locale });
    for (const [name, { scan, purpose, overall, reasons: codes }] of Object.entries(here.liar.outcomes)) {
      assert.equal(await check(page, scan, purpose), says(`overall.${overall}.${purpose}`, language), name);
      await expect.poll(() => reasons(page), name).toStrictEqual(listed(codes, overall, purpose, language));
    }
    assert.deepEqual(foreign(page), []);
    // This node has no order of a recall to show.
    assert.deepEqual(page.complaints.filter((complaint) => !complaint.includes("404 (Answer)")), []);
    await page.context().close();
  }
});

/** What the page must say to each behaviour: the title, and the code of the first reason where there is a verdict. */
const LIES = {
  tampered: "cannot-tell",
  incomplete: "cannot-tell",
  old: "cannot-tell",
  "other-chain": "cannot-tell",
  "weak-quorum": "cannot-tell",
  garbage: "cannot-tell",
  error: "The server did not give an answer",
  slow: "The server took too long",
  "cut-off": "No server answered",
  "too-large": "The server sent too much",
  redirect: "No server answered",
};

test("each behaviour of a lying node is refused in words of its own", { timeout: 180_000 }, async () => {
  const said = new Map();
  for (const [name, expected] of Object.entries(LIES)) {
    // A bucket without a leaf has another root, as a tampered one has. Only a pack's own proof can be valid but incomplete.
    const { scan } = here.liar.outcomes[name === "incomplete" ? "not_random" : "recalled"];
    const page = await open([name]);
    const title = await check(page, scan, "holder");
    if (expected === "cannot-tell") {
      assert.equal(title, says("overall.cannot-tell.holder"), name);
      said.set(name, await headline(page));
    } else {
      assert.equal(title, expected, name);
      said.set(name, title);
    }
    assert.deepEqual(foreign(page), [], name);
    if (name !== "old") await assertAbsent(page.locator("#proof-checked"), name);
    await picture(page, `lie-en-${name}`);
    await page.context().close();
  }
  console.log([...said].map(([name, words]) => `# ${name}: ${words}`).join("\n"));
  // An answer that breaks off and one that leads elsewhere are both none: a browser tells a page no more.
  assert.equal(new Set(said.values()).size, said.size - 1);
});

test("what is hidden is named: history that was not shown, and a node that wants to know the pack", { timeout: 60_000 }, async () => {
  const quiet = await open(["no-history"]);
  // At the first visit there is no history to compare with.
  await check(quiet, here.liar.outcomes.ok.scan, "holder");
  await check(quiet, here.liar.outcomes.ok.scan, "holder");
  await expect.poll(() => quiet.locator("#answer .not-proved").textContent()).toContain(says("not-proved.history"));
  await quiet.context().close();
  const nosy = await open(["nosy"]);
  await check(nosy, here.liar.outcomes.ok.scan, "holder");
  await expect.poll(() => nosy.locator("#answer .details").textContent()).toMatch(/learnt which pack/);
  await nosy.context().close();
});

test("one lying node beside an honest one changes nothing", { timeout: 120_000 }, async () => {
  const { scan, overall } = here.liar.outcomes.recalled;
  for (const lie of ["tampered", "incomplete", "old", "garbage", "error", "weak-quorum"]) {
    const page = await open([lie, "honest"]);
    assert.equal(await check(page, scan, "holder"), says(`overall.${overall}.holder`), lie);
    await page.context().close();
  }
});

test("a fork is told and stays told", { timeout: 60_000 }, async () => {
  const page = await open(["honest", "fork"]);
  for (const visits of [1, 2]) {
    await check(page, here.liar.outcomes.ok.scan, "holder");
    assert.equal((await reasons(page))[0], says("trust.fork"), `visit ${visits}`);
    if (visits === 1) await picture(page, "lie-en-fork");
    await reopen(page);
  }
  await page.context().close();
});

test("one byte changed in the wasm or the worker: the page says that it cannot start", { timeout: 60_000 }, async () => {
  const spoilt = (part, at) => (bytes, path) => {
    if (!part.test(path)) return bytes;
    const changed = Buffer.from(bytes);
    changed[at] ^= 1;
    return changed;
  };
  for (const [name, change] of [["wasm", spoilt(/medproof_wasm/, 3)], ["worker", spoilt(/check_worker-[^/]*\.js$/, 0)]]) {
    const page = await open(["honest"], { change });
    await page.locator("#way-type").click();
    await page.locator("#code").fill(here.liar.outcomes.ok.scan);
    await page.locator('button[type="submit"]').click();
    assert.equal(await choose(page, "buyer"), "The check cannot start", name);
    await picture(page, `no-start-en-${name}`);
    await page.context().close();
  }
});

/** A server that once does not give a file; `refused` counts. */
function once(part) {
  const server = { refused: 0 };
  server.change = (bytes, path) => {
    if (part.test(path) && server.refused === 0) {
      server.refused += 1;
      throw new Error("not there");
    }
    return bytes;
  };
  return server;
}

test("a part that did not arrive is asked for again", { timeout: 60_000 }, async () => {
  for (const part of [/medproof_wasm_bg/, /check_worker-[^/]*\.js$/]) {
    const server = once(part);
    const page = await open(["honest"], server);
    assert.equal(await check(page, here.liar.outcomes.ok.scan, "holder"), says("overall.ok.holder"), String(part));
    assert.equal(server.refused, 1, String(part));
    await page.context().close();
  }
});

test("a bundle that was kept counts where no node answers", { timeout: 60_000 }, async () => {
  const { scan } = here.liar.outcomes.recalled;
  const page = await open(["error"]);
  const bundle = await fetch(`${here.liar.nodes.honest}v1/bundles?code=${encodeURIComponent(scan)}&have=0`);
  await openSaved(page, Buffer.from(await bundle.arrayBuffer()), "pack.mpbundle");
  assert.equal(await check(page, scan, "holder"), says("overall.do-not-use.holder"));
  await page.context().close();
});

test("a pack's own link opens the page with the code filled in", { timeout: 60_000 }, async () => {
  const page = await open(["honest"], { path: `/01/${gtin()}/21/GIVEN-OUT` });
  await expect.poll(() => codeRead(page)).toMatch(/GIVEN-OUT/);
  assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
  await page.context().close();
});

test("a code as it is printed below the square, in fields or with brackets", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  assert.equal(await check(page, `(01)${gtin()}(21)GIVEN-OUT(10)LOT-7A`, "holder"), says("overall.ok.holder"));
  await expect.poll(() => page.locator("#answer .checks dl").first().textContent()).toMatch(/Batch number agrees/);
  await page.locator("#again").click();
  await page.locator("#way-type").click();
  await page.locator("#code").fill(gtin());
  await page.locator("#serial").fill("GIVEN-OUT");
  await page.locator("#lot").fill("LOT-7A");
  await page.locator('button[type="submit"]').click();
  assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
  // What stands beside (01) goes with it.
  await home(page);
  await page.locator("#way-type").click();
  await page.locator("#code").fill(`(01)${gtin()}`);
  await page.locator("#serial").fill("CALLED-BACK");
  await page.locator('button[type="submit"]').click();
  assert.equal(await choose(page, "holder"), says("overall.do-not-use.holder"));
  await page.context().close();
});

/** Runs in the page, and records each further call to the verifier's worker in `window.workerCalls`. */
function trackWorkerCalls() {
  const { postMessage } = Worker.prototype;
  window.workerCalls = [];
  Worker.prototype.postMessage = function (message, ...rest) {
    const entry = { call: message.call, isDone: false };
    if (entry.call) window.workerCalls.push(entry);
    this.addEventListener("message", ({ data }) => (entry.isDone ||= data.id === message.id && !("early" in data)));
    postMessage.call(this, message, ...rest);
  };
}

/** Waits until no check is running. A check alternates between the worker and the database, so both must be idle. */
async function checksFinished(page) {
  await expect.poll(async () => {
    const done = await page.evaluate(() => window.workerCalls.filter(({ isDone }) => isDone).length);
    // This transaction queues behind the page's own.
    await storedRecords(page);
    return (await page.evaluate(() => window.workerCalls.length)) - done;
  }).toBe(0);
}

test("an answer belongs to its pack, its purpose and its reading", { timeout: 90_000 }, async () => {
  const page = await open(["honest"]);
  const { ok, recalled } = here.liar.outcomes;
  assert.equal(await check(page, ok.scan, "holder"), says("overall.ok.holder"));
  assert.equal(await choose(page, "dispenser"), says("overall.do-not-use.dispenser"));
  // An answer that comes when another pack is in hand.
  assert.equal(await check(page, ok.scan, "holder"), says("overall.ok.holder"));
  await page.route("**/v1/**", async (route) => {
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    await route.continue();
  });
  await page.evaluate(trackWorkerCalls);
  await page.locator("#recheck").click();
  await page.waitForFunction(() => window.workerCalls.some(({ call }) => call === "check"));
  await type(page, recalled.scan);
  await verdict(page);
  await checksFinished(page);
  assert.equal(await choose(page, "holder"), says("overall.do-not-use.holder"));
  await page.context().close();
});

test("the purpose is asked again for each pack, and an answer that has aged is fetched again", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  const { ok, ok_buyer: shelf } = here.liar.outcomes;
  const lookups = () => page.requests.filter((url) => /\/v1\/(buckets|proofs)/.test(url)).length;
  await type(page, shelf.scan);
  await verdict(page);
  const before = lookups();
  assert.equal(await choose(page, "buyer"), says("overall.ok.buyer"));
  assert.equal(await choose(page, "holder"), says("overall.warn.holder"));
  assert.equal(lookups(), before, "one proof serves every purpose");
  await scanned(page, ok.scan, "#answer dd:text-is('GIVEN-OUT')");
  assert.equal(await page.locator("#answer .verdict").getAttribute("class"), "verdict note");
  await advanceClock(page, 150_000);
  const aged = lookups();
  assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
  assert.ok(lookups() > aged);
  await page.context().close();
});

test("the page works where a browser stores nothing for it", { timeout: 60_000 }, async () => {
  for (const storage of ["throw new DOMException('storage is off', 'SecurityError')", "return null"]) {
    const context = await here.browser.newContext({ locale: "en-GB" });
    const page = await context.newPage();
    await page.addInitScript(`Object.defineProperty(window, "localStorage", { get() { ${storage}; } })`);
    const server = await servePage(here.liar, ["honest"]);
    await page.goto(server.url);
    await page.locator("h1").waitFor();
    await page.locator("button.language").click();
    await page.getByText("药品核验").first().waitFor();
    await context.close();
    await server.close();
  }
});

test("every purpose is answered where the verifier can store nothing", { timeout: 60_000 }, async () => {
  const change = (bytes, path) => (/check_worker-[^/]*\.js$/.test(path) ? `indexedDB.open = () => { throw new Error("storage is off"); };${bytes}` : bytes);
  const page = await open(["honest"], { change });
  assert.equal(await check(page, here.liar.outcomes.ok.scan, "buyer"), says("overall.do-not-use.buyer"));
  await expect.poll(() => page.locator("#answer .details").textContent()).toMatch(/could not save what it learnt/);
  assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
  await page.context().close();
});

test("dates are in the calendar and the digits of the pack, whatever the browser's language", { timeout: 60_000 }, async () => {
  for (const locale of ["th-TH", "fa-IR", "ar-SA"]) {
    const page = await open(["honest"], { locale });
    await check(page, here.liar.outcomes.recalled.scan, "holder");
    await expect.poll(() => page.locator("#answer .as-of").textContent(), locale).toMatch(/\b20\d\d\b/);
    await page.context().close();
  }
});

test("several packs: what cannot be read is named, and what must not be used stands first", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await page.locator("#way-several").click();
  await page.locator("#codes").fill(["hello", here.liar.outcomes.ok_buyer.scan, here.liar.outcomes.recalled.scan].join("\n"));
  await page.locator("#purpose-buyer").check();
  await page.locator("button.language").click();
  await page.locator("button.language", { hasText: "中文" }).or(page.locator("button.language", { hasText: "English" })).waitFor();
  await page.locator("button.language", { hasText: "English" }).click();
  await page.locator("button.language", { hasText: "中文" }).waitFor();
  assert.equal((await page.locator("#codes").inputValue()).split("\n").length, 3, "what was entered stays");
  await page.locator("#purpose-buyer").check();
  await page.locator('button[type="submit"]').click();
  await page.locator("#results .verdict", { hasText: /1 of 3 needs attention.*could not be checked/i }).waitFor({ timeout: 20_000 });
  const rows = await page.locator("#results li").allInnerTexts();
  assert.match(rows[0], /Recalled[^]*CALLED-BACK/);
  assert.match(rows[1], /^hello/);
  await page.context().close();
});

test("typing is helped: digits that are wrong, missing or doubled, and what is still wanted", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await page.locator("#way-type").click();
  await page.locator('button[type="submit"]').click();
  await page.locator(".summary").getByText("Enter the product code").waitFor();
  await expect.poll(() => page.evaluate(() => document.activeElement?.className)).toBe("summary");
  const code = gtin();
  const wrong = code.slice(0, -1) + ((Number(code.at(-1)) + 1) % 10);
  for (const [typed, help] of [[wrong, /digit .* is wrong/], [`(01)${code.slice(1)}`, /has 13 digits; 14 are needed.*missing/], [`(01)${code}7`, /has 15 digits; 14 are needed.*twice/], [code, /check digit .* is correct/]]) {
    await page.locator("#code").fill(typed);
    await expect.poll(() => page.locator("#code ~ .told").innerText(), typed).toMatch(help);
  }
  await page.locator("#code").fill(wrong);
  await page.locator('button[type="submit"]').click();
  await page.locator("#code-error").getByText("is wrong, or two digits are swapped").waitFor();
  assert.equal(await page.locator("#code ~ .told").innerText(), "", "it is said above the field, and not again below");
  await picture(page, "type-en-wrong-digit");
  await page.locator("#code").fill(code);
  await page.locator('button[type="submit"]').click();
  await page.locator("#serial-error").getByText("Enter the serial number").waitFor();
  await page.getByRole("button", { name: "Check only the product" }).click();
  await choose(page, "buyer");
  await expect.poll(() => page.locator("#answer .checks dl").first().textContent()).toMatch(/A product/);
  await page.context().close();
});

test("a scanner that types: the separator as GS, Ctrl ], F8 or Alt 029", { timeout: 60_000 }, async () => {
  const separators = {
    "Ctrl ]": async (keyboard) => { await keyboard.down("Control"); await keyboard.press("]"); await keyboard.up("Control"); },
    F8: (keyboard) => keyboard.press("F8"),
    "Alt 029": async (keyboard) => { await keyboard.down("Alt"); for (const digit of "029") await keyboard.press(`Numpad${digit}`); await keyboard.up("Alt"); },
    "{GS}": (keyboard) => keyboard.type("{GS}"),
  };
  for (const [name, separator] of Object.entries(separators)) {
    const page = await open(["honest"]);
    const parts = here.liar.outcomes.ok.scan.split("\u001d");
    await untilTaken(page.locator("#answer"), name, async () => {
      await page.keyboard.type(parts[0]);
      for (const part of parts.slice(1)) {
        await separator(page.keyboard);
        await page.keyboard.type(part);
      }
      await page.keyboard.press("Enter");
    });
    const read = await codeRead(page);
    assert.match(read, /GIVEN-OUT\n/, name);
    assert.match(read, /LOT-7A/, name);
    assert.equal(await choose(page, "holder"), says("overall.ok.holder"), name);
    await page.context().close();
  }
});

test("a proof that was brought along is one pack's: another is judged by its own", { timeout: 90_000 }, async () => {
  const page = await open(["honest"]);
  const { ok, ok_buyer: shelf, recalled } = here.liar.outcomes;
  const bad = says("overall.do-not-use.holder");
  assert.equal(await check(page, recalled.scan, "holder"), bad);
  await home(page);
  await page.context().setOffline(true);
  await openSaved(page, await proofOf(ok.scan));
  assert.equal(await check(page, ok.scan, "holder"), says("overall.ok.holder"));
  await scanned(page, recalled.scan, "#answer dd:text-is('CALLED-BACK')");
  assert.equal(await choose(page, "holder"), bad, "what is known of it by itself");
  // Back at the start no pack is in hand: the next file is about the next one.
  while ((await page.locator("body").getAttribute("data-screen")) !== "start") {
    const now = await page.locator("body").getAttribute("data-screen");
    await page.goBack();
    await page.locator(`body:not([data-screen="${now}"])`).waitFor();
  }
  await openSaved(page, await proofOf(shelf.scan));
  assert.equal(await check(page, shelf.scan, "buyer"), says("overall.ok.buyer"));
  // A file that is about another pack hides nothing.
  await home(page);
  await openSaved(page, await proofOf(shelf.scan));
  assert.equal(await check(page, recalled.scan, "holder"), bad);
  await page.context().close();
});

test("a pack's own link brings its proof along", { timeout: 60_000 }, async () => {
  const path = `/01/${gtin()}/21/GIVEN-OUT`;
  const proof = await proofOf(`https://id.example${path}`);
  const page = await open(["error"], { path: `${path}#mp1=${proof.toString("base64url")}` });
  assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
  await expect.poll(() => panelText(page)).toMatch(/From a saved answer/);
  await page.context().close();
});

test("a report of a patient's wristband has nothing of its code", { timeout: 60_000 }, async () => {
  const number = "950400005910000014";
  const page = await open(["honest"]);
  await scanned(page, `]d28018${number}`, "#answer .verdict");
  await expect.poll(() => reasons(page)).toStrictEqual([says("identifier.scan.patient-data")]);
  await page.locator("#way-report").click();
  await page.locator("#signs-other").check();
  let sent = "";
  await page.route("**/v1/reports", (route) => {
    sent = route.request().postData();
    return route.fulfill({ status: 202, headers: { "access-control-allow-origin": "*" }, json: { id: "1" } });
  });
  await page.locator('button[type="submit"]').click();
  await page.getByText("The report was sent").waitFor();
  assert.equal(JSON.parse(sent).code, "");
  assert.ok(!sent.includes(number), sent);
  await page.context().close();
});

test("a trace code is typed as it is printed, in groups", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await type(page, "8100 0010 0000 0000 0123");
  await screen(page, "confirm");
  await expect.poll(() => page.locator("dl.compare").textContent()).toMatch(/Product code8100001$/);
  await page.context().close();
});

test("several packs: one code on two boxes is named", { timeout: 60_000 }, async () => {
  for (const [locale, language, said] of [["en-GB", "en", /one is a copy/], ["zh-CN", "zh-Hans", /复制/]]) {
    const page = await open(["honest"], { locale });
    await page.locator("#way-several").click();
    await page.locator("#codes").fill([here.liar.outcomes.ok_buyer.scan, `(01)${gtin()}(21)ON-THE-SHELF`].join("\n"));
    await page.locator("#purpose-buyer").check();
    await page.locator('button[type="submit"]').click();
    await page.locator("#results li.warn").nth(1).waitFor({ timeout: 20_000 });
    await expect(page.locator("#results h2").first()).toHaveText(/2[^]*2/, { useInnerText: true });
    for (const row of await page.locator("#results li").allInnerTexts()) assert.match(row, said);
    await assertAbsent(page.locator("#results li.ok"));
    await picture(page, `several-${language}-repeated`);
    await page.context().close();
  }
});

test("a scanner types into the field for several packs, with its separators and with Tab at the end", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await page.locator("#way-several").click();
  const field = page.locator("#codes");
  await field.focus();
  await page.keyboard.type("21A");
  await page.keyboard.press("F8");
  await page.keyboard.type("10B");
  await page.keyboard.press("Control+]");
  await page.keyboard.type("17C");
  // Two keys in one breath, as no person presses them.
  await field.evaluate((input) => {
    for (const key of ["C", "Tab"]) input.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
  });
  await expect(field).toHaveValue("21A␝10B␝17C\n");
  await page.locator("button.language").click();
  await page.locator("button.language", { hasText: "English" }).waitFor();
  assert.equal(await field.inputValue(), "21A␝10B␝17C\n", "it is kept as what was typed is");
  await field.focus();
  await page.waitForTimeout(200);
  await page.keyboard.press("Tab");
  assert.notEqual(await page.evaluate(() => document.activeElement?.id), "codes", "a person's Tab goes on");
  const passed = await field.evaluate((input) =>
    [1, 2, 3].map(() => input.dispatchEvent(new KeyboardEvent("keydown", { key: "Tab", bubbles: true, cancelable: true }))));
  assert.deepEqual(passed, [true, true, true], "a held Tab key is no scanner");
  await page.context().close();
});

test("what changes is said in a place that was there before", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await page.route("**/v1/**", async (route) => {
    await new Promise((resolve) => setTimeout(resolve, 500));
    await route.continue();
  });
  const said = async (place, act) => {
    const status = await page.locator(place).elementHandle();
    await act();
    return status.evaluate((node) => (node.isConnected ? node.textContent : "gone"));
  };
  await type(page, here.liar.outcomes.recalled.scan);
  await screen(page, "answer");
  assert.equal(await said('main > p[role="status"]', () => answer(page)), "Recalled. Do not take this pack.");
  await page.locator("#way-report").click();
  await page.locator("#signs-other").check();
  assert.match(await said("#sent[role=status]", async () => {
    await page.locator('button[type="submit"]').click();
    await page.locator("#sent h2").waitFor();
  }), /report/);
  await home(page);
  await page.locator("#way-several").click();
  await page.locator("#codes").fill(here.liar.outcomes.ok_buyer.scan);
  await page.locator("#purpose-buyer").check();
  assert.match(await said("#results [role=status]", async () => {
    await page.locator('button[type="submit"]').click();
    await page.locator("#results h2").waitFor();
  }), /No problems found. 1 checked/);
  await page.context().close();
});

test("an answer has the medicine's name, for which no server learns the pack", { timeout: 90_000 }, async () => {
  for (const [locale, name] of [["en-GB", "Amoxicillin 500 mg, pack of 30"], ["zh-CN", "阿莫西林 500 mg×30/盒"]]) {
    const page = await open(["honest"], { locale });
    await check(page, here.liar.outcomes.ok_buyer.scan, "buyer");
    await page.locator("#medicine", { hasText: name }).waitFor({ timeout: 20_000 });
    for (const url of page.requests.filter((url) => url.includes("/v1/"))) assert.ok(!url.includes("ON-THE-SHELF"), url);
    const loaded = page.waitForResponse(/\/cabinet-[^/]+\.js$/).then((response) => page.evaluate((url) => import(url), response.url()));
    await page.locator("#keep").click();
    await Promise.all([page.locator("#keep").waitFor({ state: "detached" }), loaded]);
    await page.context().setOffline(true);
    await home(page);
    await page.locator("#way-cabinet").click();
    await expect.poll(() => page.locator(".packs h2").innerText()).toBe(name.replace(/(,|×).*/, ""));
    await picture(page, `cabinet-${locale}-named`);
    await page.context().close();
  }
});

test("a holder's answer says the day, and a No changes all of it and leads to the report", { timeout: 90_000 }, async () => {
  const today = (locale) => new Intl.DateTimeFormat(locale, { dateStyle: "long", timeZone: "UTC" }).format(new Date());
  for (const [locale, title, denied] of [["en-GB", "Registered. No recall.", "Possibly a copy. Do not take this pack."], ["zh-CN", "已登记，未发现召回", "追溯码可能被复制，请勿使用"]]) {
    const page = await open(["honest"], { locale, more: { bypassCSP: true } });
    const shown = (tone) => page.locator(`#answer .verdict.${tone} h2`).innerText();
    await check(page, here.liar.outcomes.ok.scan, "holder");
    assert.equal(await shown("ok"), title);
    await expect.poll(() => page.locator(".next h2").innerText()).toContain(today(locale));
    await picture(page, `answer-${locale}-given-out`);
    await page.locator("#got-it-no").click();
    assert.equal(await shown("bad"), denied);
    assert.deepEqual(await faults(page), []);
    await picture(page, `answer-${locale}-denied`);
    await page.locator("#got-it-undo").click();
    assert.equal(await shown("ok"), title, "a slip is taken back");
    await page.locator("#got-it-no").click();
    await page.locator("#way-report.main").click();
    await screen(page, "report");
    await expect(page.locator("#signs-not-given-to-me")).toBeChecked();
    await page.context().close();
  }
});

test("a date on the pack that has passed is said first: registered or not, with a connection or without", { timeout: 90_000 }, async () => {
  const late = `${here.liar.outcomes.unknown_product.scan}\u001d17200131`;
  for (const [locale, title, date] of [["en-GB", "Expired. Do not take this pack.", /31 January 2020/], ["zh-CN", "已过期，请勿使用", /2020年1月31日/]]) {
    const page = await open(["honest"], { locale });
    const language = locale === "en-GB" ? "en" : "zh-Hans";
    assert.equal(await check(page, late, "holder"), says("overall.do-not-use.holder", language));
    assert.equal(await headline(page), title);
    await expect.poll(() => reasons(page)).toStrictEqual(["expiry.expired-on-pack", "identifier.unknown-product"].map((code) => says(code, language)));
    await expect.poll(() => page.locator("#answer .verdict.bad").innerText()).toMatch(date);
    await picture(page, `answer-${locale}-expired-unknown`);
    await home(page);
    await page.context().setOffline(true);
    await type(page, late.replace("GIVEN-OUT", "NEVER-SEEN"));
    assert.equal(await headline(page), title);
    await picture(page, `answer-${locale}-expired-offline`);
    await page.context().close();
  }
});

test("200 hostile codes: nothing leaves but questions to the node, and nothing becomes markup", { timeout: 180_000 }, async () => {
  assert.equal(HOSTILE.length, 200);
  const page = await open(["honest"]);
  const before = new Set(page.requests);
  await page.evaluate(() => (window.alert = () => (document.title = "ALERT")));
  for (const code of HOSTILE) {
    await scanned(page, code);
    await page.locator("#reading-none, #answer #headline").first().waitFor({ timeout: 30_000 });
    if (await page.locator("#reading-none").count()) {
      await assertAbsent(page.locator("main img, main script, main iframe, main a[href^='http']"), code.slice(0, 80));
      await page.locator("#reading-0").check();
      await page.locator('button[type="submit"]').click();
      await answer(page);
    }
    await assertAbsent(page.locator("main img, main script, main iframe, main a[href^='http']"), code.slice(0, 80));
    await assertAbsent(page.locator("#answer .verdict.ok"), code.slice(0, 80));
    await page.locator("#again").click();
    await page.locator("#way-type").waitFor();
  }
  assert.notEqual(await page.title(), "ALERT");
  const asked = page.requests.filter((url) => !before.has(url));
  for (const url of asked) assert.match(url, /^http:\/\/127\.0\.0\.1:\d+\/(honest\/v1\/(updates|proofs|notices\?product=1%3A\d{14}&|bundles\?code=(%5Dd201\d{14}|[^&]*%2F01%2F\d{14}(%(23|3F)[^&]*)?)&|buckets\/\d+\/[0-9a-f]+)|assets\/|anchor\.mpanchor)/, url.slice(0, 120));
  assert.deepEqual(foreign(page), []);
  await page.context().close();
});

test("a photo of a QR code is read and checked, on the device", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  const photo = (text) => ({ name: "pack.png", mimeType: "image/png", buffer: boxPng(text) });
  await page.locator("#photo").setInputFiles(photo(null));
  await page.getByText("No code was found in this photo").waitFor({ timeout: 20_000 });
  await page.locator("#photo").setInputFiles(photo(`https://id.example/01/${gtin()}/21/ON-THE-SHELF`));
  await expect.poll(() => codeRead(page)).toMatch(/a link to id\.example\. It was read as data/);
  await picture(page, "answer-en-link");
  assert.equal(await choose(page, "buyer"), says("overall.ok.buyer"));
  assert.deepEqual(foreign(page), []);
  await page.context().close();
});

test("the language changes in the middle, and what was given stays", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await check(page, here.liar.outcomes.recalled.scan, "holder");
  const asked = page.requests.length;
  await page.locator("button.language").click();
  await page.locator('#headline:text-is("已召回，请勿使用")').waitFor();
  assert.deepEqual(page.requests.slice(asked).filter((url) => url.includes("/v1/")), [], "nobody is asked again");
  await reopen(page);
  await expect(page.locator("html")).toHaveAttribute("lang", "zh-Hans");
  await page.context().close();
});
