// Calls of the node that this page came from.

/** What the node says about a refusal, in its own sentences. */
export interface Told {
  code: string;
  title: string;
  detail: string;
  next: string;
  /** The ledger contract that refused or failed. */
  contract?: number;
  /** True if the node accepts the request once the user has confirmed it. */
  isConfirmable?: boolean;
  /** The IDs of the prescriptions that a refused dispensing was compared with. */
  prescriptions?: string[];
  /** The medicine that needs a second person. */
  product?: string;
  /** The batches that the second person must check. */
  goods?: { product: string; lot: string | null; quantity: { text_en: string; text_zh: string } | null }[];
  /** The base units that a prescription still allows. */
  availableUnits?: number;
  /** The index of the request's line that was refused. */
  item?: number;
  /** What became of each thing, where the call was about many. */
  items?: Answered[];
}

/** What became of one thing among many; it was done if its `status` is 200 or 202. */
export type Answered = Partial<Record<"type" | "title" | "detail" | "next", string>> & { status?: number; contract?: number; is_confirmable?: boolean };

/** Who the token says that somebody is. */
export interface Me {
  subject: string;
  /** The number of the organisation that they act for. */
  member: number;
  roles: string[];
  member_roles: string[];
  purpose: string | null;
}

/** The node refused. */
export class Refusal extends Error {
  readonly status: number;
  readonly told: Told;

  constructor(status: number, told: Told) {
    super(told.code);
    [this.status, this.told] = [status, told];
  }

  /** Whether the same call would be refused again, whoever makes it: the node did nothing, and will not. */
  get isFinal(): boolean {
    const isAboutCaller = /^$|^(access|token)\.|^request\.(slow|broken|key-in-use)$/.test(this.told.code);
    return this.status < 500 && this.status !== 401 && this.status !== 429 && !isAboutCaller;
  }
}

/** Whether the node takes the token no longer. */
export const isEnd = (cause: unknown): boolean => cause instanceof Refusal && cause.status === 401;

/** No answer came. A change that was asked for may have been made. */
export class Silence extends Error {
  readonly isChange: boolean;

  constructor(cause: unknown, isChange: boolean) {
    super(String(cause));
    this.isChange = isChange;
  }
}

/** What the page asks the node. */
export class Calls {
  readonly #language: () => string;
  readonly #token: () => string | null;

  constructor(language: () => string, token: () => string | null) {
    [this.#language, this.#token] = [language, token];
  }

  async get<T>(path: string): Promise<T> {
    return (await (await this.#call(path, {})).json()) as T;
  }

  /** The bytes of a message of this media type. */
  async message(path: string, type: string): Promise<Uint8Array<ArrayBuffer>> {
    return new Uint8Array(await (await this.#call(path, { headers: { accept: type } })).arrayBuffer());
  }

  /** Asks with a JSON body; nothing is changed. */
  async ask<T>(path: string, body: unknown): Promise<T> {
    return (await (await this.#call(path, posted(JSON.stringify(body), "application/json"))).json()) as T;
  }

  async #call(path: string, { headers, ...more }: RequestInit): Promise<Response> {
    const token = this.#token();
    const said = { accept: "application/json", ...headers, "accept-language": this.#language(), ...(token && { authorization: `Bearer ${token}` }) };
    const silence = (cause: unknown) => {
      throw new Silence(cause, false);
    };
    const answer = await fetch(path, { ...more, headers: said, credentials: "omit", cache: "no-store", signal: AbortSignal.timeout(PATIENCE_MS) }).catch(silence);
    // A connection may break off within an answer: until all of it is here, nobody was answered.
    await answer.clone().arrayBuffer().catch(silence);
    if (!answer.ok) throw new Refusal(answer.status, toldIn(await answer.json().catch(() => null)));
    return answer;
  }
}

const posted = (body: BodyInit, type: string) => ({ method: "POST", body, headers: { "content-type": type } });

/** A problem as RFC 9457 has it, or as FHIR has it. */
export function toldIn(answer: unknown): Told {
  const { type, title, detail, next, contract, issue, item, items, prescriptions, product, goods, available_units: availableUnits, is_confirmable: isConfirmable } = (answer ?? {}) as Answered & { issue?: Issue[]; item?: number; items?: Answered[]; prescriptions?: string[]; product?: string; goods?: Told["goods"]; available_units?: number };
  const [first] = issue ?? [];
  if (first) return { code: first.details?.coding?.[0]?.code ?? "", title: first.details?.text ?? "", detail: first.diagnostics ?? "", next: "" };
  return { code: type ?? "", title: title ?? "", detail: detail ?? "", next: next ?? "", ...(contract !== undefined && { contract }), ...(item !== undefined && { item }), ...(items && { items }), ...(prescriptions && { prescriptions }), ...(product && { product }), ...(goods && { goods }), ...(availableUnits && { availableUnits }), ...(isConfirmable && { isConfirmable }) };
}

interface Issue {
  details?: { text?: string; coding?: { code?: string }[] };
  diagnostics?: string;
}

const PATIENCE_MS = 30_000;
