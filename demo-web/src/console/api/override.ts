// Ledger contracts' refusals, and the request header with which a person overrides them.

import type { Answered } from "../../shared/hospital/node.js";
import { Refusal } from "./client.js";

/** A contract's refusal or failure. `title` is the contract's sentence, and `detail` names the contract. */
export interface Objection {
  contract: number;
  title: string;
  detail: string;
}

/** A person's decision to go on despite the objections that they have seen. */
export interface Override {
  objections: Objection[];
  reason: string;
}

/** Returns true if the problem is a contract's refusal or failure. */
export const isObjection = (problem: Answered | undefined): problem is Answered & { contract: number } =>
  typeof problem?.contract === "number" &&
  (problem.type === "rules.contract.refused" || problem.type === "rules.contract.failed");

/** Adds the objections among `problems` to those seen before, each sentence once. */
export function objectionsIn(
  problems: readonly (Answered | undefined)[],
  seen: readonly Objection[] = [],
): Objection[] {
  const found = problems
    .filter(isObjection)
    .map(({ contract, title = "", detail = "" }) => ({ contract, title, detail }));
  return [...new Map([...seen, ...found].map((objection) => [JSON.stringify(objection), objection])).values()];
}

/** Adds the objections in a request's error to those seen before. */
export function objectionsOf(error: unknown, seen: readonly Objection[] = []): Objection[] {
  return objectionsIn(
    error instanceof Refusal ? [{ ...error.told, type: error.told.code }, ...(error.told.items ?? [])] : [],
    seen,
  );
}

/** Returns the headers that override the objecting contracts, and no others. */
export function overrideHeaders(override: Override | undefined): Record<string, string> {
  if (!override?.objections.length) return {};
  const contracts = [...new Set(override.objections.map(({ contract }) => contract))];
  return {
    "MedProof-Override": new URLSearchParams([
      ...contracts.map((contract) => ["contract", String(contract)]),
      ["reason", override.reason],
    ]).toString(),
  };
}
