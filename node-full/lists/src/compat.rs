//! Deprecated names from earlier releases. New code must not use them.

pub use crate::ListError as Fault;
