//! A synthetic ledger and the fixtures that tests, vectors, benchmarks and the demo build from it.

pub mod allocation;
pub mod answers;
pub mod calendar;
pub mod contracts;
pub mod crowd;
pub mod examples;
pub mod fuzz;
pub mod honest;
pub mod ledger;
pub mod liar;
pub mod naive;
pub mod report;
pub mod rng;
pub mod safety;
pub mod scanner_faults;
pub mod scans;
pub mod seeded;
pub mod stock;
pub mod succession;
pub mod suites;
pub mod toolchain;
pub mod vectors;
pub mod world;

/// The English guide, included so that its examples are compiled.
#[cfg(doctest)]
#[doc = include_str!("../../docs/en/library/rust.md")]
mod guide_en {}

/// The Chinese guide.
#[cfg(doctest)]
#[doc = include_str!("../../docs/zh/library/rust.md")]
mod guide_zh {}
