import * as argument from "../arguments.js";
import { attempt, problem, VerifyError } from "../error.js";
import type { Catalogue } from "../explain.js";
import { abortable } from "../flow/abortable.js";
import type { Answer, LeafletAnswer, LeafletOptions, SellerAnswer } from "../flow/answer.js";
import { environmentOf } from "../flow/environment.js";
import { checkSeller, fetchLeaflet, fetchPicture } from "../flow/lookups.js";
import { baseUrl } from "../flow/transport.js";
import * as wasm from "../glue/medproof_wasm.js";
import type { ScanInfo } from "../records.js";
import { withKnownWarnings } from "./known_state.js";
import { languageTag, type Locale, localeOf } from "./locale.js";
import { type Report, runCheck } from "./run.js";
import { Sessions } from "./shared_session.js";
import type {
  Assessment,
  AssessorOptions,
  CheckedMany,
  CheckOptions,
  Choice,
  ChoiceKind,
  GivenReplies,
  Overview,
  RecallGrounds,
  RecallQuery,
  RecallSearch,
  Rechecked,
  RequestOptions,
  SavedVerdict,
  Stored,
} from "./types.js";

/**
 * A connection to one register. Get it from `MedProof.connect`.
 *
 * An unreadable code, a lying node and a network failure are answers with the tone `cannot-tell`. Calls throw a
 * `VerifyError` only for wrong arguments or a full queue. Calls that overlap share their header and equal requests.
 */
export class Assessor {
  readonly #options: AssessorOptions;
  readonly #locale: Locale;
  #sessions: Sessions;
  #reports = new WeakMap<object, Report>();

  constructor(options: AssessorOptions) {
    argument.connection(options);
    this.#options = options;
    this.#locale = localeOf(options.language, options.messages);
    this.#sessions = new Sessions(environmentOf(options, true));
    options.verifier.client(options.anchor).free();
  }

