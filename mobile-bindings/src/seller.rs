//! The record for seller verification.

use crate::{MemberInfo, Problem, record::record};

record! {
    /// The result of checking that the seller at a domain is a member that may dispense to patients.
    Seller {
        /// Whether the seller was verified. False does not mean that the shop is illegitimate.
        proved: bool,
        /// The stable reason code, if verification failed.
        reason: Option<String>,
        /// The trust status of the member's leaf.
        trust: String,
        /// The check that failed, if the proof is invalid or could not be verified.
        problem: Option<Problem>,
        /// `fresh`, `carried`, `stale` or `future`.
        freshness: Option<String>,
        /// Age of the header or, if freshness is `future`, how far it is ahead.
        age_ms: Option<u64>,
        /// Height of the header.
        height: Option<u64>,
        /// Time of the header.
        time_ms: Option<u64>,
        /// The ID of the member in the proof, if it has a leaf.
        member: Option<u32>,
        /// `admitted`, `suspended` or `excluded`.
        state: Option<String>,
        /// Numbers of the member's roles, ascending.
        roles: Vec<u16>,
        /// The member's information, if it is proved and lists the domain.
        info: Option<MemberInfo>,
    }
}
