// Requests to the node that serves the console. A failure is thrown as `Refusal` or, without a response, as `Silence`.

import createClient from "openapi-fetch";
import { Refusal, Silence, toldIn } from "../../shared/hospital/node.js";
import { tokenStore } from "../auth/token.js";
import { currentLanguage } from "../i18n/language.js";
import { askCountersigner, type Subject } from "./countersigner.js";
import { takesIdempotencyKey } from "./operations.js";
import type { components, paths } from "./schema.js";

export { Refusal, Silence };

/** A type of the API, by its name in `/openapi.json`. */
export type Schema<Name extends keyof components["schemas"]> = components["schemas"][Name];

/** The typed client. */
export const api = createClient<paths>({ baseUrl: location.origin, fetch: (pending) => send(pending) });

/** Returns the body of a response of the typed client. */
export async function body<T>(pending: Promise<{ data?: T }>): Promise<NonNullable<T>> {
  const { data } = await pending;
  if (data === undefined || data === null) throw new Silence("the response has no body", false);
  return data;
}

/** Sends a request that the typed client cannot express: FHIR, uploads and downloads. */
export function request(path: string, init: RequestInit = {}, onPart?: PartListener): Promise<Response> {
  return send(new Request(path, init), onPart);
}

/** A function that gets each part of a response's body as it arrives. */
export type PartListener = (part: Uint8Array) => void;

/** Returns true if the node warns that a contract quarantined some of the request's packs. */
export const hasQuarantined = (response: Response): boolean => hasWarning(response, "quarantined-by-contract");

/** Returns true if the node warns that its backup does not have the recall or erasure yet. */
export const isNotBackedUp = (response: Response): boolean => hasWarning(response, "not-backed-up");

/** Returns true if a response has this warning. */
export const hasWarning = ({ headers }: Response, warning: Schema<"RequestWarning">): boolean =>
  (headers.get("medproof-warning") ?? "").split(/,\s*/).includes(warning);

/**
 * Dispatches `unauthorized` when the node no longer accepts the token, `quarantined`, `not-backed-up` and `unidentified`
 * for those warnings, and `badge-refused` for a scan that is not a second person's badge.
 */
export const apiEvents = new EventTarget();

/** The warnings about goods that were just moved or ordered. Each is also an event. */
export const DOUBTS = [
  "unidentified-medicine",
  "recall-reported",
  "suspect-pack",
  "custody-gap",
  "shipped-without-order",
  "returned-without-order",
  "returned-past-supplier",
  "repeated-entry",
  "repeated-order",
] as const;

/** The requests whose pages leave those warnings to the frame. */
const DOUBTED_PATHS =
  /^\/v1\/(packs\/|purchase-orders|dispensings\/(return|undo)|stock\/(move|ship|return|write-off|customer-return|holds))/;

/** Idempotency keys of the changes whose outcome is unknown. A retry reuses the key, so the node acts only once. */
const pendingKeys = new Map<string, string>();

async function send(request: Request, onPart?: PartListener): Promise<Response> {
  const token = tokenStore.get();
  const { pathname } = new URL(request.url);
  const isLogin = pathname.startsWith("/v1/login");
  if (!request.headers.has("accept")) request.headers.set("accept", "application/json");
  request.headers.set("accept-language", currentLanguage());
  if (token !== null && !isLogin) request.headers.set("authorization", `Bearer ${token}`);
  const change = isLogin ? undefined : await addIdempotencyKey(request, pathname);
  try {
    const response = await (request.headers.has(KEY_HEADER)
      ? fetchCountersigned(request)
      : fetchWhole(request, onPart));
    if (change) pendingKeys.delete(change);
    if (hasQuarantined(response)) apiEvents.dispatchEvent(new Event("quarantined"));
    if (isNotBackedUp(response)) apiEvents.dispatchEvent(new Event("not-backed-up"));
    if (DOUBTED_PATHS.test(pathname)) {
      for (const doubt of DOUBTS) if (hasWarning(response, doubt)) apiEvents.dispatchEvent(new Event(doubt));
    }
    return response;
  } catch (error) {
    if (change && error instanceof Refusal && error.isFinal) pendingKeys.delete(change);
    const isCurrentToken = !isLogin && token !== null && token === tokenStore.get();
    if (isCurrentToken && error instanceof Refusal && error.status === 401)
      apiEvents.dispatchEvent(new Event("unauthorized"));
    throw error;
  }
}

/** Adds a key to a change that has none, and returns the change's entry in `pendingKeys`. */
async function addIdempotencyKey(request: Request, pathname: string): Promise<string | undefined> {
  if (request.method !== "POST" || request.headers.has(KEY_HEADER) || !(await takesIdempotencyKey(pathname)))
    return undefined;
  const change = `${request.url}\n${await request.clone().text()}`;
  const key = pendingKeys.get(change) ?? randomKey();
  pendingKeys.set(change, key);
  request.headers.set(KEY_HEADER, key);
  return change;
}

/** Sends a request, and repeats it with a second person's credentials if the node asks for them. */
async function fetchCountersigned(request: Request): Promise<Response> {
  let needed: Refusal | undefined;
  for (;;) {
    try {
      return await fetchWhole(request.clone());
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (error.told.code === "request.countersigner-needed") needed = error;
      else if (!needed || !/^access\.(countersigner|login-wait)$/.test(error.told.code)) throw error;
      if (request.headers.get(COUNTERSIGNER_HEADER)?.startsWith("badge="))
        apiEvents.dispatchEvent(new Event("badge-refused"));
      const subject = {
        told: needed.told,
        path: new URL(request.url).pathname,
        body: (await request.clone().json()) as Subject["body"],
      };
      const credentials = await askCountersigner(subject, error === needed ? undefined : error);
      if (credentials === undefined) throw needed;
      request.headers.set(COUNTERSIGNER_HEADER, credentials);
    }
  }
}

async function fetchWhole(request: Request, onPart?: PartListener): Promise<Response> {
  const isChange = request.headers.has(KEY_HEADER) || ["PUT", "DELETE"].includes(request.method);
  const hasFiles =
    request.headers.get("content-type") === "application/octet-stream" ||
    FILE_OPERATIONS.includes(`${request.method} ${new URL(request.url).pathname}`);
  const timeout = hasFiles ? FILE_TIMEOUT_MS : TIMEOUT_MS;
  let response: Response;
  try {
    response = await fetch(request, { credentials: "omit", cache: "no-store", signal: AbortSignal.timeout(timeout) });
    // A connection can break in the middle of a body, which counts as no response.
    await response.clone().body?.pipeTo(new WritableStream({ write: onPart ?? ((): void => undefined) }));
  } catch (error) {
    throw new Silence(error, isChange);
  }
  if (!response.ok) throw new Refusal(response.status, toldIn(await response.json().catch(() => null)));
  return response;
}

/** Returns a new idempotency key. `crypto.randomUUID` is missing where a hospital serves its pages without TLS. */
export function randomKey(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

const KEY_HEADER = "idempotency-key";
const COUNTERSIGNER_HEADER = "medproof-countersigner";
const TIMEOUT_MS = 30_000;
const FILE_TIMEOUT_MS = 900_000;

/** Operations that transfer megabytes without being a plain upload. */
const FILE_OPERATIONS = [
  "POST /v1/leaflets",
  "POST /v1/leaflets/preview",
  "GET /v1/leaflets/original",
  "GET /v1/sales/export",
];
