import { type Calls, isEnd } from "../shared/hospital/node.js";
import { TabMemory } from "../shared/hospital/tab_memory.js";
import type { Returned } from "./single.js";
import { forgetToken, keepToken, token } from "./token.js";

/** What the node gives to whoever logs in. */
export interface Begun {
  token: string;
  renewal: string;
  name: string;
  is_initial: boolean;
}

/** A name with its password, a badge, or what the house's login service sent back. */
export type Shown = { name: string; password: string } | { badge: string } | Returned;

type Message = { is: "asked" | "left" } | { is: "told"; token: string; renewal: string; replaces?: string };

/** The session of whoever logged in. It lasts while somebody works, and other tabs have it, too. */
export class Session {
  readonly #node: Calls;
  readonly #over: () => void;
  readonly #memory = new TabMemory("medproof-renewal");
  readonly #tabs = new BroadcastChannel("medproof-console");
  #told: () => void = () => undefined;
  #activeMs = Date.now();
  #renewedMs = Date.now();

  /** `over` is called when the session has ended here, or came from another tab. */
  constructor(node: Calls, over: () => void) {
    [this.#node, this.#over] = [node, over];
    for (const kind of ["keydown", "pointerdown"]) addEventListener(kind, () => (this.#activeMs = Date.now()), { capture: true, passive: true });
    this.#tabs.addEventListener("message", ({ data }: MessageEvent<Message>) => this.#hear(data));
    setInterval(() => void this.#tend().catch(() => undefined), TEND_MS);
  }

  /** Whether somebody logged in, and did not come by a link. */
  get isOn(): boolean {
    return this.#memory.get() !== null;
  }

  async begin(shown: Shown): Promise<Begun> {
    const begun = await this.#node.ask<Begun>("/v1/login", shown);
    this.#keep(begun);
    return begun;
  }

  /** Changes the password and logs in with it, in every tab. If that login fails, the next call leads to the login form. */
  async changePassword(name: string, password: string, chosen: string): Promise<void> {
    const replaces = this.#memory.get();
    await this.#node.post("/v1/login/password", { name, password, new: chosen });
    const begun = await this.begin({ name, password: chosen }).catch(() => undefined);
    if (begun && replaces !== null) this.#tell({ is: "told", token: begun.token, renewal: begun.renewal, replaces });
  }

  /** Takes over the session of another tab in which somebody works; whether there is one. */
  async find(): Promise<boolean> {
    const told = new Promise<void>((resolve) => (this.#told = resolve));
    this.#tell({ is: "asked" });
    await Promise.race([told, new Promise((resolve) => setTimeout(resolve, PATIENCE_MS))]);
    // A busy tab answers late: whoever waits at the login then need not log in.
    this.#told = this.#over;
    return token() !== null;
  }

  /** Ends the session, in every tab. */
  end(): void {
    const renewal = this.#memory.get();
    this.forget();
    if (renewal === null) return;
    this.#tell({ is: "left" });
    void this.#node.post("/v1/login/renew", { renewal, end: true }).catch(() => undefined);
  }

  /** Forgets it here. */
  forget(): void {
    this.#memory.forget();
    forgetToken();
  }

  #keep({ token, renewal }: Pick<Begun, "token" | "renewal">): void {
    keepToken(token);
    this.#memory.set(renewal);
    this.#renewedMs = this.#activeMs = Date.now();
  }

  #tell(message: Message): void {
    this.#tabs.postMessage(message);
  }

  #hear(message: Message): void {
    const [own, renewal] = [token(), this.#memory.get()];
    if (message.is === "asked" && own !== null && renewal !== null && !this.#isIdle) this.#tell({ is: "told", token: own, renewal });
    if (message.is === "told" && own === null) {
      this.#keep(message);
      this.#told();
    }
    if (message.is === "told" && message.replaces === renewal) this.#keep(message);
    if (message.is === "left" && renewal !== null) {
      this.forget();
      this.#over();
    }
  }

  get #isIdle(): boolean {
    return Date.now() - this.#activeMs > IDLE_MS;
  }

  /** Renews what is used, and ends what nobody uses. */
  async #tend(): Promise<void> {
    const renewal = this.#memory.get();
    if (renewal === null) return;
    if (this.#isIdle) {
      this.forget();
      // Somebody may work in another tab.
      if (!(await this.find())) this.#over();
    } else if (Date.now() - this.#renewedMs > RENEWED_MS) {
      await this.#renew(renewal);
    }
  }

  /** Renews the session. If the node has ended it, the screen must not stay open. */
  async #renew(renewal: string): Promise<void> {
    const renewed = await this.#node.ask<Begun>("/v1/login/renew", { renewal }).catch((cause: unknown) => {
      if (!isEnd(cause)) throw cause;
    });
    // The user may have logged out or in meanwhile.
    if (this.#memory.get() !== renewal) return;
    if (renewed) return this.#keep(renewed);
    this.forget();
    this.#over();
  }
}

const TEND_MS = 30_000;
const IDLE_MS = 900_000;
const RENEWED_MS = 600_000;

/** Other tabs answer at once. */
const PATIENCE_MS = 150;
