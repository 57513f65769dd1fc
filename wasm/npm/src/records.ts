/**
 * The records of the verifier. Their types are generated from `core/src/plain`, and named as in `docs/reference/format.md`.
 *
 * Times and ages are a `bigint` in ms, times since 1970 UTC. Days are counted from 1970-01-01.
 */

import type { Axes, Policy, Verdict } from "./glue/medproof_wasm.js";

export type {
  Advanced, AnchorInfo, Axes, Contents, ContractValue, Happening, Issuer, Leaflet, LeafletAlerts, LeafletEdition, LeafletNode, LeafletPublication,
  Many, ManySettled, MemberInfo, Opened, Policy, Problem, ProductInfo, Purpose, Reading, Recalled, ScanInfo, Seller, Settled, States, Verdict,
} from "./glue/medproof_wasm.js";

/** The source of a proof. Use `carried` only if no node answered. */
export type Mode = Policy["mode"];

/** The overall result of a verdict. */
export type Overall = Verdict["overall"];

/** The result of comparing something printed on the pack with the ledger. */
export type Match = Axes["lot"];
