// A model of a mini program's runtime, written from WeChat's documentation: `wx`, timers, and no browser globals.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { compileFunction, createContext, runInContext } from "node:vm";

export const installed = join(import.meta.dirname, "../node_modules/@medproof/verify");
/** The folder that "Build npm" copies. */
export const packaged = join(installed, JSON.parse(readFileSync(join(installed, "package.json"))).miniprogram);
const script = readFileSync(join(packaged, "wechat.js"), "utf8");
const compiled = new WebAssembly.Module(readFileSync(join(packaged, "fallback.wasm")));
const MISSING = ["WebAssembly", "Intl", "FinalizationRegistry", "WeakRef", "Proxy", "eval", "globalThis"];

/** Starts a mini program and loads the package in it. `fetch` is its network, and `stored` outlives it. */
export function launch({ fetch = globalThis.fetch, stored = new Map(), globals } = {}) {
  const wx = {
    request: requestOver(fetch),
    getStorageSync: (key) => JSON.parse(stored.get(key) ?? '""'),
    getStorageInfoSync: () => ({ keys: [...stored.keys()] }),
    removeStorageSync: (key) => stored.delete(key),
    setStorageSync(key, value) {
      assert.ok(JSON.stringify(value).length <= 1024 * 1024);
      stored.set(key, JSON.stringify(value));
    },
  };
  const WXWebAssembly = {
    async instantiate(path, imports) {
      if (path !== "/miniprogram_npm/@medproof/verify/fallback.wasm") throw new Error(`no such file: ${path}`);
      return WebAssembly.instantiate(compiled, imports);
    },
  };
  const context = createContext(
    { wx, WXWebAssembly, setTimeout, clearTimeout, ...globals },
    { codeGeneration: { strings: false } },
  );
  for (const name of MISSING) runInContext(`delete this.${name}`, context);
  const run = (code, require) => {
    const module = { exports: {} };
    compileFunction(code, ["module", "exports", "require"], { parsingContext: context })(
      module,
      module.exports,
      require,
    );
    return module.exports;
  };
  return { library: run(script), wx, context, run };
}

function requestOver(fetch) {
  let running = 0;
  return ({ url, method, data, header, redirect = "follow", responseType, success, fail }) => {
    const controller = new AbortController();
    let onHeaders;
    const send = async () => {
      assert.ok(++running <= 10, "too many requests at once");
      const response = await fetch(url, { method, body: data, headers: header, redirect, signal: controller.signal });
      const received = Object.fromEntries([...response.headers].map(([name, value]) => [name.toUpperCase(), value]));
      onHeaders?.({ header: received });
      // A redirect ends the request with no further callback.
      if (received.LOCATION) return null;
      controller.signal.throwIfAborted();
      const body = await (responseType === "arraybuffer" ? response.arrayBuffer() : response.text());
      return { statusCode: response.status, header: received, data: body };
    };
    send()
      .finally(() => running--)
      .then(
        (result) => result && success(result),
        ({ message }) => fail({ errMsg: `request:fail ${message}` }),
      );
    return { abort: () => controller.abort(), onHeadersReceived: (listener) => (onHeaders = listener) };
  };
}

/** Starts a mini program and connects it to a register. */
export function connect({ fetch, stored, ...options }) {
  return launch({ fetch, stored }).library.MedProof.connect({ timeoutMs: 60_000, ...options });
}
