import { VerifyError } from "../error.js";
import type { FullClient, FullVerifier } from "../full.js";
import type { Many, Opened, Policy, ProductInfo, Purpose, Reading, Recalled, ScanInfo, Seller } from "../records.js";
import type { Client, Verifier } from "../verifier.js";
import type { Answer, Attempt, LookupPolicy, ManyAnswer, OpenedAnswer, SellerAnswer } from "./answer.js";
import { BEST, type Found, Search, failure, rank, settle } from "./lookup.js";
import { Node, type Reply } from "./node.js";
import { IndexedStorage, type Storage, VolatileStorage } from "./storage.js";

/** What a checker is made of. Its anchor is bytes, or their Base64 in `Options<string>`. */
export interface Options<Anchor = Uint8Array> {
  verifier: Verifier;
  /** No longer needed: every verifier reads bundles. */
  full?: () => Promise<FullVerifier>;
  /** What is trusted. It comes with the page or app, never from a node. */
  anchor: Anchor;
  /** Addresses of nodes. They come with the page or app, never from a scan. */
  nodes: readonly (string | URL)[];
  /** Left out: IndexedDB where there is one. */
  storage?: Storage;
  lookup?: LookupPolicy;
  /** How long one request may take; left out: 4,000 ms. */
  timeoutMs?: number;
  /** The clock of this device, in ms since 1970 UTC. */
  now?: () => number;
  fetch?: typeof fetch;
}

type Either = Options<Uint8Array | string>;

/** Answers scans by the steps of `docs/client.md`. */
export class Checker {
  readonly #options: Either;
  readonly #nodes: Node[];
  readonly #storage: Storage;
  readonly #now: () => number;

  // Programs that name the constructor's type know only this form.
  constructor(options: Options);
  constructor(options: Options<Uint8Array | string>);
  constructor(options: Either) {
    const request = options.fetch ?? ((input, init) => fetch(input, init));
    this.#options = options;
    this.#nodes = options.nodes.map((url) => new Node(url, request, options.timeoutMs ?? 4_000));
    this.#storage = options.storage ?? usual(options);
    this.#now = options.now ?? Date.now;
  }

