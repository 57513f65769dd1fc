// A hospital's day by scans and keys alone, and what it costs: `cargo xtask bench page`.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { withDemo } from "./demo.js";
import { screen, visit } from "./person.js";
import { arrive, asked, given, newLot, newMedicine, newWearer, recall, scan } from "./staff.js";
import { packed, send, supplierOf, supplies } from "./supplier.js";

const SIZES = { desktop: { width: 1280, height: 900 }, tablet: { width: 768, height: 1024 } };
const PLACES = [["desktop", "en", "en-GB"], ["tablet", "zh-Hans", "zh-CN"]];
const PACKS = 1_000;
const ONCE = 20;
const PASSWORD = "seven quiet wards";
let here;

let supplier;
let sold;

withDemo(async (started) => {
  here = started;
  supplier = supplierOf(here.node);
  sold = await supplies(here.node, supplier, PLACES.length * (PACKS + 1));
});

/** Somebody with a scanner and a keyboard, who counts what they do. */
class Hand {
  #page;
  scans = 0;
  keys = 0;
  begin = performance.now();

  constructor(page) {
    this.#page = page;
  }

  async scan(code) {
    this.scans += 1;
    await scan(this.#page, code);
  }

  async type(words) {
    this.keys += words.length;
    // As a person, who then reaches for the scanner: faster would be a part of its code.
    await this.#page.keyboard.type(words, { delay: 120 });
    await pause(350);
  }

  /** Goes on with Tab until the focus is on what is meant. */
  async to(selector) {
    await this.#page.locator(selector).first().waitFor();
    for (let tabs = 0; tabs < 80; tabs += 1) {
      if (await this.#page.evaluate((selector) => document.activeElement?.matches(selector), selector)) return;
      this.keys += 1;
      await this.#page.keyboard.press("Tab");
    }
    assert.fail(`no key leads to ${selector}`);
  }

  async press(selector, next) {
    await this.to(selector);
    this.keys += 1;
    await this.#page.keyboard.press("Enter");
    if (next) await screen(this.#page, next);
  }
}

/** What is done in a day: who does it, what was there before, and how it is done. */
const DAY = {
  [`a delivery of ${PACKS} packs, one of them foreign`]: {
    role: "goods-in",
    async before({ node }) {
      const packs = sold.splice(0, PACKS + 1);
      const foreign = packs.pop();
      const pallet = await packed(node, supplier, packs);
      await send(node, supplier, [pallet]);
      return [pallet, foreign];
    },
    async work(page, hand, [pallet, foreign]) {
      await hand.press("#way-goods-in", "goods-in");
      for (const code of [pallet, foreign]) await hand.scan(code);
      await page.locator(".scanned").nth(1).waitFor();
      await hand.press("#next", "delivery");
      await hand.press("#receive", "delivered");
      await hand.press("#tell", "ask");
      await hand.press("#yes", "delivered");
    },
  },
  [`${ONCE} packs for one patient`]: {
    role: "nurse",
    before: ({ packs }) => packs.splice(0, ONCE),
    async work(page, hand, packs) {
      await hand.scan("40001");
      await screen(page, "give");
      for (const [at, pack] of packs.entries()) {
        await hand.scan(pack);
        await given(page, at + 1);
      }
    },
  },
  "one box for three patients": {
    role: "nurse",
    before: ({ boxes }) => boxes.pop(),
    async work(page, hand, box) {
      for (const patient of ["40001", "40002", "40003"]) {
        await hand.scan(patient);
        await page.locator("dl.pairs", { hasText: patient }).first().waitFor();
        await hand.to("#amount");
        await hand.type("8");
        await hand.scan(box);
        await given(page);
      }
    },
  },
  "a pack taken back": {
    role: "nurse",
    before: ({ packs }) => packs.pop(),
    async work(page, hand, pack) {
      await hand.scan("40002");
      await screen(page, "give");
      await hand.scan(pack);
      await given(page);
      await hand.press("#round > li button");
      await page.locator('#round > [data-progress="back"]').waitFor();
    },
  },
  "a pack released from quarantine": {
    role: "qa",
    async before({ node, packs }) {
      const pack = packs.pop();
      await asked(node, "/v1/packs/quarantine", [pack]);
      return pack;
    },
    async work(page, hand, pack) {
      await hand.scan(pack);
      await hand.press("#do-release", "confirm");
      await hand.press("#yes", "done");
    },
  },
  "a login that ended in between": {
    role: "admin",
    async before({ node, packs }, language) {
      const name = `Nurse ${language}`;
      const { password } = await asked(node, "/v1/accounts", { name, staff: ["nurse"] }, node.demo.tokens.admin);
      const chosen = await fetch(`${node.url}/v1/login/password`, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ name, password, new: PASSWORD }) });
      assert.ok(chosen.ok, `${chosen.status}`);
      return [name, packs.pop()];
    },
    visits: true,
    async work(page, hand, [name, pack]) {
      const login = async () => {
        await hand.to("#name");
        await hand.type(name);
        await hand.to("#password");
        await hand.type(PASSWORD);
        hand.keys += 1;
        await page.keyboard.press("Enter");
      };
      await screen(page, "token");
      await login();
      await screen(page, "start");
      await hand.scan("40003");
      await screen(page, "give");
      await page.evaluate(() => sessionStorage.clear());
      await hand.scan(pack);
      await screen(page, "token");
      await login();
      await screen(page, "give");
      await hand.scan(pack);
      await given(page);
    },
  },
  "a recall, and two patients called": {
    role: "nurse",
    async before({ node, gtin, lot }) {
      await recall(node, gtin, lot);
      return lot;
    },
    async work(page, hand, lot) {
      await hand.press("#way-recalls", "recalls");
      await page.locator(".found li", { hasText: lot }).locator("button").first().evaluate((button) => button.setAttribute("data-meant", ""));
      await hand.press("[data-meant]", "recall");
      await hand.press("#reached", "reached");
      for (const patient of [1, 2]) {
        await hand.press(`.found > li:nth-child(${patient}) .ways > button:first-child`);
        await page.locator(`.found > li:nth-child(${patient}) .told`, { hasText: /\d{4}/ }).waitFor();
      }
    },
  },
};

