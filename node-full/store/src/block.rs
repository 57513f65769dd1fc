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

/// The relation of a block to its parent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lineage {
    /// The validators that the parent names certify the block, at a later time.
    SameChain,
    /// The block starts a successor chain with validators of its own.
    Successor,
}

impl Lineage {
    /// Returns true if `header` may come after `parent`.
    pub(crate) fn links(self, parent: &Header, header: &Header) -> bool {
        parent.chain_id() == header.chain_id()
            && header.fields().is_some_and(|fields| fields.parent_hash == parent.hash())
            && match self {
                Self::SameChain => parent.next_set_hash() == header.set_hash() && parent.time() < header.time(),
                Self::Successor => header.set_hash() == header.next_set_hash() && parent.log() == header.log(),
            }
    }
}

/// The result of validating a block against the store.
pub(crate) struct CheckedBlock {
    pub(crate) fields: HeaderFields,
    pub(crate) lineage: Lineage,
    pub(crate) tiles: Vec<TileRow>,
}

impl NewBlock {
    /// Validates the block against its header and verifies its certificate.
    pub(crate) fn check(&self, view: &StoreView, lineage: Lineage) -> Result<CheckedBlock, StoreError> {
        let fields = self.header.fields().ok_or(StoreError::Block(BlockError::Version))?;
        self.check_parent(view, &fields, lineage)?;
        self.check_certificate(view, lineage)?;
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
        Ok(CheckedBlock { fields, lineage, tiles })
    }

    fn check_parent(&self, view: &StoreView, fields: &HeaderFields, lineage: Lineage) -> Result<(), StoreError> {
        let expected = view.tip().map_or(Height(0), |tip| Height(tip.height().0 + 1));
        if fields.height != expected {
            return Err(StoreError::Block(BlockError::Height { expected, found: fields.height }));
        }
        let follows = view.tip().is_none_or(|tip| lineage.links(tip, &self.header));
        if follows { Ok(()) } else { Err(StoreError::Block(BlockError::Parent)) }
    }

    fn check_certificate(&self, view: &StoreView, lineage: Lineage) -> Result<(), StoreError> {
        match (&self.certificate, view.tip()) {
            (None, None) => Ok(()),
            (Some(certificate), Some(_)) => {
                let set = match lineage {
                    Lineage::SameChain => view.set(self.header.set_hash())?,
                    Lineage::Successor => self.next_set.clone().filter(|set| set.hash() == self.header.set_hash()),
                };
                let set = set.ok_or(StoreError::Block(BlockError::Set))?;
                certificate.verify(&self.header, &set).map_err(|error| StoreError::Block(BlockError::Certified(error)))
            }
            _ => Err(StoreError::Block(BlockError::Certificate)),
        }
    }
}
