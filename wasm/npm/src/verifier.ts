import * as argument from "./arguments.js";
import { attempt } from "./error.js";
import * as wasm from "./glue/medproof_wasm.js";
import type { Advanced, AnchorInfo, ContractValue, Many, ManySettled, Opened, Policy, Recalled, ScanInfo, Seller, Settled, Verdict } from "./records.js";

/** The verifier, once its wasm has started. Get it from `load`. */
export class Verifier {
  /** Creates a light client that trusts `anchor` (bytes or Base64), and restores the state that an earlier client saved. */
  client(anchor: Uint8Array | string, memory?: Uint8Array | null): Client {
    return new Client(attempt(() => new wasm.Client(argument.anchor(anchor), argument.optional(memory, argument.filled))));
  }

  /** Parses the text of a scan. Repairs typical scanner damage, unless `strict`. */
  parseScan(scan: string, strict = false): ScanInfo {
    return attempt(() => wasm.parseScan(argument.text(scan), strict));
  }

  /**
   * Returns the codes to request from a node, one for each reading of the scan: the scan itself if it has only one, and none if
   * it is unreadable. Pass one proof about all of them to `Client.settle`.
   */
  scanCodes(scan: string): string[] {
    return attempt(() => wasm.scanCodes(argument.text(scan)));
  }

  /** Returns the height of a fork, if the quorum that it names signed both of its headers. */
  checkFork(fork: Uint8Array): bigint {
    return attempt(() => wasm.checkFork(argument.bytes(fork)));
  }

  /** Decodes the message in the text of a QR code or in a URL fragment. Returns null if the text is neither. */
  messageFromText(carried: string): Uint8Array | null {
    return attempt(() => wasm.messageFromText(argument.text(carried)) ?? null);
  }

  /** Decodes a message of a kind such as `proof` and encodes it again. This checks only that the bytes are well-formed. */
  readMessage(kind: string, message: Uint8Array): Uint8Array {
    return attempt(() => wasm.readMessage(argument.text(kind), argument.bytes(message)));
  }

  /** Checks an Ed25519 signature by the strict rule that applies to the validators' signatures. */
  verifySignature(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    return attempt(() => wasm.verifySignature(argument.bytes(key), argument.bytes(message), argument.bytes(signature)));
  }
}

/** A light client. It verifies bytes from nodes against its trusted state. */
export class Client {
  /** @internal */
  readonly inner: wasm.Client;

  /** @internal Callers get one from `Verifier.client`. */
  constructor(inner: wasm.Client) {
    this.inner = inner;
  }

  /** Returns the client's state. Save it before you show an answer. */
  memory(): Uint8Array {
    return attempt(() => this.inner.memory());
  }

  /** Returns details of the trust anchor. */
  anchor(): AnchorInfo {
    return attempt(() => this.inner.anchor());
  }

  /** Returns an anchor at the newest trusted header, to ship before the current one expires. Returns null after a fork. */
  renewedAnchor(): Uint8Array | null {
    return attempt(() => this.inner.renewedAnchor() ?? null);
  }

  /** Returns a key that all anchors of the chain share. */
  chainKey(): string {
    return attempt(() => this.inner.chainKey());
  }

  /** Returns the newest trusted height. */
  height(): bigint {
    return attempt(() => this.inner.height());
  }

  /** Returns the log size from which an update should prove that history was only added to. */
  historySize(): bigint {
    return attempt(() => this.inner.historySize());
  }

  /** Returns the evidence of a fork, if one was seen. Anyone can check it with `Verifier.checkFork`. */
  fork(): Uint8Array | null {
    return attempt(() => this.inner.fork() ?? null);
  }

  /** Returns the prefix to request from a node without revealing the pack, or null unless the scan names one pack. */
  bucketPrefix(scan: string, bits: number): Uint8Array | null {
    return attempt(() => this.inner.bucketPrefix(argument.text(scan), bits) ?? null);
  }

