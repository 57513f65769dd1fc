//! Log proofs: the sibling hashes along a path through the log.

use super::hash::LogHash;
use crate::encoding::{DecodeError, DecodeField, Reader, WireFormat, put_number};
use alloc::vec::Vec;

/// An inclusion or consistency proof: at most 64 hashes, ordered from the leaves towards the root.
///
/// Its encoding is `count u8 (0..=64) ‖ hashes`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogProof(Vec<LogHash>);

impl LogProof {
    /// Maximum number of hashes.
    pub const MAX_HASHES: usize = 64;

    /// Creates a proof, or returns `None` if there are too many hashes.
    pub fn new(hashes: Vec<LogHash>) -> Option<Self> {
        (hashes.len() <= Self::MAX_HASHES).then_some(Self(hashes))
    }

    /// Returns the hashes.
    pub fn hashes(&self) -> &[LogHash] {
        &self.0
    }
}

impl WireFormat for LogProof {
    fn put(&self, out: &mut Vec<u8>) {
        put_number(out, self.0.len() as u64, 1);
        self.0.iter().for_each(|hash| hash.put(out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for LogProof {
    fn read(reader: &mut Reader<'_>) -> Self {
        let count = reader.count(1, 0, Self::MAX_HASHES, 32);
        Self(reader.fields(count))
    }
}

/// The reason a log proof is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum LogError {
    /// The index is not below the size.
    Index,
    /// The older size is 0 or greater than the newer one.
    Size,
    /// The number of hashes does not match the sizes.
    Length,
    /// The proof's root is not the expected one.
    Root,
}

impl LogError {
    /// Returns the stable reason code.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Index => "trust.log.index",
            Self::Size => "trust.log.size",
            Self::Length => "trust.log.length",
            Self::Root => "trust.log.root",
        }
    }
}

impl core::fmt::Display for LogError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for LogError {}

/// Folds `hash` with its siblings. Bit i of `path` is set if the i-th sibling is on the left.
pub(super) fn climb(hash: LogHash, siblings: &[LogHash], path: u64) -> LogHash {
    siblings.iter().enumerate().fold(hash, |hash, (level, sibling)| {
        if path.checked_shr(level as u32).unwrap_or(0) & 1 == 1 {
            LogHash::node(sibling, &hash)
        } else {
            LogHash::node(&hash, sibling)
        }
    })
}

/// Folds `hash` with siblings that are all on the left.
pub(super) fn climb_border(hash: LogHash, siblings: &[LogHash]) -> LogHash {
    siblings.iter().fold(hash, |hash, sibling| LogHash::node(sibling, &hash))
}

/// Counts the sibling hashes in the inclusion proof of `index`. The path from that entry to the root joins the tree's
/// right border at some point. Returns the number of siblings below that point, and the number above it.
///
/// # Precondition
/// `index < size`.
pub(super) const fn levels(index: u64, size: u64) -> (usize, usize) {
    let inner = u64::BITS - (index ^ (size - 1)).leading_zeros();
    let border = match index.checked_shr(inner) {
        Some(rest) => rest.count_ones(),
        None => 0,
    };
    (inner as usize, border as usize)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{string::ToString, vec};

    #[test]
    fn a_proof_has_at_most_64_hashes() {
        let hashes = |count| vec![LogHash::leaf(b""); count];
        let full = LogProof::new(hashes(64));
        let bytes = full.as_ref().map(LogProof::to_wire);
        assert_eq!(bytes.as_deref().map(LogProof::from_wire), full.map(Ok));
        assert_eq!(LogProof::new(hashes(65)), None);
        assert_eq!(LogProof::from_wire(&[65]), Err(DecodeError::Bounds));
        assert_eq!(LogProof::from_wire(&[1]), Err(DecodeError::Truncated));
    }

    #[test]
    fn counts_inner_and_border_levels() {
        // In a log of seven entries, entries 0 to 3 form one subtree, 4 and 5 form another, and 6 is on the right
        // border.
        assert_eq!([0, 3, 4, 5, 6].map(|index| levels(index, 7)), [(3, 0), (3, 0), (2, 1), (2, 1), (0, 2)]);
        assert_eq!(levels(0, 1), (0, 0));
        assert_eq!(levels(u64::MAX - 1, u64::MAX), (0, 63));
        assert_eq!(levels(0, u64::MAX), (64, 0));
    }

    #[test]
    fn codes_are_distinct() {
        let errors = [LogError::Index, LogError::Size, LogError::Length, LogError::Root];
        let codes = errors.map(|error| error.to_string());
        assert_eq!(codes, ["trust.log.index", "trust.log.size", "trust.log.length", "trust.log.root"]);
    }
}
