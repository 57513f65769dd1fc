// Checks the blocks and events on screen against the page's trust anchor.

import { type Verifier, VerifyError } from "@medproof/verify";
import { anchor } from "../../../shared/hospital/trust.js";
import { verifier } from "../../../shared/verifier.js";
import { api, body, request } from "../../api/client.js";
import { type Block, type LedgerEvent, loadBlock } from "./queries.js";
import {
  anchorHeader,
  fromHex,
  type Header,
  parseHeader,
  rootFromInclusion,
  sha256,
  tag,
  uint,
  updateHeaders,
} from "./wire.js";

/** The result of a check. Only `verified` means yes. */
export type Outcome =
  | { status: "verified"; fingerprint: string }
  | { status: "mismatch" | "tooOld"; height: number }
  | { status: "untrusted" | "needsHttps" };

/** The headers that the verifier has accepted. */
interface Trust {
  verifier: Verifier;
  fingerprint: string;
  anchor: Header;
  handOvers: Header[];
  newest: Header;
}

/** Verifies `blocks` with their first events, and `events` with their blocks. */
export async function verify(blocks: readonly Block[], events: readonly LedgerEvent[]): Promise<Outcome> {
  if (!isSecureContext) return { status: "needsHttps" };
  const heights = new Set(
    events.map(({ height }) => height).filter((height) => !blocks.some((block) => block.height === height)),
  );
  const all = [...blocks, ...(await Promise.all([...heights].map(loadBlock)))];
  const trust = await loadTrust();
  if (!trust) return { status: "untrusted" };
  for (const block of all) {
    const status = await checkBlock(trust, block).catch(ifMalformed("mismatch" as const));
    if (status !== "verified") return { status, height: block.height };
  }
  const shown = [...events, ...blocks.flatMap((block) => block.events)];
  const query = { size: String(trust.newest.logSize), indexes: shown.map(({ index }) => index).join(",") };
  const { proofs } =
    shown.length > 0 ? await body(api.GET("/v1/ledger/inclusions", { params: { query } })) : { proofs: [] };
  for (const [position, event] of shown.entries()) {
    const block = all.find(({ height }) => height === event.height);
    const isValid = block && (await isInBlock(trust, event, block, proofs[position] ?? []).catch(ifMalformed(false)));
    if (!isValid) return { status: "mismatch", height: event.height };
  }
  return { status: "verified", fingerprint: trust.fingerprint };
}

/** Lets the verifier follow the validators' signatures from the anchor to the newest header. Returns null if it refuses. */
async function loadTrust(): Promise<Trust | null> {
  const [ready, anchorBytes] = await Promise.all([verifier(), anchor()]);
  const client = ready.client(anchorBytes);
  try {
    const response = await request(`/v1/updates?from=${client.height()}`, {
      headers: { accept: "application/vnd.medproof.update" },
    });
    const update = new Uint8Array(await response.arrayBuffer());
    client.advance(update, Date.now());
    return {
      verifier: ready,
      fingerprint: client.anchor().fingerprint,
      anchor: anchorHeader(anchorBytes),
      ...updateHeaders(update),
    };
  } catch (error) {
    if (error instanceof VerifyError) return null;
    throw error;
  } finally {
    client.free();
  }
}

async function checkBlock(trust: Trust, block: Block): Promise<"verified" | "mismatch" | "tooOld"> {
  const header = parseHeader(block.header);
  if (
    header.chainId !== trust.anchor.chainId ||
    header.height > trust.newest.height ||
    !(await matchesHeader(block, header))
  )
    return "mismatch";
  const set = block.validators.map(({ key, power }) => (key.length === 64 ? key : "invalid") + uint(power, 4));
  const setHash = await sha256(tag("medproof validators") + uint(set.length, 2) + set.join(""));
  if (header.height === 0) {
    if (setHash !== header.nextSetHash || block.validators.some(({ signature }) => signature)) return "mismatch";
    if (trust.anchor.height > 0) return "tooOld";
    return header.hex === trust.anchor.hex ? "verified" : "mismatch";
  }
  if (setHash !== header.setHash || !hasQuorum(trust, block)) return "mismatch";
  if (header.height <= trust.anchor.height) return setHash === trust.anchor.setHash ? "verified" : "tooOld";
  const handOver = trust.handOvers.findLast(({ height }) => height > trust.anchor.height && height < header.height);
  return setHash === (handOver ?? trust.anchor).nextSetHash ? "verified" : "mismatch";
}

/** Returns true if every field on screen is the one in the encoded header. */
async function matchesHeader(block: Block, header: Header): Promise<boolean> {
  const parent = header.height > 0 ? parseHeader(block.parent_header ?? "") : undefined;
  const hashOf = ({ hex }: Header): Promise<string> => sha256(tag("medproof header") + hex);
  const pairs = [
    [block.hash, await hashOf(header)],
    [block.height, header.height],
    [block.time_ms, header.timeMs],
    [block.rules_version, header.rulesVersion],
    [block.state_root, header.stateRoot],
    [block.log_root, header.logRoot],
    [block.log_size, header.logSize],
    [block.parent_hash, header.parentHash],
    [block.parent_hash, parent ? await hashOf(parent) : header.parentHash],
    [block.event_count, header.logSize - (parent?.logSize ?? 0)],
  ];
  return (
    pairs.every(([shown, signed]) => shown === signed) && block.events.every(({ height }) => height === block.height)
  );
}

/** Returns true if each signature is valid, and together they have more than two thirds of the voting power. */
function hasQuorum(trust: Trust, { validators, height, round, hash }: Block): boolean {
  const precommit = fromHex(
    `${tag("medproof vote")}02${trust.anchor.chainId}${uint(height, 8)}${uint(round ?? -1, 4)}ffffffff${hash}`,
  );
  const signers = validators.filter(({ signature }) => signature);
  const power = (list: Block["validators"]): number => list.reduce((sum, validator) => sum + validator.power, 0);
  return (
    3 * power(signers) > 2 * power(validators) &&
    signers.every(({ key, signature }) =>
      trust.verifier.verifySignature(fromHex(key), precommit, fromHex(signature ?? "")),
    )
  );
}

/** Returns true if the event's entry is in the signed log, at an index that belongs to the verified `block`. */
async function isInBlock({ newest }: Trust, event: LedgerEvent, block: Block, proof: string[]): Promise<boolean> {
  const entry = uint(event.kind, 2) + uint(Date.parse(event.day) / DAY_MS, 4) + uint(event.role, 1) + event.envelope;
  const isInRange =
    Number.isInteger(event.index) && event.index < block.log_size && event.index >= block.log_size - block.event_count;
  return (
    isInRange &&
    event.time_ms === block.time_ms &&
    (await rootFromInclusion(entry, event.index, newest.logSize, proof)) === newest.logRoot
  );
}

/** Returns an error handler that maps malformed data to `result`. */
const ifMalformed =
  <T>(result: T) =>
  (error: unknown): T => {
    if (error instanceof RangeError || error instanceof VerifyError) return result;
    throw error;
  };

const DAY_MS = 86_400_000;
