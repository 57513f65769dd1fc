// A real WordPress with WooCommerce in a temporary folder, on PHP's own web server and a MariaDB of its own.

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { until } from "./branch.js";

export const PASSWORD = "test-password";
const SOURCE = join(process.env.MEDPROOF_SUITES ?? join(import.meta.dirname, "../../../shared/suites"), "wordpress");
const DATABASE_SERVER = ["/usr/sbin/mariadbd", "/usr/bin/mariadbd"].find((path) => existsSync(path));

/** Why tests that need PHP are skipped, or false. */
export const NO_PHP = spawnSync("php", ["-v"]).status !== 0 && "PHP is missing: install php-cli";

/** Why tests that need WordPress are skipped, or false. */
export const NO_WORDPRESS =
  NO_PHP ||
  (!existsSync(join(SOURCE, "wp-content/plugins/woocommerce/woocommerce.php")) && "no outside data: wordpress") ||
  (!DATABASE_SERVER && "MariaDB is missing: install mariadb-server") ||
  (spawnSync("php", ["--ri", "mysqli"]).status !== 0 && "PHP cannot reach MariaDB: install php-mysql");

/** Installs and starts a shop whose administrator is `admin`. `php` runs code inside it and returns its result. */
export async function startWordPress() {
  const place = mkdtempSync(join(tmpdir(), "medproof-wp-"));
  const [root, socket, log] = ["site", "db.sock", "php.log"].map((name) => join(place, name));
  const children = [];
  const stop = async () => {
    await Promise.all(children.filter((child) => child.kill()).map((child) => once(child, "exit")));
    rmSync(place, { recursive: true, force: true });
  };
  try {
    cpSync(SOURCE, root, { recursive: true });
    const options = [
      "--no-defaults",
      `--datadir=${join(place, "db")}`,
      `--user=${userInfo().username}`,
      "--innodb-flush-log-at-trx-commit=0",
    ];
    execFileSync("mariadb-install-db", [...options, "--auth-root-authentication-method=normal"], { stdio: "ignore" });
    children.push(spawn(DATABASE_SERVER, [...options, `--socket=${socket}`, "--skip-networking"], { stdio: "ignore" }));
    await until(
      () =>
        spawnSync("mariadb", ["--no-defaults", "-uroot", `--socket=${socket}`, "-e", "create database shop"]).status ===
        0,
    );

    const server = spawn("php", ["-q", "-d", "opcache.enable_cli=1", "-S", "127.0.0.1:0", "-t", root], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    children.push(server);
    const [url] = /http:\/\/[\d.:]+/.exec(await once(server.stderr, "data"));
    server.stderr.resume();

    configure(root, url, socket, log);
    const php = (code, before) => runPhp(root, code, before);
    install(php);
    return { url, root, php, stop, errors: () => (existsSync(log) ? readFileSync(log, "utf8") : "") };
  } catch (cause) {
    await stop();
    throw cause;
  }
}

function configure(root, url, socket, log) {
  const constants = {
    DB_NAME: "shop",
    DB_USER: "root",
    DB_PASSWORD: "",
    DB_HOST: `localhost:${socket}`,
    DB_CHARSET: "utf8mb4",
    WP_HOME: url,
    WP_SITEURL: url,
    WP_DEBUG: true,
    WP_DEBUG_DISPLAY: false,
    WP_DEBUG_LOG: log,
    DISABLE_WP_CRON: true,
    FS_METHOD: "direct",
  };
  const defines = Object.entries(constants).map(([name, value]) => `define('${name}', ${JSON.stringify(value)});`);
  writeFileSync(
    join(root, "wp-config.php"),
    `<?php ${defines.join("\n")} $table_prefix = 'wp_'; require ABSPATH . 'wp-settings.php';`,
  );
  // The site makes no requests and sends no mail. A cookie chooses the language, since no language pack is installed.
  mkdirSync(join(root, "wp-content/mu-plugins"), { recursive: true });
  writeFileSync(
    join(root, "wp-content/mu-plugins/test.php"),
    `<?php
    add_filter('pre_http_request', fn () => new WP_Error('offline', 'offline'));
    add_filter('pre_wp_mail', function ($sent, $mail) { $GLOBALS['mails'][] = $mail; return true; }, 10, 2);
    add_filter('locale', fn () => isset($_COOKIE['chinese']) ? 'zh_CN' : 'en_US');
    add_filter('woocommerce_enable_setup_wizard', '__return_false');`,
  );
}

function install(php) {
  php(
    `require ABSPATH . 'wp-admin/includes/upgrade.php'; wp_install('Pharmacy', 'admin', 'owner@shop.example', false, '', '${PASSWORD}');`,
    "define('WP_INSTALLING', true);",
  );
  php("require_once ABSPATH . 'wp-admin/includes/plugin.php'; activate_plugin('woocommerce/woocommerce.php');");
  php("update_option('woocommerce_coming_soon', 'no'); update_option('permalink_structure', '');");
}

function runPhp(root, code, before = "") {
  const input = `<?php ${before} $_SERVER['HTTP_HOST'] = '127.0.0.1'; require 'wp-load.php'; echo json_encode((function () { ${code} })());`;
  return JSON.parse(execFileSync("php", [], { input, cwd: root, encoding: "utf8" }));
}
