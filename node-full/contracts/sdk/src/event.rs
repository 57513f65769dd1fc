//! The input of a ledger contract.

use crate::{Day, Value, record};
use alloc::{string::String, vec::Vec};

record! {
    /// An event that has passed the ledger's built-in rules.
    pub struct Event {
        /// The kind's name, such as `receive`, `ship` or `contract-call`.
        kind: String,
        /// The member that sent the event.
        sender: u32,
        /// The consignee of a shipment, or the other party of a trade step.
        counterparty: Option<u32>,
        /// The event's packs by lot, including those in cases and on pallets. Recalled and withdrawn lots are left out.
        lots: Vec<Lot>,
        /// The argument of a call.
        argument: Value,
    }
}

record! {
    /// An event's packs of one lot.
    pub struct Lot {
        /// The product's code as `scheme:code`, such as `1:09504000059101` for a GTIN.
        product: String,
        /// The lot number.
        number: String,
        /// The last day of use.
        expiry: Day,
        /// The number of packs.
        packs: i64,
        /// The number of tablets or other units in those packs.
        units: i64,
    }
}
