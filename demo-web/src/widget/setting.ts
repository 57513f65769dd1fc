// Validates the widget's attributes.

import type { Purpose } from "@medproof/verify";
import { asGiven } from "../shared/as_given.js";
import { connect, type Connection } from "./connection.js";
import { hasWrongCheckDigit, soldAs } from "./product.js";
import type { Words } from "./words.js";

/** The widget's attributes. Null stands for a missing one. */
export interface Request {
  /** The pack's code, or else the product's. */
  code: string;
  /** Whether `code` is an attribute of its own. A trace code may then name the product too. */
  hasCode: boolean;
  product: string | null;
  anchor: string | null;
  nodes: string | null;
  purpose: string | null;
  seller: string | null;
  officialLookup: string | null;
  language: string;
  text: Words;
}

/** The inputs of a check, loaded and validated. */
export interface Setting
  extends Connection, Pick<Request, "product" | "officialLookup" | "seller" | "language" | "text"> {
  /** The purpose that the shop set, if any. */
  purpose: Purpose | null;
  scan: string;
}

/** The reasons why a check cannot begin, named as their labels. */
export type SetupFailure = "noAnchor" | "noAddress" | "noStart";

/** Loads what a check needs. Rejects if one of the widget's files is missing or was changed. */
export async function prepare(request: Request): Promise<Setting | SetupFailure> {
  const { code, product, language } = request;
  if (request.anchor === null || request.anchor === "") {
    console.error('MedProof: the attribute "anchor" is missing. It names the trust file.');
    return "noAnchor";
  }
  const nodes = (request.nodes ?? location.origin).split(/\s+/).filter(Boolean);
  const connection = await connect(request.anchor, nodes, language);
  if (!connection) {
    reportInvalid("nodes", request.nodes, "It needs full addresses such as https://node.example, separated by spaces.");
    return "noAddress";
  }
  const { verifier } = connection;
  // A misspelt purpose is an error: a buyer must not get a holder's answer.
  const purpose =
    request.purpose === null ? null : PURPOSES.find((name) => name === request.purpose?.trim().toLowerCase());
  const sold = soldAs(verifier, product ?? "");
  const isProductValid = product === null || (sold !== undefined && (request.hasCode || sold.level === "product"));
  if (purpose === undefined) reportInvalid("purpose", request.purpose, `It must be one of ${PURPOSES.join(", ")}.`);
  if (!isProductValid) {
    const cause = hasWrongCheckDigit(verifier, product)
      ? "Its check digit does not match: a digit is wrong or missing."
      : "It needs the 8, 12, 13 or 14 digits under the barcode.";
    reportInvalid("product", product, cause);
  }
  if (purpose === undefined || !isProductValid) return "noAddress";
  return { ...request, ...connection, purpose, scan: asGiven(verifier, code) };
}

/** Tells the page's owner in the browser's console. Customers only see that the check cannot start. */
function reportInvalid(attribute: string, value: string | null, cause: string): void {
  console.error(`MedProof: ${attribute}=${JSON.stringify(value ?? "")} is invalid. ${cause}`);
}

const PURPOSES: Purpose[] = ["holder", "buyer", "dispenser", "receiver"];
