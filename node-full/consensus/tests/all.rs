//! The consensus integration tests, built as one binary so that they link once and run in parallel.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    reason = "a test fails by panicking"
)]

mod faults;
mod memory;
mod multi_node;
mod signing;
mod single_validator;
