//! The custody chain: a hash chain over all events of a pack or logistic unit. Its head is stored in the item's leaf.
//!
//! ```text
//! own event         r' = tagged("medproof custody", r ‖ entry hash)
//! joining, leaving  r' = tagged("medproof custody", r ‖ unit path ‖ unit events u32 ‖ unit r ‖ entry hash)
//! ```
//!
//! When items join or leave a logistic unit, the event is first appended once to the unit's own chain. Each of those
//! items then applies the second formula, using the unit's updated values. This makes the whole history provable
//! against the pack's leaf: [`CustodyChain::replay`] must end at the leaf's count and running hash.

#[doc(hidden)]
pub use crate::compat::in_custody::*;
use crate::{
    encoding::{DecodeError, Reader, WireFormat, put_count16},
    event::LogEntry,
    hash::{Digest, DomainTag, tagged},
    identity::MemberId,
    log::LogHash,
    state::Path,
};
use alloc::vec::Vec;

/// The head of a custody chain, as stored in a leaf: the event count and the running hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a count and a hash")]
pub struct CustodyChainHead {
    /// Number of events.
    pub events: u32,
    /// Running hash.
    pub hash: Digest,
}

impl CustodyChainHead {
    /// The head of an empty chain.
    pub const START: Self = Self { events: 0, hash: Digest::ZERO };

    /// Returns the new head after an event that does not involve joining or leaving a unit.
    #[must_use]
    pub fn after(&self, entry: &LogEntry) -> Self {
        let entry = LogHash::leaf(&entry.to_wire());
        self.next(tagged(DomainTag::Custody, &[&self.hash.0, entry.as_bytes()]))
    }

    /// Returns the head after joining or leaving the unit at `path`. The unit's chain must already include the event.
    #[must_use]
    pub fn after_unit(&self, path: &Path, unit: &Self, entry: &LogEntry) -> Self {
        let entry = LogHash::leaf(&entry.to_wire());
        let parts = [&self.hash.0, path.as_bytes(), &unit.events.to_be_bytes()[..], &unit.hash.0, entry.as_bytes()];
        self.next(tagged(DomainTag::Custody, &parts))
    }

    const fn next(&self, hash: Digest) -> Self {
        Self { events: self.events.saturating_add(1), hash }
    }
}

/// One event in a custody chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "a new step needs a new format version")]
pub enum CustodyStep {
    /// An event of the pack or unit itself. Encoded as 0 ‖ entry 39.
    Own(LogEntry),
    /// An event in which the item joins or leaves a unit. Encoded as 1 ‖ unit path 32 ‖ unit events u32 ‖ unit hash 32
    /// ‖ entry 39.
    Unit(Path, CustodyChainHead, LogEntry),
}

impl CustodyStep {
    /// Returns the event's log entry.
    pub const fn entry(&self) -> &LogEntry {
        match self {
            Self::Own(entry) | Self::Unit(_, _, entry) => entry,
        }
    }

    fn after(&self, custody: &CustodyChainHead) -> CustodyChainHead {
        match self {
            Self::Own(entry) => custody.after(entry),
            Self::Unit(path, unit, entry) => custody.after_unit(path, unit, entry),
        }
    }
}

/// A custody chain: the events of one pack or unit, in order. Encoded as count u16 (≤ 10,000) ‖ steps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a list of steps")]
pub struct CustodyChain(pub Vec<CustodyStep>);

impl CustodyChain {
    /// Replays the steps and returns the resulting head.
    pub fn replay(&self) -> CustodyChainHead {
        self.0.iter().fold(CustodyChainHead::START, |custody, step| step.after(&custody))
    }

    /// Returns the initial head, followed by the head after each step.
    pub(crate) fn heads(&self) -> Vec<CustodyChainHead> {
        let mut head = CustodyChainHead::START;
        let mut heads = Vec::with_capacity(self.0.len() + 1);
        heads.push(head);
        for step in &self.0 {
            head = step.after(&head);
            heads.push(head);
        }
        heads
    }
}

