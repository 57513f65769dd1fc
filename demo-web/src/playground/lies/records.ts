// Lies about what is recorded.

import type { Answer } from "../answer.js";
import { unsigned } from "../message/cursor.js";
import { type Message, fieldOf, fieldsOf, readProof } from "../message/proof.js";
import { type End, LEAF, NOTHING, bitAt } from "../message/state.js";
import { joined, numbered, tagged, written } from "./bytes.js";
import { type Tree, exchanged, hashOf, treeOf, written as treeBytes } from "./tree.js";

/** Everything that has a state is active. */
export function sayFine(answer: Answer): Answer {
  const message = readProof(answer.proof);
  return { ...answer, proof: statesOf(message).reduce((proof, { start }) => written(proof, start, [ACTIVE]), answer.proof) };
}

/** The record with the worst state is not sent. Its hash is, so that all others still fit. */
export function hideWorst(answer: Answer): Answer {
  const message = readProof(answer.proof);
  const [worst] = statesOf(message).sort((one, other) => Number(other.value) - Number(one.value));
  const told = message.state.ends.find(({ kind, value }) => kind === LEAF && worst && value.byteOffset - answer.proof.byteOffset === worst.start - BEFORE_STATE);
  return told ? without(answer, message, [told]) : answer;
}

/**
 * The pack's record is nowhere. This is the best forgery of absence that there is: in its place stands a fork that has the
 * record on the side where nobody looks. A careless check would find that the hashes fit.
 */
export function denyPack(answer: Answer): Answer {
  const message = readProof(answer.proof);
  const { ends } = message.state;
  const pack = ends.find(({ kind, value }) => kind === LEAF && value[1] === PACK);
  if (!pack) return answer;
  const [hidden, depth] = [hashOf(pack), pack.depth + 1];
  const nothing: End = { kind: NOTHING, depth, path: prefixOf(pack.path, depth), value: new Uint8Array() };
  const fork = bitAt(pack.path, pack.depth) ? { left: hidden, right: nothing } : { left: nothing, right: hidden };
  // Whoever believes that there is no pack asks for no batch and no member.
  const product = ends.filter(({ kind, value }) => kind === LEAF && value[1] === PRODUCT);
  const rest = ends.filter((end) => end !== pack && !product.includes(end));
  return without(answer, message, rest, new Map([[pack, fork]]));
}

/** A record is made up for a serial number that has none; it says what another pack's does. */
export function inventPack(answer: Answer, { fine }: { fine: Answer | null }): Answer {
  const message = readProof(answer.proof);
  const model = fine && readProof(fine.proof).state.ends.find(({ kind, value }) => kind === LEAF && value[1] === PACK);
  const path = packPath(message);
  const place = message.state.ends.find((end) => end.kind !== LEAF && isUnder(path, end));
  if (!model || !place) return answer;
  return without(answer, message, [], new Map([[place, { ...model, depth: place.depth, path }]]));
}

/** The proof with only the hashes of some ends, and other trees in place of others. */
function without(answer: Answer, { state, stateAt }: Message, hidden: End[], instead = new Map<End, Tree>()): Answer {
  for (const end of hidden) instead.set(end, hashOf(end));
  const tree = exchanged(treeOf(state), (end) => instead.get(end) ?? end);
  return { ...answer, proof: joined(answer.proof.subarray(0, stateAt), treeBytes(tree)) };
}

function statesOf(message: Message) {
  return (["product", "lot", "pack", "unit", "retired"] as const).flatMap((group) => fieldsOf(message, group, "state"));
}

/** Where the pack's record must lie (`docs/reference/format.md`, section 5). */
function packPath(message: Message): Uint8Array {
  const chain = fieldOf(message, "header", "chain").bytes;
  // The first byte says what is asked about: a pack.
  const identity = fieldOf(message, "question", "key").bytes.subarray(1);
  const product = identity.subarray(0, 2 + (identity[1] ?? 0));
  const owner = tagged("medproof owner", chain, [TRADE_ITEMS], product);
  const whole = tagged("medproof path", chain, [TRADE_ITEMS, PACKS], identity);
  const start = (BigInt(TRADE_ITEMS) << 28n) | (unsigned(owner.subarray(0, 3)) << 4n) | BigInt(PACKS);
  return joined(numbered(start, 4), whole.subarray(0, 28));
}

function isUnder(path: Uint8Array, { path: other, depth }: End): boolean {
  return Array.from({ length: depth }, (_, at) => at).every((at) => bitAt(path, at) === bitAt(other, at));
}

function prefixOf(path: Uint8Array, depth: number): Uint8Array {
  return path.map((byte, at) => byte & (0xff00 >> Math.max(0, Math.min(8, depth - 8 * at))));
}

const ACTIVE = 1;
const PRODUCT = 1;
const PACK = 4;
/** Version and type of a leaf stand before its state. */
const BEFORE_STATE = 2;
const TRADE_ITEMS = 0;
const PACKS = 2;
