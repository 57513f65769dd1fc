// Runs the sample: its scripts in the model of the runtime, its templates in WeChat's compiler and component simulator.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { compileFunction } from "node:vm";
import { transformSync } from "esbuild";
import { launch } from "./runtime.js";

export const project = join(import.meta.dirname, "../../../../mobile-bindings/wechat");
/** The options of a test that uses a `Phone`. */
export const simulated = {
  timeout: 120_000,
  skip: process.arch !== "x64" && "WeChat's template compiler needs x86-64",
};
const root = join(project, "miniprogram");
const { pages } = JSON.parse(readFileSync(join(root, "app.json")));

const tool = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "tools.js"));
const { window } = new (tool("jsdom").JSDOM)();
const { document, Event, CustomEvent, TouchEvent } = window;
Object.assign(globalThis, { window, document, Event, CustomEvent, TouchEvent });
// The compiled templates read this.
window.__webview_engine_version__ = 0.02;
const simulate = tool("miniprogram-simulate");
let templateOf;

/** Copies data as WeChat does on its way from a script to a template. */
const asJson = (data) => JSON.parse(JSON.stringify(data));

/** A phone with the sample open on its first page. */
export class Phone {
  /** The callbacks of the running intervals. */
  intervals = new Set();
  #stack = [];
  #modules = new Map();
  #definition;
  #runtime;

  constructor({ fetch, stored, language = "en", ...register }) {
    templateOf ??= compileFunction(tool("miniprogram-compiler").wxmlToJs(root))();
    const globals = {
      App: (app) => (this.app = app),
      Component: (definition) => (this.#definition = definition),
      setInterval: (callback) => this.intervals.add(callback) && callback,
      clearInterval: (callback) => this.intervals.delete(callback),
    };
    this.#runtime = launch({ fetch, stored, globals });
    this.wx = Object.assign(this.#runtime.wx, {
      getAppBaseInfo: () => ({ language }),
      pageScrollTo() {},
      navigateTo: ({ url }) => this.#open(url.slice(1)),
      navigateBack: () => this.#stack.pop().instance.onUnload?.(),
      reLaunch: ({ url }) => {
        while (this.page) this.wx.navigateBack();
        this.wx.navigateTo({ url });
      },
    });
    Object.assign(this.require("register").register, register);
    this.require("app");
    this.#open(pages[0]);
  }

  get page() {
    return this.#stack.at(-1);
  }

  get text() {
    return this.page.dom.textContent;
  }

  /** The colour class of the answer's panel. */
  get tone() {
    return this.page.dom.querySelector(".verdict")?.classList[1];
  }

  /** Sends an event to an element, and waits for any check that it starts. */
  async send(selector, event = "tap", detail = {}) {
    this.page.querySelector(selector).dispatchEvent(event, { detail });
    do await simulate.sleep(1);
    while (this.page.data.isBusy);
  }

  /** Scans a code. Like WeChat, it reads Data Matrix only if asked to. */
  scan(result) {
    this.wx.scanCode = async ({ scanType }) => {
      assert.ok(scanType.includes("datamatrix"));
      return { result, scanType: "DATA_MATRIX" };
    };
    return this.send("#scan");
  }

  /** Loads one of the sample's modules, once. */
  require(path) {
    if (!this.#modules.has(path)) this.#modules.set(path, this.#run(path));
    return this.#modules.get(path);
  }

  #run(path) {
    const { code } = transformSync(readFileSync(join(root, `${path}.ts`)), { loader: "ts", format: "cjs" });
    const { run, library } = this.#runtime;
    return run(code, (name) =>
      name === "@medproof/verify/wechat" ? library : this.require(join(dirname(path), name)),
    );
  }

  #open(path) {
    assert.ok(pages.includes(path), path);
    this.#run(path);
    const { data, methods } = this.#definition;
    const page = simulate.render(simulate.load({ data: asJson(data), methods, template: templateOf(`${path}.wxml`) }));
    const setData = page.instance.setData.bind(page.instance);
    Object.defineProperty(page.instance, "setData", { value: (change) => setData(asJson(change)) });
    page.attach(document.createElement("div"));
    this.#stack.push(page);
    page.instance.onLoad();
  }
}
