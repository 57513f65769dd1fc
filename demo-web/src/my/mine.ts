import type { Assessment, Assessor } from "@medproof/verify/answer";
import { loadFindings } from "../shared/hospital/batches.js";
import { type Entry, wasGiven } from "../shared/hospital/fhir.js";
import { type Calls, isEnd } from "../shared/hospital/node.js";
import type { Findings } from "./findings.js";
import { type Records, recordsOf } from "./records.js";
import { checkCodes } from "./register.js";

/** What this page knows of the patient who is here, in memory alone. */
export class Mine {
  readonly patient: string;
  readonly #node: Calls;
  #records: Promise<Records> | undefined;
  /** Packs that could not be checked: they are asked about first. */
  #missed: string[] = [];
  #findings: Findings["records"] = new Map();
  /** The last records and warnings that arrived. They stay while the hospital does not answer. */
  #lastRecords: Records | undefined;
  readonly #warnings = new Map<string, Assessment>();

  constructor(node: Calls, patient: string) {
    [this.#node, this.patient] = [node, patient];
  }

  /** Fetched once in a visit: each time is written down in who had the data. */
  records(): Promise<Records> {
    this.#records ??= recordsOf((path) => this.#node.get(path), this.patient).then((all) => (this.#lastRecords = given(all)), (cause: unknown) => {
      this.#records = undefined;
      if (this.#lastRecords && !isEnd(cause)) return this.#lastRecords;
      throw cause;
    });
    return this.#records;
  }

  /** Asks the register about the packs. Only warnings are kept: a recall may have come since any other answer. */
  async packs(assessor: Assessor, codes: string[]): Promise<Map<string, Assessment>> {
    // A node answers about so many in a minute.
    const scans = [...new Set([...this.#missed.filter((code) => codes.includes(code)), ...codes])];
    const packs = await checkCodes(assessor, scans).catch(() => new Map<string, Assessment>());
    this.#missed = [...new Set([...this.#missed, ...scans])].filter((scan) => packs.get(scan)?.source !== "node");
    for (const scan of scans) {
      const [answer, earlier] = [packs.get(scan), this.#warnings.get(scan)];
      if (answer?.source !== "node" && answer?.tone !== "bad" && earlier) packs.set(scan, earlier);
      else if (answer?.tone === "bad" || answer?.tone === "warn") this.#warnings.set(scan, answer);
      else this.#warnings.delete(scan);
    }
    return packs;
  }

  /** Asks the hospital about `entries`. If it does not answer, its earlier warnings stay. */
  async findings(entries: Entry[]): Promise<Findings> {
    try {
      const records = await loadFindings(entries, (request) => this.#node.ask("/v1/my/batches", request));
      this.#findings = new Map([...this.#findings, ...records]);
      return { records, isCurrent: true };
    } catch (cause) {
      if (isEnd(cause)) throw cause;
      return { records: this.#findings, isCurrent: false };
    }
  }

  /** What is asked for next is asked anew. */
  renew(): void {
    this.#records = undefined;
  }
}

/** Without what never happened. */
const given = ({ patient, medicines, vaccines }: Records): Records =>
  ({ patient, medicines: medicines.filter(wasGiven), vaccines: vaccines.filter(wasGiven) });