  /** The BCP 47 tag of the answers. */
  get language(): string {
    return languageTag(this.#options.language);
  }

  /** The texts that answers use. `@medproof/verify/messages` has the whole catalogue. */
  get messages(): Catalogue {
    return this.#options.messages;
  }

  /** Reads a code without checking it. */
  parseScan(scan: string): ScanInfo {
    return this.#options.verifier.parseScan(scan);
  }

  /** Checks a scanned or typed code. */
  async check(scan: string, options: CheckOptions = {}): Promise<Assessment> {
    argument.options(options, `${REPLIES} signal mode facts proof savedProof onVerdict`);
    const { facts, onVerdict } = options;
    const proof = argument.optional(options.proof, argument.bytes);
    const savedProof = argument.optional(options.savedProof, argument.bytes);
    const answer = ([report]: Report[]): Assessment => this.#assess({ facts: report?.facts, replies: options }, report);
    const onDecided =
      onVerdict &&
      ((reports: Report[]): void => {
        onVerdict(answer(reports));
      });
    return answer((await runCheck(this.#sessions, [{ scan, facts, proof, savedProof }], options, onDecided)).reports);
  }

  /** Applies one of the answer's `question.choices` or `alternatives`. Asks the nodes again if the check is old. */
  async reply(answer: Assessment, choice: Choice | ChoiceKind, options: RequestOptions = {}): Promise<Assessment> {
    argument.options(options, "signal mode");
    const { replies, scan } = findChoice(answer, choice);
    const report = this.#reports.get(answer);
    const mode = options.mode ?? report?.mode ?? (replies.saved ? "anonymous" : "standard");
    if (scan !== null) return this.check(scan, { ...replies, ...options, mode });
    const replied = this.#assess({ ...this.#latest(answer), replies }, report);
    if (!replied.needsRecheck) return replied;
    const earlier = { facts: answer.facts, savedProof: report?.evidence.proof };
    return this.check(answer.scan, { ...replies, ...options, ...earlier, mode });
  }

  /** Checks up to 10,000 codes with one proof. Nodes learn which packs they are. */
  async checkMany(scans: readonly string[], options: GivenReplies & RequestOptions = {}): Promise<CheckedMany> {
    argument.options(options, `${REPLIES} signal mode`);
    const items = argument.list(scans).map((scan) => ({ scan }));
    const mode = options.mode ?? "together";
    const { reports, contents } = await runCheck(this.#sessions, items, { ...options, mode });
    const checked = reports.map(({ facts }) => ({ facts, replies: options }));
    return { ...this.#assessMany(checked, reports), contents };
  }

  /**
   * Checks saved medicines for recalls without naming a pack to a node. Store the new answers in place of the old.
   * Even without any, it updates the device's list of all recalls, so that later checks warn offline.
   */
  async recheck(saved: readonly Stored[], options: RequestOptions = {}): Promise<Rechecked> {
    argument.options(options, "signal mode");
    const items = argument.list(saved).map(({ scan, facts, knownTo }) => {
      if (typeof scan !== "string") throw new VerifyError(problem("argument.saved"));
      return { scan, facts, knownTo: typeof knownTo === "string" ? baseUrl(knownTo) : null };
    });
    const replies = saved.map((stored) => ({ ...stored.replies, saved: true }));
    const { reports } = await runCheck(this.#sessions, items, { ...options, mode: options.mode ?? "anonymous" });
    const checked = reports.map(({ facts }, index) => ({ facts, replies: replies[index] }));
    return { ...this.#assessMany(checked, reports), changes: reports.map(({ change }) => change) };
  }

  /** Updates the device's list of all recalls, unless the mode is `offline`, and searches it. No node learns the query. */
  async searchRecalls(query: RecallQuery = {}, options: RequestOptions = {}): Promise<RecallSearch> {
    argument.options(query, "name batch limit");
    argument.options(options, "signal mode");
    return this.#sessions.run(async (session) => {
      if (options.mode !== "offline") await runCheck(session, [], { ...options, mode: "anonymous" });
      const { client } = await abortable(session.client, options.signal);
      return attempt(() => wasm.searchRecalls(client.inner, query, this.#locale, this.#nowMs()));
    }, options.signal);
  }

  /** Fetches the leaflet for an answer's product and batch, by default in its language. Nodes learn no batch or pack. */
  async leaflet(answer: Stored, options: LeafletOptions = {}): Promise<LeafletAnswer> {
    argument.options(options, "language market lot saved signal");
    const { scan, item } = this.assess(answer);
    const { language = this.language, lot = this.#reports.get(answer)?.verdicts[0]?.axes.lot_ledger ?? item?.batch } =
      options;
    return fetchLeaflet(this.#sessions.environment, scan, { ...options, language, lot });
  }

  /** Fetches one of a leaflet's `pictures`, or returns null. Fetch all of them, or nodes can infer the batch. */
  async leafletPicture(hash: string, options: Pick<RequestOptions, "signal"> = {}): Promise<Uint8Array | null> {
    argument.options(options, "signal");
    return fetchPicture(this.#sessions.environment, hash, options.signal);
  }

  /** Checks whether an admitted hospital or pharmacy sells at `domain`, a lowercase host name. */
  async seller(domain: string, options: Pick<RequestOptions, "signal"> = {}): Promise<SellerAnswer> {
    argument.options(options, "signal");
    return checkSeller(this.#sessions.environment, domain, options.signal);
  }

  /** Returns the typed cause and risk of an answer's `recall`, or of one of its `recalledBatches`. */
  recallGrounds(answer: Stored, batch?: string | null): RecallGrounds {
    return attempt(() =>
      wasm.recallGrounds({ ...answer, batch: batch ?? (answer as Partial<Assessment>).recall?.batch }),
    );
  }

  /** Decides an answer whose code names no batch for the printed one, without any request. Throws `argument.batch` for other text. */
  assessBatch(stored: Stored, batch: string): Assessment {
    return attempt(() => wasm.assessBatch({ ...this.#latest(stored), batch }, this.#locale, this.#nowMs()));
  }

  /** Decides a stored answer again at the current time, without any request. Green expires, or yields to a recall verified since. */
  assess(stored: Stored): Assessment {
    return this.#assess(this.#latest(stored), this.#reports.get(stored));
  }

  /** Decides several stored answers again, and sums them up. */
  assessMany(stored: readonly Stored[]): Overview {
    const reports = argument.list(stored).map((one) => this.#reports.get(one));
    return this.#assessMany(withKnownWarnings(this.#sessions.environment, stored), reports);
  }

  /** Converts a saved verdict to `facts`. Its warnings stay, and a good verdict is green again after the next check. */
  importSaved(saved: SavedVerdict): string {
    return attempt(() => wasm.importSaved(saved));
  }

  /** Returns the proof, verdict and requests behind an answer, or null for a copy or a stored answer. */
  evidence(answer: Assessment): Answer | null {
    const report = this.#reports.get(answer);
    return report ? { ...report.evidence, verdict: report.verdicts[PURPOSES.indexOf(answer.purpose)] ?? null } : null;
  }

  /** Returns the same connection with other texts. */
  withLanguage(language: string, messages: Catalogue): Assessor {
    const other = new Assessor({ ...this.#options, language, messages });
    other.#sessions = this.#sessions;
    other.#reports = this.#reports;
    return other;
  }

  #latest(stored: Stored): Stored {
    return withKnownWarnings(this.#sessions.environment, [stored])[0] ?? stored;
  }

  #assess(stored: object, report: Report | undefined): Assessment {
    const answer = attempt(() => wasm.assess(stored, this.#locale, this.#nowMs()));
    if (report) this.#reports.set(answer, report);
    return answer;
  }

  #assessMany(items: readonly object[], reports: (Report | undefined)[]): Overview {
    const overview = attempt(() => wasm.assessMany({ items }, this.#locale, this.#nowMs()));
    for (const [index, answer] of overview.answers.entries()) {
      const report = reports[index];
      if (report) this.#reports.set(answer, report);
    }
    return overview;
  }

  #nowMs(): bigint {
    return argument.milliseconds(this.#sessions.environment.now());
  }
}

/** Resolves a choice. A kind must name exactly one, so readings are chosen by their object. */
function findChoice(answer: Partial<Assessment> | undefined, choice: Partial<Choice> | string | undefined): Choice {
  if (typeof choice === "object" && choice.replies) return choice as Choice;
  for (const offered of [answer?.question?.choices, answer?.alternatives]) {
    const [found, second] = offered?.filter(({ kind }) => kind === choice) ?? [];
    if (found && !second) return found;
  }
  throw new VerifyError(problem("argument.choice"));
}

const PURPOSES = ["holder", "buyer", "dispenser", "receiver"];
const REPLIES = "purpose confirmedDate denied typed compared saved expectedProduct hospital";
