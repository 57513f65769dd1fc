//! The module paths of earlier releases. The node's code is in these crates, each of which uses only those below it:
//!
//! | crate | contents |
//! |---|---|
//! | [`medproof_server`], [`medproof_demo`] | services and the HTTP API, by feature; demonstration data |
//! | [`medproof_records`] | patients' records and FHIR search |
//! | [`medproof_ledger`] | pool, chain, index, proofs, PostgreSQL and archive |
//! | [`medproof_basics`] | errors, messages, configuration, clock, key files and outbound HTTP |
//!
//! The `medproof` program is built on top of them. See `docs/architecture.md`.

mod compat;

#[doc(hidden)]
pub use compat::*;
