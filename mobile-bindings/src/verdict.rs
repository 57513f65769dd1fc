//! The records of a verdict.

use crate::record::{Problem, record};

record! {
    /// A verdict.
    Verdict {
        /// `ok`, `warn`, `do-not-use`, `unknown` or `cannot-tell`.
        overall: String,
        /// Stable codes, in the order of the axes; each has a sentence in the message catalogue.
        reasons: Vec<String>,
        /// The axes.
        axes: Axes,
    }
}

record! {
    /// The axes of a verdict.
    Axes {
        /// The trust status of the proof.
        trust: String,
        /// The check that failed, if the proof is invalid or could not be verified.
        problem: Option<Problem>,
        /// `fresh`, `carried`, `stale` or `future`.
        freshness: Option<String>,
        /// Age of the header in ms or, if freshness is `future`, how far it is ahead.
        age_ms: Option<u64>,
        /// Height of the header.
        height: Option<u64>,
        /// Time of the header, in ms since 1970 UTC.
        time_ms: Option<u64>,
        /// The ledger status of the scanned identifier.
        identifier: String,
        /// `pack`, `lot`, `product` or `unit`.
        level: Option<String>,
        /// The result of comparing the pack's lot number with the ledger.
        lot: String,
        /// The lot on the ledger.
        lot_ledger: Option<String>,
        /// The result of comparing the pack's expiry date with the ledger.
        expiry: String,
        /// The state at each level.
        states: States,
        /// The last day of use, in days from 1970-01-01.
        expiry_day: Option<u32>,
        /// Whether the expiry day has passed.
        expired: Option<bool>,
        /// The member that released the lot.
        issuer: Option<Issuer>,
        /// The day the pack entered its current state, in days from 1970-01-01.
        since_day: Option<u32>,
        /// Units left in the pack.
        quantity_left: Option<u16>,
        /// Number of events in the pack's custody chain.
        events: Option<u32>,
    }
}

record! {
    /// State numbers by level, and the name of the worst known one.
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
        /// The member's number.
        member: u32,
        /// Its role at release.
        role: u8,
        /// `valid` or `compromised`, at release and registration.
        key_then: String,
        /// `valid`, `revoked` or `compromised`, at the header's time.
        key_now: String,
        /// `admitted`, `suspended` or `excluded`.
        member_now: Option<String>,
    }
}
