//! Candidate blocks for the next height, both validated and waiting for validation.

use crate::{
    chain::{Block, Round, StoredProposal},
    engine::context::{BlockHeight, HeaderHash},
    streams::StreamedBlock,
};
use std::collections::{BTreeMap, BTreeSet};

/// Undecided blocks in memory. The chain also stores the valid ones durably.
#[derive(Debug, Default)]
pub(crate) struct CandidateBlocks {
    valid: BTreeMap<HeaderHash, Block>,
    /// The rounds in which each block was proposed. The same block can be proposed in several rounds.
    proposed: BTreeSet<(Round, HeaderHash)>,
    parked: Vec<StreamedBlock>,
    ahead: Vec<StreamedBlock>,
    validation_counts: BTreeMap<Round, usize>,
}

impl CandidateBlocks {
    /// Resets for a new height. Loads the proposals that the chain has stored. Blocks that arrived early for this
    /// height are queued for validation.
    pub(crate) fn begin(&mut self, height: BlockHeight, stored: Vec<StoredProposal>) {
        let (ahead, parked) = self.ahead.drain(..).partition(|streamed| streamed.head.height > height);
        *self = Self { parked, ahead, ..Self::default() };
        for StoredProposal { round, block } in stored {
            self.add(round, block);
        }
    }

    /// Returns the valid block with this hash.
    pub(crate) fn get(&self, hash: HeaderHash) -> Option<&Block> {
        self.valid.get(&hash)
    }

    /// Iterates over the round and hash of every valid proposal.
    pub(crate) fn proposed(&self) -> impl Iterator<Item = (Round, HeaderHash)> {
        self.proposed.iter().copied()
    }

    /// Returns the valid block proposed in `round`. If this node was the proposer, that is its own block.
    pub(crate) fn of_round(&self, round: Round) -> Option<&Block> {
        let (_, hash) = self.proposed.iter().find(|(of, _)| *of == round)?;
        self.get(*hash)
    }

    /// Adds a valid block that was proposed in `round`. The chain must already have stored the block for that round.
    pub(crate) fn add(&mut self, round: Round, block: Block) {
        let hash = HeaderHash(block.header.hash());
        self.proposed.insert((round, hash));
        self.valid.entry(hash).or_insert(block);
    }

    /// Removes and returns a block once it has been decided.
    pub(crate) fn take(&mut self, hash: HeaderHash) -> Option<Block> {
        self.valid.remove(&hash)
    }

    /// Counts a validation attempt for `round` and returns true if it is within the limit. The limit exists because
    /// executing a block is expensive, and a proposer can sign many different blocks.
    pub(crate) fn may_validate(&mut self, round: Round) -> bool {
        let judged = self.validation_counts.entry(round).or_default();
        *judged += 1;
        *judged <= MAX_VALIDATIONS_PER_ROUND
    }

    /// Sets aside a block that was not valid on arrival, so that it is validated again in a later round.
    pub(crate) fn park(&mut self, streamed: StreamedBlock) {
        if self.parked.len() < MAX_PARKED && !self.parked.contains(&streamed) {
            self.parked.push(streamed);
        }
    }

    /// Removes and returns the blocks that [`Self::park`] set aside.
    pub(crate) fn take_parked(&mut self) -> Vec<StreamedBlock> {
        std::mem::take(&mut self.parked)
    }

    /// Buffers a block that arrived too early to be validated. The block can be up to [`HEIGHTS_AHEAD`] heights above
    /// `height`. Without this buffer, a node that falls behind under load would receive every block through sync, too
    /// late to vote.
    pub(crate) fn hold_ahead(&mut self, height: BlockHeight, streamed: StreamedBlock) {
        let held: usize = self.ahead.iter().map(|held| held.body.len()).sum();
        let has_room = self.ahead.len() < 2 * HEIGHTS_AHEAD && held < MAX_AHEAD_BYTES;
        if has_room && (1..=HEIGHTS_AHEAD as u64).contains(&streamed.head.height.0.saturating_sub(height.0)) {
            self.ahead.push(streamed);
        }
    }
}

/// Number of future heights for which blocks, and the engine's votes, are buffered.
pub(crate) const HEIGHTS_AHEAD: usize = 64;

const MAX_AHEAD_BYTES: usize = 56 << 20;

const MAX_PARKED: usize = 8;

/// Maximum validations per round: enough for the proposer's block, a few copies that relays have altered, and retries
/// of earlier blocks.
const MAX_VALIDATIONS_PER_ROUND: usize = 8;
