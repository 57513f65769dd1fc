//! The interface between the rules and the engine that runs contracts.

#![expect(clippy::exhaustive_structs, clippy::exhaustive_enums, reason = "a change needs a new rules version")]

use crate::overlay::ReadError;
use medproof_core::{
    event::EventKind,
    hash::Digest,
    identity::{Day, Lot, MemberId, ProductCode},
};
use std::collections::BTreeMap;

/// An engine for ledger contracts. A successful run must give the same output on every node.
pub trait ContractRunner {
    /// Returns true if any member may publish this code without the validators' approval.
    fn is_standard(&self, code: &Digest) -> bool;

    /// Runs the code with hash `code` on an event.
    fn run(
        &self,
        code: &Digest,
        parameters: &[u8],
        event: &TriggerEvent,
        state: &mut dyn ContractState,
    ) -> Result<ContractOutput, RunError>;
}

/// Read access to one contract's leaves.
pub trait ContractState {
    /// Returns the contract's WebAssembly module.
    fn code(&mut self) -> Result<Vec<u8>, ReadError>;

    /// Returns a private value, which may be inherited from a predecessor.
    fn get(&mut self, key: &str) -> Result<Option<Vec<u8>>, ReadError>;
}

/// An event as a contract sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TriggerEvent {
    /// The event's kind.
    pub kind: EventKind,
    /// The sender.
    pub sender: MemberId,
    /// The day of the block.
    pub today: Day,
    /// The consignee, or the other party of a trade step.
    pub counterparty: Option<MemberId>,
    /// The event's packs by lot, without recalled and withdrawn ones.
    pub lots: Vec<TriggerLot>,
    /// The encoded argument of a call.
    pub argument: Vec<u8>,
}

/// An event's packs of one lot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TriggerLot {
    /// The product.
    pub product: ProductCode,
    /// The lot number.
    pub lot: Lot,
    /// The last day of use.
    pub expiry: Day,
    /// The number of packs.
    pub packs: u32,
    /// The quantity left in those packs.
    pub units: u32,
}

/// The result of a run that did not fail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContractOutput {
    /// The refusal, if any.
    pub refusal: Option<ContractMessage>,
    /// The index in [`TriggerEvent::lots`] of the lot that the refusal concerns.
    pub refused_lot: Option<usize>,
    /// The notes, alerts and quarantines.
    pub notices: Vec<Notice>,
    /// The indexes of the lots to quarantine.
    pub quarantined_lots: Vec<usize>,
    /// The values to store.
    pub writes: BTreeMap<(Visibility, String), Vec<u8>>,
}

/// Maximum number of values that one run writes.
pub const MAX_WRITES: usize = 64;

/// The key of a sentence in a contract's manifest, with the values of its placeholders.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContractMessage {
    /// The key.
    pub key: String,
    /// The placeholders' names and values.
    pub values: Vec<(String, String)>,
}

/// A message that does not refuse the event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// Its purpose.
    pub kind: NoticeKind,
    /// The message.
    pub message: ContractMessage,
}

/// The purpose of a [`Notice`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeKind {
    /// A line for the contract's activity.
    Note = 0,
    /// An alert for the sender's staff.
    Alert = 1,
    /// An alert for the regulators.
    RegulatorAlert = 2,
    /// The reason for a quarantine.
    Quarantine = 3,
}

/// The readers of a contract's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Visibility {
    /// The members.
    Private = 0,
    /// Anybody who knows the key.
    Public = 1,
}

/// The reason that a run has no output.
#[derive(Debug)]
pub enum RunError {
    /// The contract trapped or exceeded a limit. The text is for its author and never reaches a block.
    Failed(String),
    /// The node could not read its state.
    Read(ReadError),
}
