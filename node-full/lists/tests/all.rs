//! The list integration tests, built as one binary so that they link once and run in parallel.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    reason = "a test fails by panicking"
)]

mod cases;
mod documentation;
mod encodings;
mod months;
mod office;
mod packing;
mod spellings;
mod workbooks;
