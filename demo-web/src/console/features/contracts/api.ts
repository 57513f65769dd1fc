// Contracts, their code, and what the user may do with them.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { api, body, type Schema } from "../../api/client.js";
import { localText } from "../../api/queries.js";
import { type User, useUser } from "../../auth/user.js";
import type { Language } from "../../i18n/language.js";

export type Contract = Schema<"Contract">;
export type Code = Schema<"ContractCode">;
export type Manifest = Schema<"ContractManifest">;

/** Loads the member's contracts, those of other members, and the available code. */
export const loadContracts = (): Promise<Schema<"ContractList">> => body(api.GET("/v1/contracts"));

/** Queries the list of contracts. */
export const useContracts = (): UseQueryResult<Schema<"ContractList">> =>
  useQuery({ queryKey: ["contracts"], queryFn: loadContracts });

/** Returns a function that finds the contract with which the owner or the user's member replaced one that is off. */
export function useSuccessors(): (contract: Contract) => string | undefined {
  const [{ data }, { member }] = [useContracts(), useUser()];
  const listed = data ? [...data.contracts, ...data.others] : [];
  return ({ id, owner, status }) =>
    status === "off"
      ? listed.find((other) => other.predecessor === id && [owner, member].includes(other.owner))?.id
      : undefined;
}

/** Loads one contract. */
export const loadContract = (contract: string): Promise<Contract> =>
  body(api.GET("/v1/contracts/{contract}", { params: { path: { contract } } }));

/** Returns the start of a code's hash, which tells its versions apart. */
export const shortHash = ({ hash }: Code): string => hash.slice(0, 12);

/** Returns the code's title, or the start of its hash if it has no manifest. */
export const titleOf = (code: Code, language: Language): string =>
  code.manifest ? localText(code.manifest.title, language) : shortHash(code);

/** Returns true for the ledger part of a node contract, which is switched on and off with that contract. */
export const isLedgerPart = ({ code, node }: Contract): boolean => node === null && Boolean(code.manifest?.node);

/** Returns true if the user can switch this existing contract on for their member. */
export function mayFollow(user: User, contract: Contract): boolean {
  const { status, code, owner, is_shared: isShared } = contract;
  return (
    status === "off" &&
    !code.is_frozen &&
    !isLedgerPart(contract) &&
    (isShared || owner === user.member) &&
    user.may("post /v1/contracts/{contract}/follow")
  );
}

/** Returns true if the user is offered to freeze or unfreeze the code. Freezing a standard contract is left to regulators. */
export function mayFreeze(user: User, code: Code): boolean {
  return (
    user.may("post /v1/contract-code/{code}/freeze") &&
    (code.is_frozen || (code.is_standard ? isRegulator(user) : code.is_published))
  );
}

/** Returns true if the user freezes code without the validators' approval. */
export const isRegulator = (user: User): boolean => user.member_roles.includes("regulator");

/** Returns the address of the form that switches `code` on, or that changes the contract `replaces`. */
export const formPath = ({ hash }: Code, replaces?: string): string =>
  `/contracts/new/${hash}${replaces === undefined ? "" : `?replaces=${encodeURIComponent(replaces)}`}`;
