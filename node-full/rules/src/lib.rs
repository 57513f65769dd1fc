//! The ledger's state transition rules: a pure function of the previous state, the event and the header's time.
//!
//! This crate implements `docs/reference/events.md`. An event is checked in a fixed order and is applied or refused
//! atomically. Every refusal has a stable code. The crate does not access the clock, files or network.
//!
//! * [`body`] builds, encodes and decodes event bodies.
//! * [`BlockExecutor`] applies events in sequence on top of a [`StateReader`] and returns the block's [`StateChanges`].
//! * [`contract`] runs members' contracts through an engine that the caller provides.
//! * [`effect`] describes the changes for projections, including identifiers that leaves do not store.
//! * [`safety`] keeps the list of all notices.
//! * [`table`] has the state tables, [`kind`] the kinds and their permitted senders, and [`nmvs`] the
//!   mapping of refusals to the European verification system.

#![forbid(unsafe_code)]
#![warn(missing_docs, clippy::exhaustive_enums, clippy::exhaustive_structs)]

pub mod body;
mod check;
mod compat;
mod context;
pub mod contract;
pub mod effect;
mod envelope;
mod event_numbers;
mod executor;
mod exposure;
mod hold;
mod item;
mod item_updates;
pub mod kind;
mod kinds;
pub mod nmvs;
mod overlay;
mod refusal;
pub mod safety;
pub mod table;

#[doc(hidden)]
pub use compat::*;
pub use effect::{ItemId, LeafEffect, NewHolder, PackEffect, UnitEffect};
pub use envelope::VerifiedEvent;
pub use executor::{AppliedEvent, BlockExecutor, StateChanges};
pub use exposure::would_exceed_limits;
pub use kinds::{
    packs::was_taken_back,
    reports::{RecallReport, RecallReports},
};
pub use overlay::{ReadError, StateReader};
pub use refusal::{CODES, ExecutionError, Refusal, RefusedObjectKind, Rule};

/// The newest rules version that this crate implements.
pub const RULES_VERSION: u32 = 5;
