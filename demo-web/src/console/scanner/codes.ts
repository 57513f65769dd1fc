import type { ScanInfo, Verdict } from "@medproof/verify";
import { gtinOfPzn } from "@medproof/verify/ui/product.js";
import { asGiven } from "../../shared/as_given.js";
import { elementString } from "../../shared/element_string.js";
import { verifier } from "../../shared/verifier.js";
import { api, body } from "../api/client.js";

/** Parses a scanned or typed code. */
export async function parseCode(code: string): Promise<ScanInfo> {
  return (await verifier()).parseScan(code);
}

/** Returns true if `text` is the code of a pack or case, even a mistyped one, and not a search term. */
export async function isCode(text: string): Promise<boolean> {
  return (await parseCode(text)).result !== "unreadable" || /^[(（]\d{2}[)）]/.test(text) || /^\d{12,}/.test(text);
}

/**
 * Prepares a scanned or typed code for the node. A case's SSCC without a symbology identifier is as long as a Chinese
 * trace code, but those start with 8.
 */
export async function normaliseCode(code: string): Promise<string> {
  const loaded = await verifier();
  const labelled = `]C1${code}`;
  const isCase = /^00\d{18}$/.test(code) && loaded.parseScan(labelled).result === "read";
  const given = asGiven(loaded, isCase ? labelled : code);
  if (loaded.parseScan(given).result !== "ambiguous") return given;
  // Without an answer the code stays ambiguous, and the caller says so.
  return (await onlyRegistered(loaded.scanCodes(given)).catch(() => undefined)) ?? given;
}

/** Looks up the readings of an ambiguous scan. Returns one if no other is registered with its batch and expiry date. */
async function onlyRegistered(codes: string[]): Promise<string | undefined> {
  const { verdicts } = await body(
    api.POST("/v1/packs/verify", { params: { query: { purpose: "receiver", lookup: "true" } }, body: codes }),
  );
  const fits = (verdicts as unknown as Verdict[]).map(
    ({ axes }) => axes.identifier === "registered" && axes.lot !== "mismatch" && axes.expiry !== "mismatch",
  );
  const [code, another] = codes.filter((_, index) => fits[index]);
  return another === undefined ? code : undefined;
}

/** Builds the code that is printed on a pack or case, if its scheme defines one. */
export function itemCode({
  product,
  serial,
  sscc,
}: Partial<Record<"product" | "serial" | "sscc", string | null | undefined>>): string | undefined {
  if (sscc) return elementString([["00", sscc]]);
  const [scheme, code] = product?.split(":") ?? [];
  if (!code || !serial) return undefined;
  // A Chinese trace code is one number.
  if (scheme === "3") return code + serial;
  return scheme === "1" || scheme === "2"
    ? elementString([
        ["01", scheme === "1" ? code : gtinOfPzn(code)],
        ["21", serial],
      ])
    : undefined;
}

/** Builds the code that names a batch to the routes for temperature readings. */
export function batchCode(product: string, lot: string): string {
  const [scheme, gtin = ""] = product.split(":");
  return scheme === "1"
    ? elementString([
        ["01", gtin],
        ["10", lot],
      ])
    : `${product} ${lot}`;
}
