import { type Question, Reply } from "../glue/medproof_wasm.js";
import { abortable } from "./abortable.js";

/** The outcome of a request. The verifier consumes a `Reply`, so each caller makes its own. */
export interface Received {
  toReply: () => Reply;
  /** The time of `performance.now()` at which a busy node wants to be asked again. */
  retryAtMs?: number | undefined;
}

/** Sends the verifier's requests over HTTP. It trusts no response, and limits the size and duration of each. */
export class Transport {
  readonly timeoutMs: number;
  readonly #fetch: typeof fetch;
  readonly #reportsOffline: boolean;
  readonly #apiKeys: Map<string, string>;
  #redirect: RequestRedirect | undefined;

  constructor(request: typeof fetch, timeoutMs: number, reportsOffline: boolean, apiKeys: Map<string, string>) {
    this.#reportsOffline = reportsOffline;
    this.#fetch = request;
    this.timeoutMs = timeoutMs;
    this.#apiKeys = apiKeys;
  }

  /** Sends one request. The promise never rejects. */
  async send({ node, url, body, most_bytes: maxBytes }: Question, stop?: AbortSignal): Promise<Received> {
    const { signal, extend, cancel, abort } = deadline(
      this.timeoutMs * Math.ceil((body?.length ?? 1) / BYTES_PER_TIMEOUT),
    );
    stop?.addEventListener("abort", abort);
    const key = this.#apiKeys.get(node);
    const headers: Record<string, string> = key ? { authorization: `Bearer ${key}` } : {};
    const init = body
      ? {
          method: "POST",
          body: new TextDecoder().decode(body),
          headers: { ...headers, "content-type": "application/json" },
        }
      : { headers: { ...headers, accept: `*/*, ${REFUSAL}` } };
    this.#redirect ??= redirectMode(url);
    try {
      const response = await abortable(
        this.#fetch(new URL(url), { ...init, ...PRIVATE, redirect: this.#redirect, signal }),
        signal,
      );
      if (isRedirect(response)) {
        abort();
        return broken("network");
      }
      if (!response.ok || response.headers.get("content-type") === REFUSAL) return await refusal(response);
      const isLarge = ["v1/leaflets/", "v1/safety"].some((path) => url.startsWith(node + path));
      const bytes = await readBody(response, maxBytes, isLarge ? extend : undefined);
      return bytes ? { toReply: () => Reply.answered(bytes) } : broken("too-large");
    } catch {
      if (!signal.aborted) return broken(this.#reportsOffline && isOffline() ? "offline" : "network");
      if (stop?.aborted !== true) timeoutCounts.set(node, (timeoutCounts.get(node) ?? 0) + 1);
      return broken("timeout");
    } finally {
      stop?.removeEventListener("abort", abort);
      cancel();
    }
  }
}

/** Starts a timeout. A large download may `extend` it whenever data arrives, up to `MAX_TIMEOUTS` times its length. */
function deadline(timeoutMs: number): { signal: AbortSignal } & Record<"extend" | "cancel" | "abort", () => void> {
  const controller = new AbortController();
  const endMs = performance.now() + timeoutMs * MAX_TIMEOUTS;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const cancel = (): void => {
    clearTimeout(timer);
  };
  const abort = (): void => {
    controller.abort(new DOMException("the request timed out", "TimeoutError"));
  };
  const extend = (): void => {
    const leftMs = endMs - performance.now();
    cancel();
    if (leftMs > 0) timer = setTimeout(abort, Math.min(timeoutMs, leftMs, MAX_TIMER_MS));
    else abort();
  };
  extend();
  return { signal: controller.signal, extend, cancel, abort };
}

/** The number of timeouts for each node, across all checkers of this page. */
const timeoutCounts = new Map<string, number>();

/** Starts to watch for timeouts. The returned function lists the nodes that have had one since. */
export function watchTimeouts(): () => string[] {
  const before = new Map(timeoutCounts);
  return () => [...timeoutCounts].filter(([node, count]) => count !== before.get(node)).map(([node]) => node);
}

/** Returns a node's base URL with a final slash. Throws unless it is HTTP or HTTPS. */
export function baseUrl(address: string | URL): string {
  const { protocol, origin, pathname } = new URL(address);
  if (!/^https?:$/.test(protocol)) throw new TypeError(`a node's address begins with https, not ${protocol}`);
  return origin + pathname.replace(/\/?$/, "/");
}

/** Reads the whole body, or returns null if it is longer than `maxBytes`. */
async function readBody(response: Response, maxBytes: number, onData?: () => void): Promise<Uint8Array | null> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  const reader = response.body?.getReader();
  while (reader) {
    const { done, value } = await reader.read();
    if (done) break;
    onData?.();
    length += value.length;
    if (length > maxBytes) {
      await reader.cancel();
      return null;
    }
    chunks.push(value);
  }
  const whole = new Uint8Array(length);
  let offset = 0;
  for (const chunk of chunks) {
    whole.set(chunk, offset);
    offset += chunk.length;
  }
  return whole;
}

const broken = (cause: string): Received => ({ toReply: () => Reply.broken(cause) });

async function refusal(response: Response): Promise<Received> {
  const { type, bits, status: statedStatus } = await readProblem(response);
  const code = typeof type === "string" ? type : null;
  const status = response.ok && isSmallCount(statedStatus) ? statedStatus : response.status;
  return {
    toReply: () => Reply.refused(status, code, isSmallCount(bits) ? bits : null),
    retryAtMs: status === 429 || status === 503 ? retryTime(response.headers.get("retry-after") ?? "") : undefined,
  };
}

/** Reads `Retry-After`, which has seconds or a date (RFC 9110 section 10.2.3). */
function retryTime(header: string): number | undefined {
  const waitMs = /^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now();
  return Number.isNaN(waitMs) ? undefined : performance.now() + Math.min(Math.max(waitMs, MIN_PAUSE_MS), MAX_PAUSE_MS);
}

/** Reads a problem document. A refusal without one is still a refusal. */
async function readProblem(response: Response): Promise<Record<string, unknown>> {
  try {
    const bytes = await readBody(response, MAX_PROBLEM_BYTES);
    return { ...(JSON.parse(new TextDecoder().decode(bytes ?? undefined)) as object) };
  } catch {
    return {};
  }
}

/** Returns a mode that follows no redirect. workerd refuses `error`. */
function redirectMode(url: string): RequestRedirect {
  try {
    return new Request(url, { redirect: "error" }).redirect;
  } catch {
    return "manual";
  }
}

const isRedirect = ({ type, status }: Response): boolean =>
  type === "opaqueredirect" || (status >= 300 && status < 400);

const isOffline = (): boolean => (globalThis as Partial<typeof globalThis>).navigator?.onLine === false;

const isSmallCount = (value: unknown): value is number => typeof value === "number" && value === (value & 0xffff);

/** Request options that identify no visitor and bypass caches. */
const PRIVATE: RequestInit = {
  credentials: "omit",
  referrerPolicy: "no-referrer",
  cache: "no-store",
  mode: "cors",
};

/**
 * The media type of a refused bucket request that has the status 200. Such refusals are part of a successful check, and browsers
 * log every 4xx response as an error.
 */
const REFUSAL = "application/vnd.medproof.refusal+json";

const MAX_PROBLEM_BYTES = 64 * 1024;
/** About 1,000 codes. A proof for more of them gets more time. */
const BYTES_PER_TIMEOUT = 50_000;
const MIN_PAUSE_MS = 1_000;
/** A longer pause would keep recalls from the device. */
const MAX_PAUSE_MS = 60_000;
const MAX_TIMEOUTS = 30;
/** Longer timers fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;
