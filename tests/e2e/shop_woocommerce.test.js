// The plug-in in a real WordPress with WooCommerce: downloaded from a real node's page, uploaded, and used. The tests run in order.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { launch } from "../packaging/npm/browser.js";
import { until } from "./branch.js";
import { assertAbsent, expect } from "./expect.js";
import { DAY_MS, aged } from "./old_chain.js";
import { picture, visit } from "./person.js";
import { newLot, newMedicine, recall } from "./staff.js";
import { NO_WORDPRESS, PASSWORD, startWordPress } from "./wordpress.js";

const SETTINGS = "/wp-admin/admin.php?page=medproof";
let node, browser, site, admin, products;

test("the WooCommerce plug-in", { skip: NO_WORDPRESS, timeout: 600_000 }, async (t) => {
  t.after(() => Promise.all([browser?.close(), node?.stop(), site?.stop()]));
  node = await aged(350);
  browser = await launch();
  site = await startWordPress();
  products = await createProducts();
  admin = await logIn("admin");

  await t.test("installs from the zip of the node's page", install);
  await t.test("shows the seal from the GTIN field, in a block theme and a classic one", showsSeal);
  await t.test("follows the chosen variation", followsVariation);
  await t.test("shows one seal from a block or shortcode, whether or not the hook fires", placesSeal);
  await t.test("shows only public medicines on other pages", placesSealById);
  await t.test("offers the block in the editor, in both languages", offersBlock);
  await t.test("saves only valid settings, with the nonce and the capability", guardsSettings);
  await t.test("keeps its anchor and warns the owner while no node proves a later one", warnsOwner);
  await t.test("accepts a renewal only from a shop manager with the nonce", guardsRenewal);
  await t.test("renews its anchor when a shop manager logs in", renews);
  await t.test("stops renewing after a fork", stopsAfterFork);
  await t.test("causes no PHP warning", () => assert.doesNotMatch(site.errors(), /medproof\/|<code>medproof/));
});

async function createProducts() {
  const [healthy, recalled] = [await newMedicine(node), await newMedicine(node, { digits: "0950400005001" })];
  for (const gtin of [healthy, recalled]) await newLot(node, gtin, "B2407", 1);
  await recall(node, recalled, "B2407");
  return site.php(`
    $save = function ($product, $props) { $product->set_props($props + ['name' => 'Ibuprofen', 'regular_price' => '5']); return $product->save(); };
    $ids['healthy'] = $save(new WC_Product_Simple(), ['global_unique_id' => '${healthy}']);
    $ids['none'] = $save(new WC_Product_Simple(), []);
    $ids['tagged'] = $save(new WC_Product_Simple(), ['global_unique_id' => '4006381333931']);
    wp_set_object_terms($ids['tagged'], 'no-medproof', 'product_tag');
    $size = new WC_Product_Attribute();
    $size->set_name('size'); $size->set_options(['20', '50', '100']); $size->set_variation(true);
    $ids['variable'] = $save(new WC_Product_Variable(), ['attributes' => [$size]]);
    foreach (['20' => '${healthy.slice(1)}', '50' => '${recalled}', '100' => ''] as $option => $gtin) {
      $save(new WC_Product_Variation(), ['parent_id' => $ids['variable'], 'attributes' => ['size' => "$option"], 'global_unique_id' => $gtin]);
    }
    foreach (['shop_manager', 'editor'] as $role) wp_insert_user(['user_login' => $role, 'user_pass' => '${PASSWORD}', 'role' => $role]);
    return $ids;`);
}

/** Opens a page as a new visitor, who reaches only the shop and the node. */
async function open(path, { chinese = false } = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 } });
  context.setDefaultTimeout(60_000);
  await context.route(
    (url) => url.hostname !== "127.0.0.1",
    (route) => route.abort(),
  );
  if (chinese) await context.addCookies([{ name: "chinese", value: "1", url: site.url }]);
  const page = await context.newPage();
  await page.goto(site.url + path);
  return page;
}

async function logIn(user, options) {
  const page = await open("/wp-login.php", options);
  await page.request.post(`${site.url}/wp-login.php`, { form: { log: user, pwd: PASSWORD }, maxRedirects: 0 });
  return page;
}

