//! An in-memory event log, used for test vectors, tests and as a reference for the node.

use super::{
    LeafIndex, TreeSize,
    hash::LogHash,
    proof::{LogError, LogProof},
    prover::{self, LogNodeSource},
};
use alloc::vec::Vec;

/// A log with the hashes of all its complete subtrees.
#[derive(Clone, Debug, Default)]
pub struct InMemoryLog {
    /// `levels[h][i]` is the root of the 2ʰ entries starting at i · 2ʰ.
    levels: Vec<Vec<LogHash>>,
}

impl InMemoryLog {
    /// Creates an empty log.
    pub const fn new() -> Self {
        Self { levels: Vec::new() }
    }

    /// Appends a leaf hash and returns its index.
    pub fn append(&mut self, leaf: LogHash) -> LeafIndex {
        let index = self.size().0;
        let mut hash = leaf;
        let mut level = 0;
        loop {
            if self.levels.len() == level {
                self.levels.push(Vec::new());
            }
            let Some(row) = self.levels.get_mut(level) else { break };
            row.push(hash);
            let (pairs, []) = row.as_chunks::<2>() else { break };
            let Some([left, right]) = pairs.last() else { break };
            hash = LogHash::node(left, right);
            level += 1;
        }
        LeafIndex(index)
    }

    /// Returns the number of entries.
    pub fn size(&self) -> TreeSize {
        TreeSize(self.levels.first().map_or(0, Vec::len) as u64)
    }

    /// Returns the leaf hash of an entry.
    pub fn leaf(&self, index: LeafIndex) -> Option<LogHash> {
        self.levels.first()?.get(usize::try_from(index.0).ok()?).copied()
    }

    /// Returns the root of all entries.
    pub fn root(&self) -> LogHash {
        self.root_at(self.size()).unwrap_or_else(LogHash::empty_root)
    }

    /// Returns the root of the first `size` entries, or `None` if the log is shorter.
    pub fn root_at(&self, size: TreeSize) -> Option<LogHash> {
        prover::root_at(self, size).ok()?
    }

    /// Builds an inclusion proof for entry `index`, using the log's first `size` entries. Returns `None` if `index` or
    /// `size` is out of range.
    pub fn inclusion_proof(&self, index: LeafIndex, size: TreeSize) -> Option<LogProof> {
        prover::inclusion_proof(self, index, size).ok()?
    }

    /// Builds a consistency proof from `size1` to `size2` entries.
    ///
    /// Returns `None` unless `1 <= size1 <= size2` and the log has at least `size2` entries.
    pub fn consistency_proof(&self, size1: TreeSize, size2: TreeSize) -> Option<LogProof> {
        prover::consistency_proof(self, size1, size2).ok()?
    }
}

impl LogNodeSource for InMemoryLog {
    type Error = LogError;

    fn size(&self) -> TreeSize {
        Self::size(self)
    }

    fn node(&self, level: u32, index: u64) -> Result<LogHash, LogError> {
        let row = self.levels.get(level as usize).ok_or(LogError::Size)?;
        let hash = usize::try_from(index).ok().and_then(|index| row.get(index));
        hash.copied().ok_or(LogError::Index)
    }
}
