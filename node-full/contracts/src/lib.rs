//! Runs, builds and tests WebAssembly contracts. `docs/en/operating/contracts.md` is the manual.
//!
//! * [`Program`] is a compiled module, and [`Manifest`] the description that it carries.
//! * [`Budget`] and [`BlockRunner`] run ledger contracts for the rules.
//! * [`Simulator`] runs a contract on state in memory, and [`testing`] uses it for a contract's `tests.toml`.
//! * [`project`] creates and builds a contract's source folder, and [`standard`] has the shipped contracts.

#![forbid(unsafe_code)]

pub mod cache;
mod host;
pub mod json;
mod limiter;
pub mod manifest;
mod output;
pub mod parameters;
pub mod profile;
mod program;
pub mod project;
mod runner;
mod simulator;
pub mod standard;
pub mod testing;

pub use manifest::Manifest;
pub use medproof_contract as sdk;
pub use output::{Action, ActionKind, RunOutput};
pub use program::{EntryPoint, Limits, Program, Scope, StateReader};
pub use runner::{BlockRunner, Budget, event_input};
pub use simulator::Simulator;

use medproof_basics::{code::Code, error::NodeError};

/// Creates the error for a module, manifest or test file that cannot be used.
fn invalid(cause: impl std::fmt::Display) -> NodeError {
    NodeError::new(Code::NodeContractInvalid).with("cause", medproof_basics::text::printable(&cause.to_string()))
}
