// Reads an approval request about a contract's code from the bytes that the validators sign.

import type { Schema } from "../../api/client.js";
import { fromHex, sha256 } from "../explorer/wire.js";
import { loadContracts } from "./api.js";

/** A change to a contract's code. A page without TLS cannot compute a module's hash. */
export interface CodeChange {
  action: "publish" | "freeze" | "unfreeze";
  hash: string | undefined;
  title: Schema<"BilingualText"> | undefined;
}

/** Describes the request, or returns null if it is not about code. Throws if its body is malformed. */
export async function readCodeChange({ kind, body }: Schema<"ApprovalRequest">): Promise<CodeChange | null> {
  if (kind !== CONTRACT_PUBLISH && kind !== CONTRACT_FREEZE) return null;
  // body = idempotency 32 ‖ count u8 ‖ count × commitment 32 ‖ fields
  let offset = 32;
  const take = (bytes: number): string => {
    offset += bytes;
    if (!(2 * offset <= body.length)) throw new RangeError("truncated");
    return body.slice(2 * (offset - bytes), 2 * offset);
  };
  take(32 * Number.parseInt(take(1), 16));
  if (kind === CONTRACT_PUBLISH) {
    const wasm = take(Number.parseInt(take(4), 16));
    return {
      action: "publish",
      hash: isSecureContext ? await sha256(wasm) : undefined,
      title: await titleOf(fromHex(wasm)),
    };
  }
  const [hash, isFrozen] = [take(32), take(1) === "01"];
  const known = await loadContracts().then(
    ({ available }) => available.find((code) => code.hash === hash),
    () => undefined,
  );
  return { action: isFrozen ? "freeze" : "unfreeze", hash, title: known?.manifest?.title };
}

/** Reads the title from a module's manifest. The module is compiled, but never run. */
async function titleOf(wasm: Uint8Array<ArrayBuffer>): Promise<Schema<"BilingualText"> | undefined> {
  try {
    const [section] = WebAssembly.Module.customSections(await WebAssembly.compile(wasm), "medproof");
    const { en, zh } = (JSON.parse(new TextDecoder().decode(section)) as Schema<"ContractManifest">).title;
    return typeof en === "string" && typeof zh === "string" ? { en, zh } : undefined;
  } catch {
    return undefined;
  }
}

const CONTRACT_PUBLISH = 32768;
const CONTRACT_FREEZE = 32773;
