/**
 * The network flow of `docs/reference/client.md`: ask nodes, believe none of them, store what is trusted, then answer.
 */

export { Checker, type Options } from "./checker.js";
export type { Answer, Attempt, Common, ContractValueAnswer, LeafletAnswer, LeafletOptions, Lookup, LookupPolicy, ManyAnswer, OpenedAnswer, SellerAnswer } from "./answer.js";
export { IndexedStorage, VolatileStorage, type Storage } from "./storage.js";