  /** Verifies an update and advances to its header. */
  advance(update: Uint8Array, nowMs: number | bigint): Advanced {
    return attempt(() => this.inner.advance(argument.bytes(update), argument.milliseconds(nowMs)));
  }

  /** Verifies the text of a scan against a proof. */
  verify(scan: string, proof: Uint8Array, nowMs: number | bigint, policy: Policy): Verdict {
    return attempt(() => this.inner.verify(argument.text(scan), ...proofArguments(proof, nowMs, policy)));
  }

  /** Verifies a scan that may have several readings against one proof about all its codes. */
  settle(scan: string, proof: Uint8Array, nowMs: number | bigint, policy: Policy): Settled {
    return attempt(() => this.inner.settle(argument.text(scan), ...proofArguments(proof, nowMs, policy)));
  }

  /** Verifies several scans against one proof about the codes of all. */
  settleMany(scans: string[], proof: Uint8Array, nowMs: number | bigint, policy: Policy): ManySettled {
    return attempt(() => this.inner.settleMany(argument.texts(scans), ...proofArguments(proof, nowMs, policy)));
  }

  /** Verifies one scanned pack against a bucket of its product. */
  verifyBucket(scan: string, bucket: Uint8Array, nowMs: number | bigint, policy: Policy): Verdict {
    return attempt(() => this.inner.verifyBucket(argument.text(scan), ...proofArguments(bucket, nowMs, policy)));
  }

  /** Verifies the text of a scan against a bundle. Returns the verdict and the bundle's proved parts. */
  verifyBundle(scan: string, bundle: Uint8Array, nowMs: number | bigint, policy: Policy): Opened {
    return attempt(() => this.inner.verifyBundle(argument.text(scan), ...proofArguments(bundle, nowMs, policy)));
  }

  /** Verifies several scans against one proof, which must cover exactly these. */
  verifyMany(scans: string[], proof: Uint8Array, nowMs: number | bigint, policy: Policy): Many {
    return attempt(() => this.inner.verifyMany(argument.texts(scans), ...proofArguments(proof, nowMs, policy)));
  }

  /**
   * Checks that the seller at `domain` is a member that may dispense to patients, using a bundle about one member. `domain` is a
   * lowercase host name without a port. Internationalized names must be in Punycode (`xn--`).
   */
  verifySeller(domain: string, bundle: Uint8Array, nowMs: number | bigint, policy: Policy): Seller {
    return attempt(() => this.inner.verifySeller(argument.text(domain), ...proofArguments(bundle, nowMs, policy)));
  }

  /** Verifies the public value that a ledger contract has under `key`, or its absence. */
  verifyContractValue(contract: number | string, key: string, proof: Uint8Array, nowMs: number | bigint, policy: Policy): ContractValue {
    return attempt(() => this.inner.verifyContractValue(...argument.contractKey(contract, key), ...proofArguments(proof, nowMs, policy)));
  }

  /** Verifies who recalled or withdrew a lot (null: the whole product), when and why. `product` is one of a reading's `products`. */
  verifyNotice(product: string, lot: string | null, notice: Uint8Array, nowMs: number | bigint): Recalled {
    const subject = [argument.text(product), argument.optional(lot, argument.text)] as const;
    return attempt(() => this.inner.verifyNotice(...subject, argument.bytes(notice), argument.milliseconds(nowMs)));
  }

  /** Checks whether disclosed fields match their record on the ledger. Returns null if there is no such record. */
  verifyRecord(disclosure: Uint8Array, proof: Uint8Array, nowMs: number | bigint): boolean | null {
    return attempt(() => this.inner.verifyRecord(argument.bytes(disclosure), argument.bytes(proof), argument.milliseconds(nowMs)) ?? null);
  }

  /** Frees the client's wasm memory. Otherwise the garbage collector does so later. */
  free(): void {
    this.inner.free();
  }
}

/** Checks the last three arguments of a verification. */
function proofArguments(proof: Uint8Array, nowMs: number | bigint, policy: Policy): [Uint8Array, bigint, Policy] {
  return [argument.bytes(proof), argument.milliseconds(nowMs), argument.policy(policy)];
}
