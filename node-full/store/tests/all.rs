//! The store's integration tests, built as one binary so that they link once and run in parallel.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    reason = "a test fails by panicking"
)]

mod backup;
mod damage;
mod feed;
mod killed;
mod machine;
mod oracle;
mod power_cut;
mod support;
mod transfer;
mod wal;
