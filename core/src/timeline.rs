//! Reconstruction of a pack's or unit's history from custody chains.
//!
//! ```text
//! pack    registered ── joined U ·························· left U ── dispensed
//!                          │                                  ▲
//! U                     joined ── joined V ······ left V ── left
//!                                    │               ▲
//! V                               joined ── shipped ─┘
//! ```
//!
//! An event on a logistic unit applies to all of its contents but is recorded only in the unit's chain. When a pack
//! joins or leaves a unit, the pack's chain commits to the unit's event count and running hash. This also proves the
//! unit's events between those two points. While a unit is inside another unit, its contents cannot change, so these
//! periods are always properly nested.

use crate::{
    custody::{CustodyChain, CustodyChainHead, CustodyStep},
    event::LogEntry,
    leaf::MAX_UNIT_DEPTH,
    state::Path,
};
use alloc::{collections::BinaryHeap, vec::Vec};

/// Returns the complete history of `item`, sorted by day and without duplicates.
///
/// `head` is the custody chain head from the item's leaf. `above` holds the chain heads of the enclosing units. An
/// unpacked unit counts as enclosing while the item's leaf still refers to it. Returns `None` unless every chain
/// matches its head.
pub(crate) fn build_timeline(
    chains: &[(Path, CustodyChain)],
    item: &Path,
    head: CustodyChainHead,
    above: &[(Path, CustodyChainHead)],
) -> Option<Vec<LogEntry>> {
    let chains = chains.iter().map(|(path, chain)| (path, chain.0.as_slice(), chain.heads())).collect();
    let mut unfolding = TimelineBuilder { chains, above, entries: Vec::new() };
    unfolding.add_segment(item, 0, head, MAX_UNIT_DEPTH)?;
    // A pack and its units have separate chains, so their events can be ordered against each other only by day.
    Some(sorted_by_day(&unfolding.entries))
}

/// Sorts entries stably. It uses a heap because the slice sort adds 2 KB to the web verifier.
fn sorted_by_day(entries: &[LogEntry]) -> Vec<LogEntry> {
    let order: BinaryHeap<_> = entries.iter().enumerate().map(|(index, entry)| (entry.day, index)).collect();
    order.into_sorted_vec().iter().filter_map(|(_, index)| entries.get(*index).copied()).collect()
}

/// A chain with its head after each step.
type ReplayedChain<'a> = (&'a Path, &'a [CustodyStep], Vec<CustodyChainHead>);

struct TimelineBuilder<'a> {
    chains: Vec<ReplayedChain<'a>>,
    above: &'a [(Path, CustodyChainHead)],
    entries: Vec<LogEntry>,
}

impl TimelineBuilder<'_> {
    /// Adds the events of the item at `path`, skipping the first `from` events and stopping at `head`. Follows at most
    /// `depth` further levels of enclosing units.
    fn add_segment(&mut self, path: &Path, from: u32, head: CustodyChainHead, depth: usize) -> Option<()> {
        let index = self.chains.iter().position(|(of, ..)| *of == path)?;
        let (_, steps, heads) = self.chains.get(index)?;
        let steps = *steps;
        let len = head.events as usize;
        if heads.get(len) != Some(&head) {
            return None;
        }
        let mut inside: Option<(Path, u32)> = None;
        for (before, step) in (0..head.events).zip(steps) {
            if before == from && inside.is_some() {
                return None;
            }
            match step {
                CustodyStep::Own(entry) => self.add(before >= from, entry),
                CustodyStep::Unit(unit, left, entry) => match inside.take() {
                    Some((joined, since)) => {
                        if joined != *unit {
                            return None;
                        }
                        if before >= from {
                            self.add_segment(unit, since, *left, depth.checked_sub(1)?)?;
                        }
                        self.add(before >= from, entry);
                    }
                    None => {
                        self.add(before >= from, entry);
                        inside = Some((*unit, left.events));
                    }
                },
            }
        }
        let Some((unit, since)) = inside else { return Some(()) };
        let (_, now) = self.above.iter().find(|(of, _)| *of == unit)?;
        self.add_segment(&unit, since, *now, depth.checked_sub(1)?)
    }

    /// Adds an entry unless it is a duplicate. Duplicates arise because an event in which an item joins or leaves a
    /// unit is in both the item's chain and the unit's.
    fn add(&mut self, is_in_range: bool, entry: &LogEntry) {
        if is_in_range && self.entries.last() != Some(entry) {
            self.entries.push(*entry);
        }
    }
}

