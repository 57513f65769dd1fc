//! The result of verifying a contract's public value.

use crate::{Problem, record::record};

record! {
    /// The result of checking a ledger contract's public value.
    ContractValue {
        /// `present`, `absent` and `no-contract` are proved and current. `not-proved` says nothing about the value.
        status: String,
        /// The value, if the status is `present`.
        value: Option<String>,
        /// The SHA-256 hash of the contract's code in hex, if the status is `present` or `absent`.
        code_hash: Option<String>,
        /// The member that created the contract, if the status is `present` or `absent`.
        owner: Option<u32>,
        /// Whether the contract's code is frozen, if the status is `present` or `absent`.
        frozen: Option<bool>,
        /// The stable reason code, if the status is `not-proved`.
        reason: Option<String>,
        /// The trust status of the proof.
        trust: String,
        /// The check that failed, if the proof is invalid or could not be verified.
        problem: Option<Problem>,
        /// The freshness of the proof: `fresh`, `carried`, `stale` or `future`.
        freshness: Option<String>,
        /// Age of the proof's block header in ms, or how far a `future` header is ahead of the clock.
        age_ms: Option<u64>,
        /// Height of the proof's block header.
        height: Option<u64>,
        /// Time of the proof's block header, in Unix ms.
        time_ms: Option<u64>,
    }
}
