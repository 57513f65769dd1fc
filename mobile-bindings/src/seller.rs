//! The result of verifying an online seller.

use crate::{MemberInfo, Problem, record::record};

record! {
    /// The result of checking that the seller at a domain is a member organisation that is allowed to dispense to
    /// patients.
    Seller {
        /// Whether the seller was verified. False does not mean that the shop is illegitimate.
        proved: bool,
        /// The stable reason code, if verification failed.
        reason: Option<String>,
        /// The result of verifying the proof of the member's ledger entry.
        trust: String,
        /// The check that failed, if the proof is invalid or could not be verified.
        problem: Option<Problem>,
        /// The freshness of the proof: `fresh`, `carried`, `stale` or `future`.
        freshness: Option<String>,
        /// Age of the proof's block header in ms. If `freshness` is `future`, this is how far the header is ahead of
        /// the clock.
        age_ms: Option<u64>,
        /// Height of the proof's block header.
        height: Option<u64>,
        /// Time of the proof's block header, in Unix ms.
        time_ms: Option<u64>,
        /// The ID of the member in the proof, if that member exists on the ledger.
        member: Option<u32>,
        /// The member's status: `admitted`, `suspended` or `excluded`.
        state: Option<String>,
        /// The numeric codes of the member's roles, in ascending order.
        roles: Vec<u16>,
        /// The member's information, if it is proved and lists the domain.
        info: Option<MemberInfo>,
    }
}