const productPage = (name, options) => open(`/?post_type=product&p=${products[name]}`, options);
const sealSays = (page, text) => page.locator("medproof-verify [part=line]").getByText(`MedProof ${text}`).waitFor();
const currentAnchor = () =>
  site.php(
    "return (new MedProof\\AnchorStore(MedProof\\Config::load(WP_PLUGIN_DIR . '/medproof/config.json')->anchor))->current()->toBase64();",
  );
const firstAnchor = () => readFileSync(join(node.data, "anchor.mpanchor"), "base64");
const dailyMails = () => site.php("$GLOBALS['mails'] = []; do_action('medproof_daily'); return $GLOBALS['mails'];");
const renewalTask = async (page) =>
  JSON.parse(decodeURIComponent(await page.locator("#medproof-renewal").getAttribute("data-task")));

async function install() {
  await until(() => node.json("anchor").newest.height > 0);
  const page = await visit(browser, `${node.url}/widget/`);
  const [saved] = await Promise.all([page.waitForEvent("download"), page.locator("#download-woocommerce").click()]);
  await admin.goto(`${site.url}/wp-admin/plugin-install.php?tab=upload`);
  await admin.locator("#pluginzip").setInputFiles({
    name: saved.suggestedFilename(),
    mimeType: "application/zip",
    buffer: readFileSync(await saved.path()),
  });
  await admin.locator("#install-plugin-submit").click();
  await admin.getByRole("link", { name: "Activate Plugin" }).click();
  await admin.getByText("Plugin activated.").waitFor();
  await admin.goto(site.url + SETTINGS);
  await admin.getByText(node.json("anchor").newest.fingerprint).waitFor();
  await assertAbsent(admin.locator("#medproof-renewal, #medproof-warning"));
  await picture(admin, "woocommerce-settings");
}

async function showsSeal() {
  const page = await productPage("healthy");
  await sealSays(page, "Registered product");
  await picture(page, "woocommerce-product");
  const chinese = await productPage("healthy", { chinese: true });
  await sealSays(chinese, "品种已登记");
  assert.match(await chinese.content(), /MedProof 核验尚未开始/);
  for (const name of ["none", "tagged"]) {
    const other = await productPage(name);
    await other.getByRole("heading", { name: "Ibuprofen" }).first().waitFor();
    await assertAbsent(other.locator("medproof-verify, script[src*=medproof]"), name);
  }
  const theme = site.php("$before = get_stylesheet(); switch_theme('twentytwentyone'); return $before;");
  await sealSays(await productPage("healthy"), "Registered product");
  site.php(`switch_theme('${theme}');`);
}

async function followsVariation() {
  const page = await productPage("variable");
  const widget = page.locator("medproof-verify");
  await widget.waitFor({ state: "hidden" });
  await page.locator("select#size").selectOption("20");
  await sealSays(page, "Registered product");
  await page.locator("select#size").selectOption("50");
  await sealSays(page, "Batch B2407 recalled");
  await page.locator("medproof-verify [part=line]").click();
  await picture(page, "woocommerce-variation");
  await page.locator("select#size").selectOption("100");
  await widget.waitFor({ state: "hidden" });
}

async function placesSeal() {
  const describe = (text) => site.php(`wp_update_post(['ID' => ${products.healthy}, 'post_content' => '${text}']);`);
  const placements = async (query = "", chinese = false) => {
    const page = await open(`/?post_type=product&p=${products.healthy}${query}`, { chinese });
    await sealSays(page, chinese ? "品种已登记" : "Registered product");
    assert.equal(await page.locator("script[src*=medproof-verify]").count(), 1);
    return page.locator(".medproof-seal").evaluateAll((seals) => seals.map((seal) => seal.dataset.placement));
  };
  writeFileSync(
    join(site.root, "wp-content/mu-plugins/theme.php"),
    `<?php add_action('wp', function () {
      if (isset($_GET['no-hook'])) remove_all_actions('woocommerce_single_product_summary', 25);
      if (isset($_GET['discard'])) do_shortcode('[medproof id=${products.healthy}]');
    });`,
  );
  assert.deepEqual(await placements("&discard=1"), ["automatic"], "a seal that is never printed replaces nothing");
  for (const theme of ["twentytwentyone", site.php("return get_stylesheet();")]) {
    site.php(`switch_theme('${theme}');`);
    for (const markup of ["[medproof]", "<!-- wp:medproof/seal /-->"]) {
      describe(markup);
      assert.deepEqual(await placements(), ["manual"], `${theme}: ${markup}`);
      assert.deepEqual(await placements("&no-hook=1", true), ["manual"], `${theme} without the hook: ${markup}`);
    }
  }
  describe("");
}