/** The same work by the same hand at the console of commit 5408e4d: scans, keys, seconds. What is not here, nobody could do there. */
const FORMERLY = {
  [`a delivery of ${PACKS} packs, one of them foreign`]: [2, 15, 0.9],
  [`${ONCE} packs for one patient`]: [21, 194, 14],
};

const costs = ([scans, keys, seconds]) => `${scans} scans, ${keys} keys, ${seconds.toFixed(1)} s`;

for (const [size, language, locale] of PLACES) {
  test(`a day on a ${size}, ${language}`, { timeout: 300_000 }, async () => {
    const { node, browser } = here;
    const lot = `DAY${size.toUpperCase()}`;
    const gtin = await newMedicine(node, { digits: size === "tablet" ? "0950400005200" : "0950400005300" });
    const [packs, boxes] = [await newLot(node, gtin, lot, 30), await newLot(node, gtin, `BOX${lot}`, 1, undefined, 24)];
    if (size === "desktop") for (const number of ["40001", "40002", "40003"]) await newWearer(node, `Example ${number}`, number);
    const stock = { node, gtin, lot, packs, boxes };
    for (const [name, { role, before, work, visits }] of Object.entries(DAY)) {
      const prepared = await before(stock, language);
      const options = { locale, more: { viewport: SIZES[size] } };
      const page = visits ? await visit(browser, `${node.url}/console/`, options) : await arrive(browser, node, role, options);
      const hand = new Hand(page);
      await work(page, hand, prepared);
      const formerly = FORMERLY[name] ? costs(FORMERLY[name]) : "not possible";
      console.log(`# ${name}: ${costs([hand.scans, hand.keys, (performance.now() - hand.begin) / 1000])} (formerly ${formerly})`);
      await page.context().close();
    }
  });
}
