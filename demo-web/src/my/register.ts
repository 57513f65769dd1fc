import { type Assessment, Assessor } from "@medproof/verify/answer";
import type { Catalogue } from "@medproof/verify/explain";
import { Checker, IndexedStorage, VolatileStorage } from "@medproof/verify/flow";
import { anchor } from "../shared/hospital/trust.js";
import { verifier } from "../shared/verifier.js";
import { visit } from "./visit.js";

/** Checks distinct codes, and returns the answers by code. */
export async function checkCodes(assessor: Assessor, codes: string[]): Promise<Map<string, Assessment>> {
  const found = new Map<string, Assessment>();
  for (let from = 0; from < codes.length; from += AT_ONCE) {
    const part = codes.slice(from, from + AT_ONCE);
    const { answers } = await assessor.checkMany(part, { purpose: "holder" });
    answers.forEach((answer, index) => found.set(part[index] ?? "", answer));
  }
  return found;
}

/** Creates the assessor for the patient's medicines. */
export const hospitalAssessor = async (language: string, messages: Catalogue): Promise<Assessor> => new Assessor({ ...(await options()), language, messages });

/** Creates the checker for their leaflets. */
export const hospitalChecker = async (): Promise<Checker> => new Checker(await options());

/** Returns options that store nothing, and ask only this hospital's node, which already knows who has the packs. */
async function options() {
  const [ready, trusted] = await Promise.all([verifier(), anchor()]);
  const client = ready.client(trusted);
  const storage = new Unwritten(new IndexedStorage(client.anchor().fingerprint, client.chainKey()));
  client.free();
  return { verifier: ready, anchor: trusted, nodes: [location.origin], storage, fetch: asVisitor };
}

/** A node answers a patient about more packs than an unknown address, which others may share. No other request says who asks. */
const asVisitor: typeof fetch = (input, init) => {
  const [request, here] = [new Request(input, init), visit()];
  if (here && request.url === `${location.origin}/v1/proofs`) request.headers.set("authorization", `Bearer ${here.token}`);
  return fetch(request);
};

/** Goes on from what this device knows of the register, and writes nothing there: it would name the patient's packs. */
class Unwritten extends VolatileStorage {
  readonly #kept: IndexedStorage;

  constructor(kept: IndexedStorage) {
    super();
    this.#kept = kept;
  }

  override async load(): Promise<Uint8Array | null> {
    // A browser that stores nothing for a page has nothing to go on from.
    return (await super.load()) ?? this.#kept.load().catch(() => null);
  }
}

/** A node answers anybody about so many packs at a time whose serial numbers can be guessed. */
const AT_ONCE = 50;
