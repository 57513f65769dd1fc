//! All tests of the rules in one binary, so that they link once and run in parallel.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    reason = "a test fails by panicking"
)]

mod bodies;
mod contracts;
mod invariants;
mod leaflets;
mod ledger;
mod outside;
mod packs;
mod proofs;
mod recorded;
mod refusals;
mod reports;
mod returns;
mod safety;
mod spec;
mod spec_conformance;
mod state_tables;
mod units;
