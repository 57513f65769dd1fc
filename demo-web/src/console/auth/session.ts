// The login session. It is renewed while somebody works, ends when idle, and is shared with the browser's other tabs.

import { TabMemory } from "../../shared/hospital/tab_memory.js";
import { api, apiEvents, body, Refusal, type Schema } from "../api/client.js";
import { takeProviderResponse } from "./openid.js";
import { parseToken, tokenStore } from "./token.js";

/** The state of the session. `generation` changes with each login. */
export interface SessionState {
  status: "none" | "active" | "expired";
  generation: number;
  hasInitialPassword: boolean;
}

interface Tokens {
  token: string;
  renewal: string;
}

type TabMessage = { type: "request" } | { type: "logout" } | ({ type: "session"; replaces?: string } & Tokens);

class Session {
  readonly #renewal = new TabMemory("medproof-renewal");
  readonly #tabs = new BroadcastChannel("medproof-console");
  readonly #listeners = new Set<() => void>();
  #state: SessionState = { status: "none", generation: 0, hasInitialPassword: false };
  #activeMs = Date.now();
  #renewedMs = Date.now();

  readonly state = (): SessionState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** True after a login to an account, and false for a token link. */
  get hasAccount(): boolean {
    return this.#renewal.get() !== null;
  }

  /** Takes the session from a token link, the OpenID provider, this tab's storage or another tab. */
  async start(): Promise<void> {
    this.#listen();
    tokenStore.forgetOld(MAX_AWAY_MS);
    this.#takeLink();
    const response = takeProviderResponse();
    if (response) return this.login(response);
    if (tokenStore.get() !== null) return this.#activate();
    this.#renewal.forget();
    await this.#askOtherTabs();
  }

  async login(credentials: Schema<"Login">): Promise<void> {
    const created = await body(api.POST("/v1/login", { body: credentials }));
    this.adopt(created, created.is_initial && "password" in credentials);
  }

  /** Continues a session that the node has just started. */
  adopt(created: Tokens, hasInitialPassword = false): void {
    this.#save(created);
    noteInitialPassword(hasInitialPassword);
    this.#activate();
  }

  loginWithToken(token: string): void {
    this.#renewal.forget();
    tokenStore.set(token);
    this.#activate();
  }

  /** Changes the password, which ends the account's sessions, and logs in again in every tab. */
  async changePassword(name: string, password: string, chosen: string): Promise<void> {
    const replaces = this.#renewal.get();
    await api.POST("/v1/login/password", { body: { name, password, new: chosen } });
    const created = await body(api.POST("/v1/login", { body: { name, password: chosen } })).catch(() => undefined);
    if (!created) return this.#end("expired");
    this.adopt(created);
    if (replaces !== null) this.#post({ type: "session", token: created.token, renewal: created.renewal, replaces });
  }

  /** Ends the session in every tab. */
  logout(): void {
    const renewal = this.#renewal.get();
    this.#end("none");
    if (renewal === null) return;
    this.#post({ type: "logout" });
    api.POST("/v1/login/renew", { body: { renewal, end: true } }).catch(() => undefined);
  }

  #listen(): void {
    for (const type of ["keydown", "pointerdown"])
      addEventListener(type, () => this.#noteActivity(), { capture: true, passive: true });
    addEventListener("popstate", (event) => {
      if (!this.#takeLink()) return;
      event.stopImmediatePropagation();
      location.reload();
    });
    apiEvents.addEventListener("unauthorized", () => this.#end("expired"));
    this.#tabs.addEventListener("message", ({ data }: MessageEvent<TabMessage>) => this.#receive(data));
    setInterval(() => void this.#tick().catch(() => undefined), TICK_MS);
  }

  #noteActivity(): void {
    // Timers stop while a computer sleeps, so the key that wakes it may come before the next tick.
    if (this.#isIdle) void this.#tick();
    this.#activeMs = Date.now();
  }

  /** Removes a token from the address, where it would stay in the history. Returns true if there was one. */
  #takeLink(): boolean {
    if (!location.hash.startsWith("#token=")) return false;
    const token = parseToken(location.hash);
    history.replaceState(null, "", location.pathname);
    this.#renewal.forget();
    if (token) tokenStore.set(token);
    else tokenStore.forget();
    return true;
  }

  async #askOtherTabs(): Promise<void> {
    this.#post({ type: "request" });
    await new Promise((resolve) => setTimeout(resolve, TAB_TIMEOUT_MS));
  }

  #receive(message: TabMessage): void {
    const [token, renewal] = [tokenStore.get(), this.#renewal.get()];
    if (message.type === "request" && token !== null && renewal !== null && !this.#isIdle)
      this.#post({ type: "session", token, renewal });
    if (message.type === "logout" && renewal !== null) this.#end("none");
    if (message.type === "session" && (token === null || message.replaces === renewal)) {
      this.#save(message);
      this.#activate();
    }
  }

  async #tick(): Promise<void> {
    const renewal = this.#renewal.get();
    if (renewal === null) return;
    if (this.#isIdle) {
      this.#end("expired");
      // Somebody may be working in another tab.
      await this.#askOtherTabs();
    } else if (Date.now() - this.#renewedMs > RENEW_AFTER_MS) {
      await this.#renew(renewal);
    }
  }

  async #renew(renewal: string): Promise<void> {
    const renewed = await body(api.POST("/v1/login/renew", { body: { renewal, end: false } })).catch(
      (error: unknown) => {
        if (!(error instanceof Refusal && error.status === 401)) throw error;
      },
    );
    // The user may have logged out or in meanwhile.
    if (this.#renewal.get() !== renewal) return;
    if (renewed) this.#store(renewed);
    else this.#end("expired");
  }

  get #isIdle(): boolean {
    return Date.now() - this.#activeMs > IDLE_TIMEOUT_MS;
  }

  #save(tokens: Tokens): void {
    this.#store(tokens);
    this.#activeMs = Date.now();
  }

  #store({ token, renewal }: Tokens): void {
    tokenStore.set(token);
    this.#renewal.set(renewal);
    this.#renewedMs = Date.now();
  }

  #activate(): void {
    const hasInitialPassword = this.hasAccount && localStorage.getItem(INITIAL_PASSWORD_KEY) !== null;
    this.#publish({ status: "active", generation: this.#state.generation + 1, hasInitialPassword });
  }

  #end(status: "none" | "expired"): void {
    tokenStore.forget();
    this.#renewal.forget();
    this.#publish({ ...this.#state, status });
  }

  #publish(state: SessionState): void {
    this.#state = state;
    for (const listener of this.#listeners) listener();
  }

  #post(message: TabMessage): void {
    this.#tabs.postMessage(message);
  }
}

/** Remembers across reloads and tabs that the user must still change the password. */
function noteInitialPassword(isInitial: boolean): void {
  if (isInitial) localStorage.setItem(INITIAL_PASSWORD_KEY, "true");
  else localStorage.removeItem(INITIAL_PASSWORD_KEY);
}

const INITIAL_PASSWORD_KEY = "medproof-initial-password";
const TICK_MS = 30_000;
const IDLE_TIMEOUT_MS = 900_000;
const RENEW_AFTER_MS = 600_000;
const TAB_TIMEOUT_MS = 150;
/** A browser can restore a closed tab with its storage. After this time the token is dropped. */
const MAX_AWAY_MS = 60_000;

/** The session of this tab. */
export const session = new Session();
