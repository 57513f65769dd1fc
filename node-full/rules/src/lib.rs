//! The ledger's state transition rules: a pure function of the previous state, the event and the header's time.
//!
//! This crate implements `docs/EVENTS.md`. An event is checked in a fixed order and is applied or refused atomically.
//! Every refusal has a stable code. The crate does not access the clock, files or network.
//!
//! * [`body`] builds, encodes and decodes event bodies.
//! * [`Executor`] applies events in sequence on top of a [`State`] and returns the block's [`Changes`].
//! * [`effect`] describes the changes for projections, including identifiers that leaves do not store.
//! * [`table`] has the state tables, [`kind`] the kinds and their permitted senders, and [`nmvs`] the
//!   mapping of refusals to the European verification system.

#![forbid(unsafe_code)]
#![warn(missing_docs, clippy::exhaustive_enums, clippy::exhaustive_structs)]

pub mod body;
mod check;
pub mod effect;
mod envelope;
mod executor;
mod exposure;
mod hold;
mod item;
pub mod kind;
mod kinds;
pub mod nmvs;
mod numbers;
mod overlay;
mod refusal;
pub mod table;
mod touch;
mod turn;

pub use effect::{Effect, Held, ItemName, PackEffect, UnitEffect};
pub use envelope::Signed;
pub use executor::{Applied, Changes, Executor};
pub use kinds::packs::was_taken_back;
pub use overlay::{ReadError, State};
pub use refusal::{CODES, Fault, Level, Refusal, Rule};

/// The newest rules version that this program implements. New chains start with it.
pub const RULES_VERSION: u32 = 3;
