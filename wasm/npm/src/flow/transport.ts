import { type Question, Reply } from "../glue/medproof_wasm.js";
import { abortable } from "./abortable.js";

/** Sends the verifier's requests over HTTP. It trusts no response, and limits the size and duration of each. */
export class Transport {
  readonly #fetch: typeof fetch;
  readonly #timeoutMs: number;
  readonly #reportsOffline: boolean;

  constructor(request: typeof fetch, timeoutMs: number, reportsOffline = false) {
    this.#reportsOffline = reportsOffline;
    this.#fetch = request;
    this.#timeoutMs = timeoutMs;
  }

  /** Sends one request. The promise never rejects. */
  async send({ node, url, body, most_bytes: maxBytes }: Question, stop?: AbortSignal): Promise<Reply> {
    const { signal, extend, cancel, abort } = deadline(this.#timeoutMs);
    stop?.addEventListener("abort", abort);
    const init = body
      ? { method: "POST", body: new TextDecoder().decode(body), headers: { "content-type": "application/json" } }
      : { headers: { accept: `*/*, ${REFUSAL}` } };
    try {
      const response = await abortable(
        this.#fetch(new URL(url), { ...init, ...PRIVATE, redirect: redirectMode(url), signal }),
        signal,
      );
      if (isRedirect(response)) {
        abort();
        return Reply.broken("network");
      }
      if (!response.ok || response.headers.get("content-type") === REFUSAL) return await refusal(response);
      const isLarge = ["v1/leaflets/", "v1/safety"].some((path) => url.startsWith(node + path));
      const bytes = await readBody(response, maxBytes, isLarge ? extend : undefined);
      return bytes ? Reply.answered(bytes) : Reply.broken("too-large");
    } catch {
      if (!signal.aborted) return Reply.broken(this.#reportsOffline && isOffline() ? "offline" : "network");
      if (stop?.aborted !== true) timeoutCounts.set(node, (timeoutCounts.get(node) ?? 0) + 1);
      return Reply.broken("timeout");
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

async function refusal(response: Response): Promise<Reply> {
  const { type, bits, status } = await readProblem(response);
  const code = typeof type === "string" ? type : null;
  return Reply.refused(
    response.ok && isSmallCount(status) ? status : response.status,
    code,
    isSmallCount(bits) ? bits : null,
  );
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
const MAX_TIMEOUTS = 30;
/** Longer timers fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;
