// Checks the code that the widget's attributes name. It builds no elements.

import type { Purpose, Reading, Recalled, Verdict, Verifier } from "@medproof/verify";
import type { Catalogue } from "@medproof/verify/explain";
import { type Answer, Checker, IndexedStorage } from "@medproof/verify/flow";
import { type Answers, forEveryPurpose } from "../shared/answer/purposes.js";
import { isRecalled, recalledLot } from "../shared/answer/recall.js";
import { asGiven } from "../shared/as_given.js";
import { catalogue as loadCatalogue } from "../shared/pinned.js";
import { verifier as loadVerifier } from "../shared/verifier.js";
import { loadAnchor } from "./anchor.js";
import { hasWrongCheckDigit, soldAs } from "./product.js";
import { type RecalledLots, findRecalledLots } from "../shared/recalled_lots.js";
import type { Words } from "./words.js";

/** The widget's attributes. Null stands for a missing one. */
export interface Request {
  /** The pack's code, or else the product's. */
  code: string;
  product: string | null;
  anchor: string | null;
  nodes: string | null;
  purpose: string | null;
  seller: string | null;
  language: string;
  text: Words;
}

/** The inputs of a check, loaded and validated. */
export interface Setting extends Pick<Request, "seller" | "language" | "text"> {
  /** The purpose that the shop set, if any. */
  purpose: Purpose | null;
  verifier: Verifier;
  catalogue: Catalogue;
  anchor: Uint8Array;
  fingerprint: string;
  isDemo: boolean;
  nodes: string[];
  checker: Checker;
  scan: string;
  /** The product that the page sells, if it names one. */
  sold: Reading | undefined;
}

export interface Checked {
  setting: Setting;
  /** The answer for the shop's purpose, or else for a holder. */
  answer: Answer;
  /** The answer for each purpose, if the shop set none. */
  answers: Answers | null;
  /** The product's recalled lots, if the code names a product and no pack. */
  lots: RecalledLots | null;
  checkedMs: number;
}

/** The reasons why a check cannot begin, named as their labels. */
export type SetupFailure = "noAnchor" | "noAddress" | "noStart";

/** Asks the nodes and verifies their answer. Rejects if one of the widget's files is missing or was changed. */
export async function check(request: Request): Promise<Checked | SetupFailure> {
  const setting = await prepare(request);
  if (typeof setting === "string") return setting;
  const { checker, nodes, purpose, scan } = setting;
  const answer = await checker.check(scan, purpose ?? "holder");
  const checkedMs = Date.now();
  const answers = purpose === null ? await judgeEveryPurpose(setting, answer) : null;
  const axes = answer.verdict?.axes;
  const listed =
    axes?.level === "product" && axes.identifier === "registered" ? answer.scan.readings[0]?.products[0] : undefined;
  // The seal waits for the lots, so that it never looks calm first and warns later.
  const lots = listed === undefined ? null : await findRecalledLots(checker, nodes, listed);
  return { setting, answer, answers, lots, checkedMs };
}

/** Returns the order that recalled a pack's lot or product, or null if there is none or no node proves it. */
export async function findRecallOrder(
  setting: Setting,
  verdict: Verdict,
  reading: Reading | undefined,
): Promise<Recalled | null> {
  const product = reading?.products[0];
  return product === undefined || !isRecalled(verdict) ? null : findOrder(setting, product, recalledLot(verdict));
}

/** Returns the order that recalled a lot (null: the whole product), or null if no node proves one. */
export async function findOrder(
  { anchor, nodes }: Setting,
  product: string,
  lot: string | null,
): Promise<Recalled | null> {
  try {
    return await new Checker({ verifier: await loadVerifier(), anchor, nodes }).recalled(product, lot);
  } catch {
    return null;
  }
}

async function prepare(request: Request): Promise<Setting | SetupFailure> {
  const { code, product, seller, language, text } = request;
  if (request.anchor === null || request.anchor === "") {
    console.error('MedProof: the attribute "anchor" is missing. It names the trust file.');
    return "noAnchor";
  }
  const [verifier, catalogue, anchor] = await Promise.all([
    loadVerifier(),
    loadCatalogue(language),
    loadAnchor(request.anchor),
  ]);
  const nodes = (request.nodes ?? location.origin).split(/\s+/).filter(Boolean);
  // A misspelt purpose is an error: a buyer must not get a holder's answer.
  const purpose =
    request.purpose === null ? null : PURPOSES.find((name) => name === request.purpose?.trim().toLowerCase());
  const sold = soldAs(verifier, product ?? "");
  const isProductValid = product === null || (sold !== undefined && (code !== product || sold.level === "product"));
  const checker = createChecker(verifier, anchor, nodes);
  if (!checker)
    reportInvalid("nodes", request.nodes, "It needs full addresses such as https://node.example, separated by spaces.");
  if (purpose === undefined) reportInvalid("purpose", request.purpose, `It must be one of ${PURPOSES.join(", ")}.`);
  if (!isProductValid) {
    const cause = hasWrongCheckDigit(verifier, product)
      ? "Its check digit does not match: a digit is wrong or missing."
      : "It needs the 8, 12, 13 or 14 digits under the barcode.";
    reportInvalid("product", product, cause);
  }
  if (!checker || purpose === undefined || !isProductValid) return "noAddress";
  const client = verifier.client(anchor);
  const { fingerprint, demo: isDemo } = client.anchor();
  client.free();
  return {
    seller,
    language,
    text,
    purpose,
    verifier,
    catalogue,
    anchor,
    fingerprint,
    isDemo,
    nodes,
    checker,
    scan: asGiven(verifier, code),
    sold,
  };
}

/** Tells the page's owner in the browser's console. Customers only see that the check cannot start. */
function reportInvalid(attribute: string, value: string | null, cause: string): void {
  console.error(`MedProof: ${attribute}=${JSON.stringify(value ?? "")} is invalid. ${cause}`);
}

/** Returns null if a node's address is invalid. */
function createChecker(verifier: Verifier, anchor: Uint8Array, nodes: string[]): Checker | null {
  try {
    return new Checker({ verifier, anchor, nodes });
  } catch (cause) {
    if (cause instanceof TypeError) return null;
    throw cause;
  }
}

async function judgeEveryPurpose(
  { verifier, anchor, fingerprint, checker, scan }: Setting,
  holder: Answer,
): Promise<Answers> {
  const memory = holder.stored ? await new IndexedStorage(fingerprint).load().catch(() => null) : null;
  const client = verifier.client(anchor, memory);
  return forEveryPurpose(client, scan, holder, async (purpose) => checker.check(scan, purpose)).finally(() => {
    client.free();
  });
}

const PURPOSES: Purpose[] = ["holder", "buyer", "dispenser", "receiver"];
