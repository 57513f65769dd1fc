//! Re-exports that keep the module paths of earlier releases working. The node's code is in the crates in this table,
//! where each crate depends only on crates in lower rows:
//!
//! | crate | contents |
//! |---|---|
//! | [`medproof_server`], [`medproof_demo`] | services and the HTTP API, by feature; demonstration data |
//! | [`medproof_records`] | patients' records and FHIR search |
//! | [`medproof_ledger`] | pool, chain, index, proofs, PostgreSQL and archive |
//! | [`medproof_basics`] | errors, messages, configuration, clock, key files and outbound HTTP |
//!
//! The `medproof` program is built on top of them. See `docs/reference/architecture.md`.

mod compat;

#[doc(hidden)]
pub use compat::*;
