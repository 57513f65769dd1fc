//! The tests of the store, as one program: linked once, and run side by side.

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
mod killed;
mod oracle;
mod support;
mod torn;
mod transfer;
