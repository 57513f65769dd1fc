import { type Answered, type Calls, Refusal } from "../shared/hospital/node.js";

/** A pack or case to which something was not done, and why. */
export interface Refused {
  code: string;
  why: Answered;
}

/** Does something to many packs and cases. What is refused is left out and answered; all else is done. */
export async function toMany(node: Calls, path: string, codes: string[]): Promise<Refused[]> {
  const answers = await node.change(path, codes).then(async (answer) => ((await answer.json()) as { items: Answered[] }).items, (cause: unknown) => {
    // All of them were refused, each for its own reason.
    if (cause instanceof Refusal && cause.isFinal && cause.told.items) return cause.told.items;
    throw cause;
  });
  return codes.flatMap((code, at) => (isDone(answers[at]) ? [] : [{ code, why: answers[at] ?? {} }]));
}

/** Returns true if the ledger has the item (200), or the node keeps it for the ledger (202). */
const isDone = (answer: Answered | undefined): boolean => answer?.status === 200 || answer?.status === 202;
