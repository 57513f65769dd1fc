import type { Policy, Purpose, Verdict, Verifier } from "@medproof/verify";
import type { Answer } from "@medproof/verify/flow";

/** The answer about one pack for each purpose. */
export type Answers = Record<Purpose, Answer>;

type Client = ReturnType<Verifier["client"]>;

/**
 * Judges the proof of a holder's answer for the other purposes, without another request.
 * `ask` runs only if `client` cannot verify that proof, as in a browser that stores nothing.
 */
export async function forEveryPurpose(
  client: Client,
  scan: string,
  holder: Answer,
  ask: (purpose: Purpose) => Promise<Answer>,
): Promise<Answers> {
  const answerFor = async (purpose: Purpose): Promise<Answer> => {
    const { verdict, proof, lookup } = holder;
    // The purpose only matters for something that is registered.
    if (!proof || verdict?.axes.identifier !== "registered") return holder;
    const judged = judge(client, scan, proof, { purpose, mode: lookup === "carried" ? "carried" : "online" });
    return judged.axes.trust === verdict.axes.trust ? { ...holder, verdict: judged } : ask(purpose);
  };
  return {
    holder,
    buyer: await answerFor("buyer"),
    dispenser: await answerFor("dispenser"),
    receiver: await answerFor("receiver"),
  };
}

function judge(client: Client, scan: string, proof: Uint8Array, policy: Policy): Verdict {
  const now = Date.now();
  if (proof[TYPE_OFFSET] === BUCKET) return client.verifyBucket(scan, proof, now, policy);
  if (proof[TYPE_OFFSET] === BUNDLE) return client.verifyBundle(scan, proof, now, policy).verdict;
  const { verdict } = client.settle(scan, proof, now, policy);
  // A saved proof may cover only the literal reading of an ambiguous scan.
  return verdict.axes.trust === "invalid" ? client.verify(scan, proof, now, policy) : verdict;
}

const TYPE_OFFSET = 4;
const BUCKET = 7;
const BUNDLE = 12;
