//! The verdict on a scan, and its parts.

use crate::record::{Problem, record};

record! {
    /// The result of verifying a scan.
    Verdict {
        /// The overall result: `ok`, `warn`, `do-not-use`, `unknown` or `cannot-tell`.
        overall: String,
        /// Stable reason codes, in the order of the checks in `axes`. Each code has a text in the message catalogue.
        reasons: Vec<String>,
        /// The results of the individual checks.
        axes: Axes,
    }
}

record! {
    /// The results of the individual checks that make up a verdict.
    Axes {
        /// The trust status of the proof.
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
        /// The ledger status of the scanned identifier.
        identifier: String,
        /// The level of the scanned item: `pack`, `lot`, `product` or `unit`.
        level: Option<String>,
        /// The result of comparing the pack's lot number with the ledger.
        lot: String,
        /// The lot on the ledger.
        lot_ledger: Option<String>,
        /// The result of comparing the pack's expiry date with the ledger.
        expiry: String,
        /// The states of the pack, its enclosing units, its lot and its product.
        states: States,
        /// The last day of use, in days from 1970-01-01.
        expiry_day: Option<u32>,
        /// Whether the expiry day has passed.
        expired: Option<bool>,
        /// The member that released the lot.
        issuer: Option<Issuer>,
        /// The day the pack entered its current state, in days from 1970-01-01.
        since_day: Option<u32>,
        /// The quantity of medicine left in the pack.
        quantity_left: Option<u16>,
        /// Number of events in the pack's custody chain.
        events: Option<u32>,
    }
}

record! {
    /// The numeric state codes of a pack and of its enclosing units, lot and product. Also names the most severe of
    /// these states that this client recognises.
    States {
        /// The pack's own state.
        pack: Option<u8>,
        /// The worst state among its enclosing units.
        unit: Option<u8>,
        /// The lot's state.
        lot: Option<u8>,
        /// The product's state.
        product: Option<u8>,
        /// The worst known state's name.
        effective: Option<String>,
    }
}

record! {
    /// The member that released the lot.
    Issuer {
        /// The member's ID.
        member: u32,
        /// The numeric code of the role in which the member released the lot.
        role: u8,
        /// The status of the member's key at lot release and pack registration: `valid` or `compromised`.
        key_then: String,
        /// The status of the member's key at the time of the proof: `valid`, `revoked` or `compromised`.
        key_now: String,
        /// The member's status at the time of the proof: `admitted`, `suspended` or `excluded`.
        member_now: Option<String>,
    }
}
