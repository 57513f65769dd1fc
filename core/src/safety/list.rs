//! Verified slices of the safety list, and the check of an item against them.

use super::{
    SafetyProof,
    part::{Part, decode_leaf, slice_span},
};
use crate::{
    coverage::{Coverage, ItemLabel},
    encoding::{DecodeError, Reader},
    facts::ProofCoverageError,
    hash::Digest,
    header::UnixMillis,
    identity::ProductCode,
    leaf::{Leaf, LeafPathBuilder, SafetyDirectory, SafetyEntry, SafetySlice, SafetyStatus},
    state::{Path, PathLookupResult},
    trust_error::{BoxedTrustError, TrustError},
    verdict::{BlockHeightAndTime, Policy, ProofOrigin, Purpose},
};
use alloc::vec::Vec;
use core::ops::Range;

/// The directory and some slices of the list, as one certified header has them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SafetyList {
    chain_id: Digest,
    as_of: BlockHeightAndTime,
    /// Whether the client already trusted a newer header.
    is_older: bool,
    directory: Option<SafetyDirectory>,
    /// The ranges of paths whose every leaf is proved, ascending and merged.
    spans: Vec<Range<u64>>,
    leaves: Vec<(Path, Leaf)>,
}

/// The result of checking one item.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SafetyCheck<'a> {
    /// The active entries that cover the item or may cover it. They count even if there is a gap.
    pub matches: Vec<(Coverage, &'a SafetyEntry)>,
    /// The reason why there may be other notices.
    pub gap: Option<SafetyGap>,
}

/// A reason why a list cannot show that an item has no notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SafetyGap {
    /// The chain has no list, or has not yet added its older restrictions.
    Incomplete,
    /// The proof lacks all or a part of this slice.
    MissingSlice(SafetySlice),
    /// The header is too old, or the client already trusted a newer one.
    Stale,
    /// The header's time is ahead of the device's clock.
    Future,
}

impl SafetyList {
    /// Verifies the parts of a proof.
    ///
    /// # Precondition
    /// The header is certified, and has the root of the directory's proof.
    pub(crate) fn verify(proof: &SafetyProof, is_older: bool) -> Result<Self, BoxedTrustError> {
        let header = proof.header.fields().ok_or(TrustError::NewerHeader)?;
        let paths = LeafPathBuilder::new(&header.chain_id);
        let path = paths.safety_directory();
        proof.directory.check_exact(&[path]).map_err(TrustError::State)?;
        let directory = match proof.directory.lookup(&path) {
            PathLookupResult::Present(value) => match decode_leaf(value)? {
                Leaf::SafetyDirectory(directory) => Some(directory),
                _ => return Err(ProofCoverageError::LeafType.into()),
            },
            _ if header.rules_version < SafetyDirectory::RULES_VERSION => None,
            _ => return Err(ProofCoverageError::Dangling.into()),
        };
        let mut spans = Vec::<Range<u64>>::new();
        let mut leaves = Vec::new();
        let mut reader = Reader::new(&proof.parts);
        while !reader.rest().is_empty() {
            let part = Part::verify(&mut reader, &paths, &header.state_root)?;
            match spans.last_mut() {
                Some(last) if last.end > part.span.start => return Err(DecodeError::Order.into()),
                Some(last) if last.end == part.span.start => last.end = part.span.end,
                _ => spans.push(part.span),
            }
            leaves.extend(part.leaves);
        }
        let as_of = BlockHeightAndTime { height: header.height, time: header.time };
        Ok(Self { chain_id: header.chain_id, as_of, is_older, directory, spans, leaves })
    }

    /// Matches an item against the entries of its code and, for an alias, of the canonical code.
    pub fn check(&self, product: &ProductCode, item: &ItemLabel, now: UnixMillis) -> SafetyCheck<'_> {
        let mut check = SafetyCheck { matches: Vec::new(), gap: self.gap_at(now) };
        for code in [product].into_iter().chain(self.canonical(product)) {
            let slice = self.paths().safety_slice(code);
            check.gap = check.gap.or((!self.has_slice(slice)).then_some(SafetyGap::MissingSlice(slice)));
            let active = self.entries(slice).filter(|it| it.key.product == *code && it.status == SafetyStatus::Active);
            for entry in active {
                let is_exempt =
                    entry.exempt_lots(self.entries(slice)).into_iter().any(|lot| item.lot == Some(lot.into()));
                let coverage = entry.coverage(product, item);
                check.matches.extend((coverage != Coverage::NotCovered && !is_exempt).then_some((coverage, entry)));
            }
        }
        check
    }

    /// Returns the header that the list is proved against.
    pub const fn as_of(&self) -> BlockHeightAndTime {
        self.as_of
    }

    /// Returns the directory, or `None` if the chain's rules keep no list.
    pub const fn directory(&self) -> Option<&SafetyDirectory> {
        self.directory.as_ref()
    }

    /// Returns true if every leaf of a slice is proved.
    pub fn has_slice(&self, slice: SafetySlice) -> bool {
        let wanted = slice_span(slice);
        self.spans.iter().any(|span| span.start <= wanted.start && wanted.end <= span.end)
    }

    /// Iterates over the proved entries of a slice, also the ended ones.
    pub fn entries(&self, slice: SafetySlice) -> impl Iterator<Item = &SafetyEntry> {
        self.leaves_in(slice)
            .iter()
            .filter_map(|(_, leaf)| if let Leaf::SafetyEntry(entry) = leaf { Some(entry) } else { None })
    }

    /// Returns the canonical code of an alias.
    fn canonical(&self, code: &ProductCode) -> Option<&ProductCode> {
        self.leaves_in(self.paths().safety_slice(code)).iter().find_map(|(_, leaf)| match leaf {
            Leaf::SafetyAlias(alias, canonical) if alias == code => Some(canonical),
            _ => None,
        })
    }

    pub(super) const fn paths(&self) -> LeafPathBuilder<'_> {
        LeafPathBuilder::new(&self.chain_id)
    }

    /// Returns the proved leaves of a slice, ascending.
    pub(super) fn leaves_in(&self, slice: SafetySlice) -> &[(Path, Leaf)] {
        let start = self.leaves.partition_point(|(path, _)| SafetySlice::of(path) < slice);
        let end = self.leaves.partition_point(|(path, _)| SafetySlice::of(path) <= slice);
        self.leaves.get(start..end).unwrap_or_default()
    }

    pub(crate) fn gap_at(&self, now: UnixMillis) -> Option<SafetyGap> {
        let policy = Policy::new(Purpose::Holder, ProofOrigin::Online);
        if self.is_older || now.0.saturating_sub(self.as_of.time.0) > policy.max_age_ms() {
            Some(SafetyGap::Stale)
        } else if self.as_of.time.0.saturating_sub(now.0) > policy.clock_tolerance_ms {
            Some(SafetyGap::Future)
        } else {
            self.directory.as_ref().is_none_or(|it| it.sweep.is_some()).then_some(SafetyGap::Incomplete)
        }
    }
}

impl SafetyCheck<'_> {
    /// Returns true if it is proved that no notice covers the item.
    pub const fn is_clear(&self) -> bool {
        self.matches.is_empty() && self.gap.is_none()
    }
}
