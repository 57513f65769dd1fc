//! Ledger contracts (`docs/reference/events.md` section 3): the events that run them, their state, and the interface to
//! the engine.
//!
//! The executor runs a member's contracts after the built-in rule of an event. This crate contains no engine; the node
//! passes one in as a [`ContractRunner`].

mod attachment;
mod execute;
mod input;
mod leaves;
mod runner;
mod trigger;

pub use attachment::{ContractAttachment, MAX_CONTENTS_PACKS, MAX_REASON_BYTES, Override};
pub(crate) use execute::run_contracts;
pub use leaves::{ContractLeaves, ContractSettings, Follow, MAX_PREDECESSORS};
pub use runner::{
    ContractMessage, ContractOutput, ContractRunner, ContractState, MAX_WRITES, Notice, NoticeKind, RunError,
    TriggerEvent, TriggerLot, Visibility,
};
pub use trigger::{MAX_CONTRACTS_PER_KIND, TRIGGERS, TriggerSet, counterparty, trigger_of};

use medproof_core::{hash::Digest, leaf::ContractId};

/// A change to contracts, for projections.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ContractEffect {
    /// The code with this hash was published.
    Published(Digest),
    /// The sender created a contract.
    Created(ContractId),
    /// The sender follows a contract.
    Followed(ContractId),
    /// The sender left a contract.
    Left(ContractId),
    /// A contract wrote the value with this key.
    Wrote(ContractId, Visibility, String),
    /// A contract ran, or an override skipped it.
    Ran(ContractRun),
}

/// The record of one contract's part in an accepted event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "built by the rules only")]
pub struct ContractRun {
    /// The contract.
    pub contract: ContractId,
    /// The sender's reason, if an override set a refusal aside or skipped the contract.
    pub override_reason: Option<String>,
    /// The refusal that was set aside. `None` together with a reason means that the contract was skipped.
    pub refusal: Option<ContractMessage>,
    /// The notes, alerts and quarantines.
    pub notices: Vec<Notice>,
}

/// The cause of `rules.contract.refused` or `rules.contract.failed`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "built by the rules only")]
pub struct ContractRefusal {
    /// The contract.
    pub contract: ContractId,
    /// The hash of its code.
    pub code: Digest,
    /// The contract's own message, or a description of its failure.
    pub cause: Result<ContractMessage, String>,
}
