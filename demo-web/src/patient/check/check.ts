import type { Assessment, Replies } from "@medproof/verify/answer";
import type { Pack } from "../packs.js";
import type { Asked, Start, Told, Wording } from "./calls.js";
import type { Calls } from "./check_worker.js";

/** The verifier did not start, or ended: part of the page is missing or was changed. */
export class NotStarted extends Error {}

type OnVerdict = ((early: Assessment) => void) | undefined;
type AfterWording<Call extends keyof Calls> = Parameters<Calls[Call]> extends [Wording, ...infer Rest] ? Rest : never;

/** Asks the worker that checks. Its first use starts it. */
export class Check {
  readonly #start: () => Promise<Start>;
  readonly #waiting = new Map<number, { resolve: (value: unknown) => void; reject: (cause: Error) => void; onVerdict: OnVerdict }>();
  readonly #wording: () => Promise<Wording>;
  #worker: Promise<Worker> | undefined;
  #shown: Promise<unknown> | undefined;
  #last = 0;

  /** `start` gets the trust file and the nodes' addresses. */
  constructor(start: () => Promise<Start>, wording: () => Promise<Wording>) {
    this.#start = start;
    this.#wording = wording;
  }

  readonly about = () => this.#ask("about", []) as ReturnType<Calls["about"]>;
  readonly read = (scan: string) => this.#ask("read", [scan]) as ReturnType<Calls["read"]>;
  readonly message = (text: string) => this.#ask("message", [text]) as ReturnType<Calls["message"]>;
  readonly leaflet = (...values: Parameters<Calls["leaflet"]>) => this.#ask("leaflet", values) as ReturnType<Calls["leaflet"]>;
  readonly leafletPicture = (hash: string) => this.#ask("leafletPicture", [hash]) as ReturnType<Calls["leafletPicture"]>;
  readonly check = async (scan: string, options: Partial<Replies> & { proof?: Uint8Array }, stored: Pack | Pick<Pack, "proof"> | null, onVerdict?: OnVerdict) =>
    this.#ask("check", [await this.#wording(), scan, options, stored], onVerdict) as ReturnType<Calls["check"]>;
  readonly reply = this.#worded("reply");
  readonly assess = this.#worded("assess");
  readonly assessBatch = this.#worded("assessBatch");
  readonly searchRecalls = this.#worded("searchRecalls");
  readonly several = this.#worded("several");
  readonly assessSaved = this.#worded("assessSaved");
  readonly recheckSaved = this.#worded("recheckSaved");

  /** Returns a function that makes `call` in the page's current language. */
  #worded<Call extends keyof Calls>(call: Call) {
    return (...values: AfterWording<Call>) => this.#wording().then((wording) => this.#ask(call, [wording, ...values])) as ReturnType<Calls[Call]>;
  }

  async #ask(call: keyof Calls, values: unknown[], onVerdict?: OnVerdict): Promise<unknown> {
    try {
      return await this.#askOnce(call, values, onVerdict);
    } catch (cause) {
      if (!(cause instanceof NotStarted)) throw cause;
      // A part did not arrive. On a first visit without a connection it may be saved by now, for a worker that starts anew.
      return this.#askOnce(call, values, onVerdict);
    }
  }

  async #askOnce(call: keyof Calls, values: unknown[], onVerdict: OnVerdict): Promise<unknown> {
    this.#worker ??= this.#begin();
    const worker = await this.#worker.catch((cause) => {
      // The next attempt may succeed: the network was away.
      this.#worker = undefined;
      throw new NotStarted(String(cause));
    });
    const asked: Asked = { id: ++this.#last, call, values };
    return new Promise((resolve, reject) => {
      this.#waiting.set(asked.id, { resolve, reject, onVerdict });
      worker.postMessage(asked);
    });
  }

  async #begin(): Promise<Worker> {
    await this.#shown;
    const start = await this.#start();
    const worker = new Worker(new URL("./check_worker.ts", import.meta.url), { type: "module" });
    const end = (why: string) => {
      removeEventListener("pagehide", leave);
      worker.terminate();
      this.#worker = undefined;
      for (const { reject } of this.#waiting.values()) reject(new NotStarted(why));
      this.#waiting.clear();
    };
    // Firefox freezes the worker of a page in its back/forward cache even within a transaction, which then blocks the saved
    // medicines for every later page. Interrupted calls are repeated if this page comes back.
    const leave = () => {
      this.#shown = new Promise((resolve) => addEventListener("pageshow", resolve, { once: true }));
      end("the page was left");
    };
    addEventListener("pagehide", leave);
    worker.addEventListener("message", ({ data }: MessageEvent<Told>) => {
      if ("fault" in data && !data.isStarted) return end(data.fault);
      const waiting = this.#waiting.get(data.id);
      if ("early" in data) return waiting?.onVerdict?.(data.early);
      this.#waiting.delete(data.id);
      if ("fault" in data) waiting?.reject(new Error(data.fault));
      else waiting?.resolve(data.value);
    });
    worker.addEventListener("error", () => end("the worker did not start"));
    worker.postMessage(start);
    return worker;
  }
}