async function placesSealById() {
  const id = site.php(`
    $draft = new WC_Product_Simple();
    $draft->set_props(['name' => 'Draft', 'status' => 'draft', 'global_unique_id' => '96385074']);
    $recalled = wc_get_product(${products.variable})->get_children()[1];
    $ids = [$recalled, $draft->save(), ${products.tagged}, ${products.none}, 999999, '${products.healthy}x', ''];
    $content = implode(' ', array_map(fn ($id) => "[medproof id='$id']", $ids));
    return wp_insert_post(['post_type' => 'page', 'post_status' => 'publish', 'post_content' => $content]);`);
  const page = await open(`/?page_id=${id}`);
  await sealSays(page, "Batch B2407 recalled");
  assert.equal(await page.locator("medproof-verify").count(), 1);
}

async function offersBlock() {
  for (const [chinese, title, field] of [
    [false, "MedProof seal", "Product ID"],
    [true, "MedProof 核验标识", "产品 ID"],
  ]) {
    const page = await logIn("admin", { chinese });
    await page.goto(`${site.url}/wp-admin/post-new.php`);
    await page.waitForFunction(() => globalThis.wp?.data?.select("core/editor")?.getCurrentPostId());
    await page.evaluate(() => {
      const { blocks, data } = globalThis.wp;
      data.dispatch("core/preferences").set("core/edit-post", "welcomeGuide", false);
      data.dispatch("core/block-editor").insertBlocks(blocks.createBlock("medproof/seal"));
    });
    // WordPress uses a frame only if every installed block supports that.
    const frame = page.locator("iframe[name=editor-canvas]");
    await frame.or(page.locator(".wp-block-medproof-seal")).waitFor();
    const block = ((await frame.count()) > 0 ? frame.contentFrame() : page).locator(".wp-block-medproof-seal");
    await block.getByText(title).waitFor();
    await block.getByLabel(field).fill(String(products.healthy));
    await picture(page, `woocommerce-block-${chinese ? "zh" : "en"}`);
    const id = await page.evaluate(async () => {
      const { data } = globalThis.wp;
      data.dispatch("core/editor").editPost({ status: "publish" });
      await data.dispatch("core/editor").savePost();
      return data.select("core/editor").getCurrentPostId();
    });
    await page.close();
    await sealSays(await open(`/?p=${id}`), "Registered product");
  }
}

async function guardsSettings() {
  const [manager, editor] = [await logIn("shop_manager"), await logIn("editor")];
  const nodes = () => site.php("return get_option('medproof_nodes');");
  const save = async (text, message) => {
    await manager.goto(site.url + SETTINGS);
    await manager.locator("#medproof-nodes").fill(text);
    await manager.locator("#submit").click();
    await manager.getByText(message).waitFor();
  };
  await save(`${node.url}\n${node.url}/`, "Settings saved.");
  for (const text of ["javascript:alert(1)", `${node.url}/"><img>`, " "]) await save(text, "Nothing was saved.");

  const form = { option_page: "medproof", action: "update", medproof_nodes: "https://other.example" };
  const withoutNonce = await manager.request.post(`${site.url}/wp-admin/options.php`, { form });
  const withoutCapability = await editor.request.post(`${site.url}/wp-admin/options.php`, {
    form: { ...form, _wpnonce: await nonceOf(editor, "medproof-options") },
  });
  assert.deepEqual([withoutNonce.status(), withoutCapability.status()], [403, 403]);
  assert.deepEqual(nodes(), [node.url, `${node.url}/`]);
}