  /** The answer about one scan; `carried` is a proof, bucket or bundle that was kept, for when no node answers. */
  check(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<Answer> {
    const read = this.#options.verifier.parseScan(scan);
    return this.#storage.alone(() => this.#with((session) => session.one(scan, read, purpose, carried ?? null)));
  }

  /**
   * The answers about several scans, from one proof. Nodes learn exactly which packs. A proof is about 10,000 codes at most; a
   * typed one counts up to four times, for its letter case is open.
   */
  checkMany(scans: readonly string[], purpose: Purpose): Promise<ManyAnswer> {
    return this.#storage.alone(() => this.#with((session) => session.many(scans, purpose)));
  }

  /** The verdict about one scan from what a file or QR code holds, without asking any node. */
  checkCarried(scan: string, purpose: Purpose, proof: Uint8Array): Promise<Answer> {
    const read = this.#options.verifier.parseScan(scan);
    return this.#storage.alone(() => this.#with((session) => session.carriedOnly(scan, read, purpose, proof)));
  }

  /**
   * Names and timeline of one scan, proved. For when somebody wants to read them: nodes learn exactly which pack.
   * `carried` is a bundle that was kept, for when no node answers.
   */
  open(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<OpenedAnswer> {
    const read = this.#options.verifier.parseScan(scan);
    return this.#storage.alone(() => this.#with((session) => session.open(scan, read, purpose, carried ?? null)));
  }

  /**
   * What a product is called, as the first node says that can prove it; null where none can. `code` is that of the product alone,
   * so that nodes learn no pack.
   */
  product(code: string): Promise<ProductInfo | null> {
    return this.#storage.alone(() => this.#with((session) => session.product(code)));
  }

  /**
   * Who recalled a lot, or with null a whole product, when and why, as the first node says that can prove it; null where none can.
   * Nodes learn no pack. The verifier must be that of `@medproof/verify/full`.
   */
  recalled(product: string, lot: string | null): Promise<Recalled | null> {
    return this.#storage.alone(() => this.#with((session) => session.recalled(product, lot)));
  }

  /**
   * Who the seller at a domain is, proved. `domain` is a host name in lower case; nodes learn it, and no pack. The
   * verifier must be that of `@medproof/verify/full`.
   */
  seller(domain: string): Promise<SellerAnswer> {
    return this.#storage.alone(() => this.#with((session) => session.seller(domain)));
  }

  async #with<T>(work: (session: Session) => Promise<T>): Promise<T> {
    const { verifier, anchor } = this.#options;
    const memory = await this.#storage.load().catch(() => undefined);
    const { client, resumed } = resumedFrom(verifier, anchor, memory);
    // What could not be read may be there all the same, with a newer header or a fork: nothing is written over it.
    const save = async (now: Uint8Array) => memory === undefined ? Promise.reject() : this.#storage.save(now);
    const session = new Session(this.#options, client, resumed, shuffled(this.#nodes), { save }, this.#now);
    try {
      return await work(session);
    } finally {
      session.client.free();
    }
  }
}

/** How a scan was read: by the reading that counts, where one does. */
function counted(read: ScanInfo, reading: Reading | null | undefined): ScanInfo {
  return reading ? { result: "read", code: null, readings: [reading] } : read;
}

/** What an earlier visit stored; where that is not there or broken, the anchor. */
function resumedFrom(verifier: Verifier, anchor: Either["anchor"], memory: Uint8Array | null | undefined): { client: Client; resumed: boolean } {
  try {
    if (memory !== undefined) return { client: verifier.client(anchor, memory), resumed: true };
  } catch {
    // It is no memory of this anchor's.
  }
  return { client: verifier.client(anchor), resumed: false };
}

/** One visit to the nodes. */
class Session {
  readonly #attempts: Attempt[] = [];
  #historyShown = false;
  #isAnswered = false;

  constructor(
    readonly options: Either,
    public client: Client,
    readonly resumed: boolean,
    readonly nodes: readonly Node[],
    readonly storage: Pick<Storage, "save">,
    readonly now: () => number,
  ) {}

  async one(scan: string, read: ScanInfo, purpose: Purpose, carried: Uint8Array | null): Promise<Answer> {
    const codes = this.options.verifier.scanCodes(scan);
    const unasked = () => this.client.settle(scan, NOTHING, this.now(), { purpose, mode: "online" }).verdict;
    if (codes.length === 0) return { ...(await this.#common("not-asked")), scan: read, code: null, choices: [], verdict: unasked() };
    await this.#goForward();
    const verdict = unasked();
    if (verdict.axes.trust === "fork") return { ...(await this.#common("answered")), scan: read, code: codes[0] ?? null, choices: [], verdict };
    const search = new Search(this.client, scan, codes, read, purpose, this.now);
    const found = await search.run(this.nodes, this.options.lookup ?? "bucket");
    this.#attempts.push(...search.attempts);
    this.#isAnswered ||= search.isAnswered;
    // A node that was asked exactly has learnt which pack it is, even if another's bucket is the better answer.
    if (found && search.attempts.some(({ asked }) => asked === "proof")) found.lookup = "exact";
    if (found) return this.#answer(scan, read, found, "answered");
    if (this.#isAnswered || !carried) return this.#answer(scan, read, null, this.#isAnswered ? "answered" : "no-answer");
    return this.carriedOnly(scan, read, purpose, carried);
  }

  /** A saved answer is judged by the limits of what is carried. */
  async carriedOnly(scan: string, read: ScanInfo, purpose: Purpose, proof: Uint8Array): Promise<Answer> {
    const judged = this.#judge(scan, proof, { purpose, mode: "carried" });
    return this.#answer(scan, read, { ...judged, node: null, proof, lookup: "carried" }, "no-answer");
  }

  #judge(scan: string, message: Uint8Array, policy: Policy): Pick<Found, "verdict" | "settled"> {
    const type = message[TYPE_AT];
    if (type === BUCKET) return { verdict: this.client.verifyBucket(scan, message, this.now(), policy) };
    const codes = this.options.verifier.scanCodes(scan);
    if (codes.length > 1) {
      const { verdict, ...settled } = settle(this.client, scan, codes, message, this.now(), policy);
      // Else it may be a proof about the scan as it stands alone.
      if (verdict.axes.trust !== "invalid") return { verdict, settled };
    }
    const { client } = this;
    return { verdict: type === BUNDLE ? client.verifyBundle(scan, message, this.now(), policy).verdict : client.verify(scan, message, this.now(), policy) };
  }

  async many(scans: readonly string[], purpose: Purpose): Promise<ManyAnswer> {
    const { verifier } = this.options;
    const read = scans.map((scan) => verifier.parseScan(scan));
    // What cannot be read takes no part in a proof.
    const codes = scans.flatMap((scan) => verifier.scanCodes(scan));
    const judge = (proof: Uint8Array): Many & { scans: ScanInfo[] } => {
      const { settled, contents } = this.client.settleMany([...scans], proof, this.now(), { purpose, mode: "online" });
      return { verdicts: settled.map(({ verdict }) => verdict), contents, scans: read.map((info, at) => counted(info, settled[at]?.reading)) };
    };
    if (codes.length === 0) return { ...(await this.#common("not-asked")), ...judge(NOTHING) };
    await this.#goForward();
    const unasked = judge(NOTHING);
    if (unasked.verdicts.some(({ axes }) => axes.trust === "fork")) return { ...(await this.#common("answered")), ...unasked };
    let best: { many: ReturnType<typeof judge>; node: string; proof: Uint8Array } | null = null;
    for (const node of this.nodes) {
      const reply = await node.proofs(codes, this.client.height());
      const attempt: Attempt = { node: node.url.href, asked: "proof", outcome: "taken" };
      this.#attempts.push(attempt);
      if (reply.result !== "bytes") {
        attempt.outcome = failure(reply);
        continue;
      }
      const many = judge(reply.bytes);
      attempt.outcome = many.verdicts.find((verdict) => verdict.axes.problem)?.axes.problem?.code ?? "taken";
      if (!best || lowestRank(many) > lowestRank(best.many)) best = { many, node: node.url.href, proof: reply.bytes };
      if (lowestRank(best.many) === BEST) break;
    }
    if (best) {
      const { many, ...from } = best;
      return { ...(await this.#common("answered")), ...from, lookup: "exact", ...many };
    }
    return { ...(await this.#common("no-answer")), scans: read, verdicts: null, contents: [] };
  }

  async open(scan: string, read: ScanInfo, purpose: Purpose, carried: Uint8Array | null): Promise<OpenedAnswer> {
    const { client } = this;
    if (read.result !== "read") return { ...(await this.#common("not-asked")), scan: read, opened: null };
    await this.#goForward();
    if (client.verify(scan, NOTHING, this.now(), { purpose, mode: "online" }).axes.trust === "fork") {
      return { ...(await this.#common("answered")), scan: read, opened: null };
    }
    let best: { opened: Opened; node: string | null; proof: Uint8Array } | null = null;
    for (const node of this.nodes) {
      const url = node.url.href;
      const reply = await node.bundle(scan, client.height());
      const attempt: Attempt = { node: url, asked: "bundle", outcome: "taken" };
      this.#attempts.push(attempt);
      if (reply.result !== "bytes") {
        attempt.outcome = failure(reply);
        continue;
      }
      const opened = client.verifyBundle(scan, reply.bytes, this.now(), { purpose, mode: "online" });
      attempt.outcome = opened.verdict.axes.problem?.code ?? opened.refused[0] ?? "taken";
      if (!best || wholeness(opened) > wholeness(best.opened)) best = { opened, node: url, proof: reply.bytes };
      if (wholeness(best.opened) > BEST) break;
    }
    const isCarried = !best && carried?.[TYPE_AT] === BUNDLE;
    if (isCarried) {
      const opened = client.verifyBundle(scan, carried, this.now(), { purpose, mode: "carried" });
      best = { opened, node: null, proof: carried };
    }
    const common = await this.#common(best && !isCarried ? "answered" : "no-answer");
    return { ...common, scan: read, opened: null, ...best, lookup: isCarried ? "carried" : best && "exact" };
  }

  /** A name does not age: nobody is asked for a newer header. */
  product(code: string): Promise<ProductInfo | null> {
    const read = (bundle: Uint8Array) => this.client.verifyBundle(code, bundle, this.now(), { purpose: "holder", mode: "online" }).product;
    return this.#first((node) => node.bundle(code, this.client.height()), read);
  }

  async recalled(product: string, lot: string | null): Promise<Recalled | null> {
    const client = this.#full();
    return this.#first((node) => node.notice(product, lot, client.height()), (notice) => client.verifyNotice(product, lot, notice, this.now()));
  }

  /** The client, if its verifier reads what few need. */
  #full(): FullClient {
    if ("verifySeller" in this.client) return this.client as FullClient;
    throw new TypeError("this needs the verifier of `@medproof/verify/full`");
  }

  /** What the first node proves; another one may prove what this one does not. */
  async #first<T>(ask: (node: Node) => Promise<Reply>, read: (bytes: Uint8Array) => T | null): Promise<T | null> {
    for (const node of this.nodes) {
      const reply = await ask(node);
      if (reply.result !== "bytes") continue;
      let proved: T | null = null;
      try {
        proved = read(reply.bytes);
      } catch {
        // It proves nothing.
      }
      await this.storage.save(this.client.memory()).catch(() => undefined);
      if (proved) return proved;
    }
    return null;
  }

  async seller(domain: string): Promise<SellerAnswer> {
    const client = this.#full();
    const judge = (bundle: Uint8Array) => client.verifySeller(domain, bundle, this.now(), { purpose: "buyer", mode: "online" });
    const unasked = judge(NOTHING);
    if (unasked.trust === "not-checked") return { ...(await this.#common("not-asked")), seller: unasked };
    await this.#goForward();
    const seller = judge(NOTHING);
    if (seller.trust === "fork") return { ...(await this.#common("answered")), seller };
    let best: { seller: Seller; node: string; proof: Uint8Array } | null = null;
    for (const node of this.nodes) {
      const url = node.url.href;
      const reply = await node.seller(domain, client.height());
      const attempt: Attempt = { node: url, asked: "seller", outcome: "taken" };
      this.#attempts.push(attempt);
      if (reply.result !== "bytes") {
        attempt.outcome = failure(reply);
        continue;
      }
      const seller = judge(reply.bytes);
      attempt.outcome = seller.problem?.code ?? seller.reason ?? "taken";
      if (!best || outranks(seller, best.seller)) best = { seller, node: url, proof: reply.bytes };
      const isNow = seller.info !== null && (seller.height ?? 0n) >= client.height();
      if (isNow || seller.trust === "fork") break;
    }
    return { ...(await this.#common(best ? "answered" : "no-answer")), seller: null, ...best, lookup: best && "exact" };
  }

  /** Asks every node for its newest header: whoever hides it is outvoted by one that does not. */
  async #goForward(): Promise<void> {
    const [from, size] = [this.client.height(), this.client.historySize()];
    const asked = this.nodes.map(async (node) => ({ node, reply: await node.updates(from, size) }));
    for (const { node, reply } of await Promise.all(asked)) {
      const outcome = reply.result === "bytes" ? this.#advance(reply.bytes) : failure(reply);
      this.#attempts.push({ node: node.url.href, asked: "update", outcome });
    }
  }

  #advance(update: Uint8Array): string {
    try {
      const advanced = this.client.advance(update, this.now());
      this.#historyShown ||= advanced.history_shown;
      return "taken";
    } catch (cause) {
      return cause instanceof VerifyError ? cause.code : "verifier.failed";
    }
  }

  async #answer(scan: string, read: ScanInfo, found: Found | null, network: Answer["network"]): Promise<Answer> {
    const { settled, ...judged } = found ?? {};
    const [first = null] = read.result === "read" ? this.options.verifier.scanCodes(scan) : [];
    const { reading = null, code = first, choices = [] } = settled ?? {};
    return { ...(await this.#common(network)), scan: counted(read, reading), code, choices, verdict: null, ...judged };
  }

  /** Stores what is trusted now. Only then may an answer be shown: a restart cannot bring an older trust back. */
  async #common(network: Answer["network"]): Promise<Omit<Answer, "scan" | "code" | "choices" | "verdict">> {
    const stored = await this.storage.save(this.client.memory()).then(() => true, () => false);
    return {
      network,
      node: null,
      proof: null,
      lookup: null,
      historyShown: this.#historyShown,
      stored,
      resumed: this.resumed,
      fork: this.client.fork(),
      attempts: this.#attempts,
    };
  }
}

/** What the worst of the verdicts that were asked for weighs. */
function lowestRank({ verdicts }: Many): number {
  const asked = verdicts.filter(({ axes }) => axes.trust !== "not-checked");
  return asked.reduce((lowest, verdict) => Math.min(lowest, rank(verdict)), BEST);
}

/** As `rank`; of two alike, more where no part was refused. */
function wholeness({ verdict, refused }: Opened): number {
  return rank(verdict) + (refused.length === 0 ? 0.5 : 0);
}

/** A fork before all; a proof that holds the domain before one that does not; of several the newest, and one that is proved. */
function outranks(one: Seller, other: Seller): boolean {
  const weight = ({ trust, info }: Seller) => (trust === "fork" ? 3 : info ? 2 : trust === "quorum" ? 1 : 0);
  const [left, right] = [weight(one), weight(other)];
  if (left !== right) return left > right;
  const [height, before] = [one.height ?? 0n, other.height ?? 0n];
  return height === before ? one.proved && !other.proved : height > before;
}

const NOTHING = new Uint8Array();

/** The type of a message is its fifth byte. */
const TYPE_AT = 4;
const BUCKET = 7;
const BUNDLE = 12;

function usual({ verifier, anchor }: Either): Storage {
  if (!globalThis.indexedDB) return new VolatileStorage();
  const client = verifier.client(anchor);
  const storage = new IndexedStorage(client.anchor().fingerprint);
  client.free();
  return storage;
}

/** Another order each time, so that no node is asked about everything. */
function shuffled<T>(items: readonly T[]): T[] {
  const order = items.map((item) => ({ item, at: crypto.getRandomValues(new Uint32Array(1))[0] ?? 0 }));
  return order.sort((left, right) => left.at - right.at).map(({ item }) => item);
}