impl WireFormat for CustodyChain {
    fn put(&self, out: &mut Vec<u8>) {
        put_count16(out, self.0.len());
        for step in &self.0 {
            match step {
                CustodyStep::Own(entry) => {
                    out.push(0);
                    entry.put(out);
                }
                CustodyStep::Unit(path, unit, entry) => {
                    out.push(1);
                    out.extend_from_slice(path.as_bytes());
                    out.extend_from_slice(&unit.events.to_be_bytes());
                    unit.hash.put(out);
                    entry.put(out);
                }
            }
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let count = reader.count16(0..=10_000, 40)?;
        let mut steps = Vec::with_capacity(count);
        for _ in 0..count {
            steps.push(match reader.u8()? {
                0 => CustodyStep::Own(LogEntry::get(reader)?),
                1 => CustodyStep::Unit(
                    Path::new(reader.array()?),
                    CustodyChainHead { events: reader.u32()?, hash: Digest::get(reader)? },
                    LogEntry::get(reader)?,
                ),
                _ => return Err(DecodeError::Value),
            });
        }
        Ok(Self(steps))
    }
}

/// Derives the holder salt for the leaf at `path`: tagged("medproof holder salt", event salt ‖ path). This salt hides
/// which member holds the item.
///
/// To reveal a holder to an outsider, share this salt and never the event's salt.
pub fn holder_salt(event_salt: &[u8; 32], path: &Path) -> Digest {
    tagged(DomainTag::HolderSalt, &[event_salt, path.as_bytes()])
}

/// Computes a holder commitment: tagged("medproof holder", holder salt ‖ member u32).
pub fn holder(holder_salt: &Digest, member: MemberId) -> Digest {
    tagged(DomainTag::Holder, &[&holder_salt.0, &member.0.to_be_bytes()])
}

/// Computes the commitment to a member's site: tagged("medproof place", holder salt ‖ member u32 ‖ site u64).
///
/// The salt depends on the pack's path, so two packs dispensed together have different commitments.
pub fn place(holder_salt: &Digest, member: MemberId, site: u64) -> Digest {
    tagged(DomainTag::Place, &[&holder_salt.0, &member.0.to_be_bytes(), &site.to_be_bytes()])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{event::EventKind, event::MemberRole, identity::Day};
    use std::vec;

    fn entry(kind: u16) -> LogEntry {
        LogEntry { kind: EventKind(kind), day: Day(1), role: MemberRole(2), envelope: Digest([3; 32]) }
    }

    #[test]
    fn a_replayed_chain_ends_at_the_leaf() {
        let path = Path::new([5; 32]);
        let unit = CustodyChainHead::START.after(&entry(1)).after(&entry(2));
        let steps =
            vec![CustodyStep::Own(entry(1)), CustodyStep::Unit(path, unit, entry(2)), CustodyStep::Own(entry(3))];
        let expected = CustodyChainHead::START.after(&entry(1)).after_unit(&path, &unit, &entry(2)).after(&entry(3));
        let chain = CustodyChain(steps);
        assert_eq!((chain.replay(), expected.events), (expected, 3));
        assert_eq!(CustodyChain::from_wire(&chain.to_wire()), Ok(chain));
        assert_eq!(CustodyChain::default().replay(), CustodyChainHead::START);
    }

    #[test]
    fn hash_covers_every_part_of_a_step() {
        let (path, unit) = (Path::new([5; 32]), CustodyChainHead { events: 4, hash: Digest([6; 32]) });
        let start = CustodyChainHead { events: 9, hash: Digest([7; 32]) };
        let base = start.after_unit(&path, &unit, &entry(1));
        assert_eq!(base.events, 10);
        for other in [
            start.after(&entry(1)),
            start.after_unit(&path, &unit, &entry(2)),
            start.after_unit(&Path::new([4; 32]), &unit, &entry(1)),
            start.after_unit(&path, &CustodyChainHead { events: 5, ..unit }, &entry(1)),
            start.after_unit(&path, &CustodyChainHead { hash: Digest::ZERO, ..unit }, &entry(1)),
            CustodyChainHead::START.after_unit(&path, &unit, &entry(1)),
        ] {
            assert_ne!(base.hash, other.hash);
        }
    }

    #[test]
    fn formulas_match_the_specification() {
        let (path, unit) = (Path::new([5; 32]), CustodyChainHead { events: 4, hash: Digest([6; 32]) });
        let entry_hash = LogHash::leaf(&entry(1).to_wire());
        let own = tagged(DomainTag::Custody, &[&[&[0; 32][..], entry_hash.as_bytes()].concat()]);
        assert_eq!(CustodyChainHead::START.after(&entry(1)), CustodyChainHead { events: 1, hash: own });
        let parts = [&[0; 32][..], &[5; 32], &[0, 0, 0, 4], &[6; 32], entry_hash.as_bytes()].concat();
        assert_eq!(
            CustodyChainHead::START.after_unit(&path, &unit, &entry(1)).hash,
            tagged(DomainTag::Custody, &[&parts])
        );
    }

    #[test]
    fn the_count_of_events_does_not_wrap() {
        let last = CustodyChainHead { events: u32::MAX, hash: Digest::ZERO };
        assert_eq!(last.after(&entry(1)).events, u32::MAX);
    }

    #[test]
    fn rejects_long_chains_and_unknown_steps() {
        assert_eq!(CustodyChain::from_wire(&[0x27, 0x11]), Err(DecodeError::Bounds));
        assert_eq!(CustodyChain::from_wire(&[0, 1, 0]), Err(DecodeError::Truncated));
        let mut other = vec![0, 1, 2];
        other.extend([0; 39]);
        assert_eq!(CustodyChain::from_wire(&other), Err(DecodeError::Value));
    }

    #[test]
    fn commitments_depend_on_salt_and_member() {
        let (path, other) = (Path::new([5; 32]), Path::new([6; 32]));
        let salt = holder_salt(&[1; 32], &path);
        assert_ne!(salt, holder_salt(&[1; 32], &other));
        assert_ne!(salt, holder_salt(&[2; 32], &path));
        assert_ne!(holder(&salt, MemberId(1)), holder(&salt, MemberId(2)));
        assert_ne!(place(&salt, MemberId(1), 1), place(&salt, MemberId(1), 2));
        assert_ne!(place(&salt, MemberId(1), 1), holder(&salt, MemberId(1)));
    }
}
