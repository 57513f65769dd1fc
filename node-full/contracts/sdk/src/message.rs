//! The sentences with which a contract explains itself.

use crate::{Lot, Value, record};
use alloc::{string::String, vec::Vec};

/// The result of a ledger contract. An error refuses the event.
pub type Outcome = Result<(), Message>;

record! {
    /// A sentence from `[messages]` in `contract.toml`, with the values of its placeholders.
    pub struct Message {
        /// The sentence's key.
        key: String,
        /// The placeholders' names and values.
        values: Vec<(String, Value)>,
    }
}

impl Message {
    /// Starts a message without values.
    pub fn new(key: &str) -> Self {
        Self { key: key.into(), values: Vec::new() }
    }

    /// Sets a placeholder to a text, number or day.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.values.push((name.into(), value.into()));
        self
    }

    /// Sets the placeholders `product` and `lot`. A refusal then concerns only this lot's packs, and the node goes on
    /// with the other scans.
    #[must_use]
    pub fn about(self, lot: &Lot) -> Self {
        self.with("product", &lot.product).with("lot", &lot.number)
    }
}