/** Returns a valid nonce for the user of a page, so that only the capability can refuse the request. */
async function nonceOf(page, action) {
  const { value } = (await page.context().cookies()).find(({ name }) => name.startsWith("wordpress_logged_in"));
  return site.php(
    `$_COOKIE[LOGGED_IN_COOKIE] = urldecode('${value}'); wp_set_current_user(wp_validate_auth_cookie('', 'logged_in')); return wp_create_nonce('${action}');`,
  );
}

/** Opens the settings as the administrator, whose browser cannot reach the node, and waits for the failed renewal. */
async function failRenewal() {
  await admin.route(`${node.url}/**`, (route) => route.abort());
  await Promise.all([admin.waitForResponse(/action=medproof_renew/), admin.goto(site.url + SETTINGS)]);
}

async function warnsOwner() {
  // As if the plug-in had been downloaded on the chain's first day.
  const path = join(site.root, "wp-content/plugins/medproof/config.json");
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), anchor: firstAnchor() }));
  await failRenewal();
  await failRenewal();
  assert.equal(currentAnchor(), firstAnchor());
  await admin.getByText("The last renewal failed").waitFor();
  await expect.poll(() => admin.locator("#medproof-warning").textContent()).toMatch(/trust file expires on/);
  const [mail] = dailyMails();
  assert.equal(mail.to, "owner@shop.example");
  assert.match(mail.message, /trust file expires on/);
  assert.deepEqual(dailyMails(), [], "one mail a week");
}

async function guardsRenewal() {
  const { endpoint } = await renewalTask(admin);
  node.json("anchor", "--out", "newest.mpanchor");
  const form = {
    previous: firstAnchor(),
    result: "renewed",
    anchor: readFileSync(join(node.place, "newest.mpanchor"), "base64"),
  };
  const withNonce = (nonce) => endpoint.replace(/_ajax_nonce=\w+/, `_ajax_nonce=${nonce}`);
  const [editor, visitor] = [await logIn("editor"), await open("/")];
  for (const [page, url, change, status] of [
    [visitor, endpoint, {}, 400],
    [editor, withNonce(await nonceOf(editor, "medproof_renew")), {}, 403],
    [admin, withNonce("0"), {}, 403],
    [admin, endpoint, { previous: form.anchor }, 409],
    [admin, withNonce(await nonceOf(admin, "medproof_renew")), { anchor: "AAAA" }, 200],
  ]) {
    assert.equal((await page.request.post(url, { form: { ...form, ...change } })).status(), status);
  }
  assert.equal(currentAnchor(), firstAnchor());
}

async function renews() {
  site.php(
    "update_option('medproof_renewal', ['failed_at' => time() - 3600] + get_option('medproof_renewal')); delete_transient('medproof_mailed');",
  );
  const manager = await logIn("shop_manager", { chinese: true });
  await Promise.all([
    manager.waitForResponse(/action=medproof_renew/),
    manager.goto(`${site.url}/wp-admin/profile.php`),
  ]);
  const renewed = currentAnchor();
  assert.ok(site.php(`return MedProof\\Anchor::fromBase64('${renewed}')->ends();`) * 1000 > Date.now() + 364 * DAY_MS);
  assert.deepEqual(dailyMails(), []);
  const page = await productPage("healthy");
  await sealSays(page, "Registered product");
  await expect(page.locator("medproof-verify")).toHaveAttribute("anchor", `data:;base64,${renewed}`);
  await manager.goto(site.url + SETTINGS);
  await manager.getByText("信任文件有效期至").waitFor();
  await assertAbsent(manager.locator("#medproof-renewal, #medproof-warning"));
}

async function stopsAfterFork() {
  site.php("delete_option('medproof_renewal');");
  await failRenewal();
  await admin.request.post((await renewalTask(admin)).endpoint, { form: { previous: firstAnchor(), result: "fork" } });
  await admin.goto(site.url + SETTINGS);
  await expect.poll(() => admin.locator("#medproof-warning").textContent()).toMatch(/two conflicting signed records/);
  await assertAbsent(admin.locator("#medproof-renewal"));
}
