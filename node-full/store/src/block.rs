//! Blocks to be committed, and their validation.

use crate::{
    error::{BlockError, StoreError},
    log::TileRow,
    rows::RowWrite,
    tree::StagedChanges,
    view::StoreView,
};
use medproof_core::{
    certificate::Certificate,
    hash::Digest,
    header::{Header, HeaderFields, Height},
    validators::ValidatorSet,
};

/// A block that consensus has decided, with all the changes that it makes to the store.
#[derive(Clone, Debug)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct NewBlock {
    /// The header.
    pub header: Header,
    /// The quorum certificate; `None` at height 0.
    pub certificate: Option<Certificate>,
    /// The validator set that the header names for the next block. May be omitted if it is already stored.
    pub next_set: Option<ValidatorSet>,
    /// The block's events, in order.
    pub events: Vec<LoggedEvent>,
    /// The staged state changes.
    pub staged: StagedChanges,
    /// Rows to write to the caller's own tables.
    pub rows: Vec<RowWrite>,
}

/// An event and its log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a plain pair")]
pub struct LoggedEvent {
    /// The event's bytes.
    pub event: Vec<u8>,
    /// The log entry's bytes.
    pub entry: Vec<u8>,
}

/// A block proposal that consensus has not decided on yet.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct UndecidedProposal {
    /// The round in which it was proposed.
    pub round: u32,
    /// The hash of its header.
    pub header_hash: Digest,
    /// Opaque proposal data supplied by the caller.
    pub bytes: Vec<u8>,
}

/// The result of validating a block against the store.
pub(crate) struct CheckedBlock {
    pub(crate) fields: HeaderFields,
    pub(crate) tiles: Vec<TileRow>,
}

impl NewBlock {
    /// Validates the block against its header and verifies its certificate.
    pub(crate) fn check(&self, view: &StoreView) -> Result<CheckedBlock, StoreError> {
        let fields = self.header.fields().ok_or(StoreError::Block(BlockError::Version))?;
        self.check_parent(view, &fields)?;
        self.check_certificate(view)?;
        let known = self.next_set.as_ref().is_some_and(|set| *set.hash() == fields.next_set_hash);
        if !known && view.set(&fields.next_set_hash)?.is_none() {
            return Err(StoreError::Block(BlockError::Set));
        }
        if self.staged.base != view.root_summary() {
            return Err(StoreError::Block(BlockError::Staged));
        }
        if self.staged.state_root() != fields.state_root {
            return Err(StoreError::Block(BlockError::StateRoot));
        }
        let (tail, tiles) = view.log_tail()?.append_rows(self.events.iter().map(|event| &event.entry[..]))?;
        if (tail.size(), tail.root()) != (fields.log_size, fields.log_root) {
            return Err(StoreError::Block(BlockError::Log { expected: tail.size(), found: fields.log_size }));
        }
        Ok(CheckedBlock { fields, tiles })
    }

    fn check_parent(&self, view: &StoreView, fields: &HeaderFields) -> Result<(), StoreError> {
        let expected = view.tip().map_or(Height(0), |tip| Height(tip.height().0 + 1));
        if fields.height != expected {
            return Err(StoreError::Block(BlockError::Height { expected, found: fields.height }));
        }
        let follows = view.tip().is_none_or(|tip| {
            *tip.chain_id() == fields.chain_id
                && tip.hash() == fields.parent_hash
                && *tip.next_set_hash() == fields.set_hash
                && tip.time() < fields.time
        });
        if follows { Ok(()) } else { Err(StoreError::Block(BlockError::Parent)) }
    }

    fn check_certificate(&self, view: &StoreView) -> Result<(), StoreError> {
        match (&self.certificate, view.tip()) {
            (None, None) => Ok(()),
            (Some(certificate), Some(_)) => {
                let set = view.set(self.header.set_hash())?.ok_or(StoreError::Block(BlockError::Set))?;
                certificate.verify(&self.header, &set).map_err(|error| StoreError::Block(BlockError::Certified(error)))
            }
            _ => Err(StoreError::Block(BlockError::Certificate)),
        }
    }
}
