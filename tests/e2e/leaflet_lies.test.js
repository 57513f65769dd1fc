// The patient page and the widget refuse the lying node's leaflets.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { expect } from "./expect.js";
import { openLeaflet, showsText } from "./leaflets.js";
import { servePage } from "./liar.js";
import { picture, type, verdict, visit } from "./person.js";
import { foreign, shop, title, town } from "./shop.js";

const OPTIONS = { timeout: 180_000 };
let here;
before(async () => (here = await town(["honest", "honest"])), OPTIONS);
after(() => here?.close());

const CLIENTS = {
  async page() {
    const server = await servePage(here.liar, ["honest"]);
    here.closing.push(server.close);
    const page = await visit(here.browser, server.url);
    await type(page, here.liar.outcomes.ok.scan);
    await verdict(page);
    return page;
  },
  widget: () => shop(here, "en"),
};

/** Lets the node with `behaviour` answer the requests under `path`. The pack's own check stays honest. */
async function lieAbout(page, path, behaviour) {
  await page.context().unrouteAll();
  await page.context().route(`**/${path}*`, async (route) =>
    route.fulfill({
      response: await route.fetch({ url: here.liar.nodes[behaviour] + path + new URL(route.request().url()).search }),
    }),
  );
}

for (const [name, open] of Object.entries(CLIENTS)) {
  test(
    `the ${name} refuses an old version, another product's leaflet, a changed dose or picture, and "no leaflet"`,
    OPTIONS,
    async () => {
      const page = await open();
      for (const behaviour of ["old", "impostor", "renamed", "tampered", "incomplete"]) {
        await lieAbout(page, "v1/leaflets/proof", behaviour);
        assert.equal(await openLeaflet(page, behaviour === "old" ? "#way-leaflet" : "#retry"), "not-proved", behaviour);
        await expect
          .poll(() => page.locator("#absence h2").innerText(), behaviour)
          .toBe("The leaflet could not be verified");
        assert.doesNotMatch(await page.locator(".reader").innerText(), /a day|No electronic|\{/, behaviour);
        await picture(page, `leaflet-${name}-${behaviour}`, false);
      }
      await lieAbout(page, "v1/leaflets/picture", "tampered");
      assert.equal(await openLeaflet(page, "#retry"), "published");
      await showsText(page, "Take 1 tablet a day.");
      await showsText(page, "Picture: A tablet Could not be loaded.");
      await page.locator("#edition").selectOption({ label: "français" });
      await page.getByText("No leaflet is published for this batch").waitFor();
      await page.context().close();
    },
  );
}

test(
  "the widget loads its reader on demand under the guide's policy, and shows a recall above the leaflet",
  OPTIONS,
  async () => {
    const page = await shop(here, "zh", { outcome: "recalled" });
    const headline = await title(page);
    assert.deepEqual(
      page.requests.filter((url) => url.includes("leaflet")),
      [],
    );
    await picture(page, "leaflet-widget-card", false);
    await openLeaflet(page);
    await showsText(page, "一日 1 片。");
    await page.getByRole("img", { name: "A tablet" }).waitFor();
    assert.equal(await page.locator("#warning.bad h2").innerText(), headline);
    await picture(page, "leaflet-widget-recalled", false);
    assert.deepEqual([page.refused, foreign(page, here)], [[], []]);
    await page.keyboard.press("Escape");
    await page.locator("#way-leaflet:focus").waitFor();
    await page.locator(".leaflet").waitFor({ state: "detached" });

    await openLeaflet(page);
    await page
      .locator("medproof-verify")
      .evaluate((widget, code) => widget.setAttribute("code", code), here.liar.outcomes.ok.scan);
    await page.locator(".leaflet").waitFor({ state: "detached" });
    await page.context().close();
  },
);

const TRUSTED_TYPES = `<head><meta http-equiv="Content-Security-Policy" content="require-trusted-types-for 'script'; trusted-types 'none'">`;

for (const [name, head] of [
  ["", ""],
  [", also under Trusted Types", TRUSTED_TYPES],
])
  test(`the widget runs only the reader that it was built with${name}`, OPTIONS, async () => {
    let requests = 0;
    // Only the second response is intact, so importing the checked file must not fetch it again.
    const spoil = (bytes, path) =>
      path.endsWith("index.html")
        ? String(bytes).replace("<meta", `${head}<meta`)
        : path.endsWith("medproof-leaflet.js") && ++requests !== 2
          ? `${bytes};window.isChanged = true;`
          : bytes;
    const page = await shop(here, "en", { spoil });
    await page.locator("#way-leaflet").click();
    await page.getByText("The leaflet could not be opened").waitFor();
    assert.equal(await openLeaflet(page), "published");
    assert.deepEqual([requests, await page.evaluate(() => window.isChanged)], [2, undefined]);
    const setSource = () => void (document.createElement("script").src = "/x.js");
    if (head) await assert.rejects(page.evaluate(setSource), /TrustedScriptURL/);
    await page.context().close();
  });
