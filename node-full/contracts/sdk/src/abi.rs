//! The interface between a contract and the host. Contracts use [`Context`](crate::Context) instead.
//!
//! A module exports `memory` and its entry points, which take and return nothing. It imports from `medproof`:
//!
//! | function | effect |
//! |---|---|
//! | `input() -> len` | puts the encoded [`Input`] into the host's buffer |
//! | `get(scope, key, key_len) -> len` | puts a stored value into the buffer; the length is 0 if there is none |
//! | `read(to)` | moves the buffer into memory |
//! | `set(scope, key, key_len, value, value_len)` | stores a value |
//! | `emit(operation, len)` | passes an encoded [`Operation`] to the host |

use crate::{Day, Message, Value, record};
use alloc::string::String;

/// The scope of the contract's private values.
pub const PRIVATE: u32 = 0;
/// The scope of a ledger contract's public texts.
pub const PUBLIC: u32 = 1;
/// The scope in which a node contract reads the private values of its ledger part.
pub const LEDGER: u32 = 2;

record! {
    /// The input of one run.
    pub struct Input {
        /// The member for which the contract runs.
        member: u32,
        /// The current day.
        today: Day,
        /// The parameters, by name.
        parameters: Value,
        /// The event, the snapshot, or a query's name and argument as a list of two.
        data: Value,
    }
}

record! {
    /// A request to the host.
    pub struct Operation {
        /// One of `refuse`, `note`, `alert`, `alert-regulator`, `quarantine`, `order`, `call`, `answer` and `panic`.
        kind: String,
        /// The reason.
        message: Message,
        /// The key that identifies a node contract's action.
        key: String,
        /// The order, the argument or the answer.
        data: Value,
    }
}
