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
mod catalogues;
mod columns;
mod documentation;
mod encodings;
mod exports;
mod formats;
mod months;
mod office;
mod oversized;
mod packing;
mod recall_letters;
mod shuffled;
mod spellings;
mod stock_sheets;
mod uploaded;
mod workbooks;