#[cfg(test)]
#[expect(clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;
    use crate::{
        event::{EventKind, MemberRole},
        hash::Digest,
        identity::Day,
    };
    use std::vec;

    const PACK: Path = Path::new([1; 32]);
    const CASE: Path = Path::new([2; 32]);
    const PALLET: Path = Path::new([3; 32]);

    fn entry(kind: u16) -> LogEntry {
        LogEntry { kind: EventKind(kind), day: Day(u32::from(kind)), role: MemberRole(2), envelope: Digest([3; 32]) }
    }

    /// Builds sample chains. A pack is put into a case, the case goes onto a pallet and off again, and then the pack is
    /// taken out of the case.
    fn sample_chains() -> (Vec<(Path, CustodyChain)>, CustodyChainHead, CustodyChainHead) {
        let mut pallet = vec![CustodyStep::Own(entry(3))];
        let mut case = vec![CustodyStep::Own(entry(2))];
        let head = |steps: &[CustodyStep]| CustodyChain(steps.to_vec()).replay();
        let mut pack = vec![CustodyStep::Own(entry(1)), CustodyStep::Unit(CASE, head(&case), entry(2))];
        case.push(CustodyStep::Unit(PALLET, head(&pallet), entry(3)));
        pallet.push(CustodyStep::Own(entry(4)));
        pallet.push(CustodyStep::Own(entry(5)));
        let on_pallet = (head(&pack), head(&case), head(&pallet));
        case.push(CustodyStep::Unit(PALLET, on_pallet.2, entry(5)));
        case.push(CustodyStep::Own(entry(6)));
        pack.push(CustodyStep::Unit(CASE, head(&case), entry(6)));
        pack.push(CustodyStep::Own(entry(7)));
        let done = head(&pack);
        (
            vec![(PACK, CustodyChain(pack)), (CASE, CustodyChain(case)), (PALLET, CustodyChain(pallet))],
            done,
            on_pallet.0,
        )
    }

    fn kinds(entries: Option<Vec<LogEntry>>) -> Option<Vec<u16>> {
        entries.map(|entries| entries.iter().map(|entry| entry.kind.0).collect())
    }

    #[test]
    fn timeline_includes_unit_events() {
        let (chains, head, _) = sample_chains();
        assert_eq!(kinds(build_timeline(&chains, &PACK, head, &[])), Some(vec![1, 2, 3, 4, 5, 6, 7]));
        // Verification fails if any chain, or any step of a chain, is left out.
        for left_out in 0..chains.len() {
            let mut fewer = chains.clone();
            fewer.remove(left_out);
            assert_eq!(build_timeline(&fewer, &PACK, head, &[]), None, "{left_out}");
            for step in 0..chains[left_out].1.0.len() {
                let mut shorter = chains.clone();
                shorter[left_out].1.0.remove(step);
                assert_eq!(build_timeline(&shorter, &PACK, head, &[]), None, "{left_out} {step}");
            }
        }
    }

    #[test]
    fn timeline_includes_events_of_current_units() {
        let (chains, _, inside) = sample_chains();
        let at = |index: usize, count: usize| {
            let (path, chain) = &chains[index];
            (*path, CustodyChain(chain.0[..count].to_vec()).replay())
        };
        let above = [at(1, 2), at(2, 3)];
        assert_eq!(kinds(build_timeline(&chains, &PACK, inside, &above)), Some(vec![1, 2, 3, 4, 5]));
        // Verification fails unless the heads of both enclosing units are given.
        assert_eq!(build_timeline(&chains, &PACK, inside, &above[..1]), None);
        assert_eq!(build_timeline(&chains, &PACK, inside, &above[1..]), None);
        let early = [at(1, 2), at(2, 2)];
        assert_eq!(kinds(build_timeline(&chains, &PACK, inside, &early)), Some(vec![1, 2, 3, 4]));
    }

    #[test]
    fn timeline_continues_after_unit_is_dissolved() {
        // Event 4 unpacks the case. Event 5 is the pack's next event, and refers to the final head of the case's chain.
        let case = vec![CustodyStep::Own(entry(2)), CustodyStep::Own(entry(4))];
        let joined = CustodyChain(case[..1].to_vec()).replay();
        let last = CustodyChain(case.clone()).replay();
        let pack = vec![
            CustodyStep::Own(entry(1)),
            CustodyStep::Unit(CASE, joined, entry(2)),
            CustodyStep::Unit(CASE, last, entry(5)),
            CustodyStep::Own(entry(6)),
        ];
        let head = CustodyChain(pack.clone()).replay();
        let chains = [(PACK, CustodyChain(pack)), (CASE, CustodyChain(case))];
        assert_eq!(kinds(build_timeline(&chains, &PACK, head, &[])), Some(vec![1, 2, 4, 5, 6]));
    }

    #[test]
    fn rejects_cyclic_units() {
        // A unit inside itself must be rejected without looping forever.
        let first = CustodyStep::Own(entry(1));
        let head = CustodyChain(vec![first]).replay();
        let ring = CustodyChain(vec![first, CustodyStep::Unit(CASE, head, entry(2))]);
        let now = ring.replay();
        assert_eq!(build_timeline(&[(CASE, ring)], &CASE, now, &[(CASE, now)]), None);
    }
}
