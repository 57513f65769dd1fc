//! Segments: consecutive changes of the store, as one object.
//!
//! ```text
//! name    = "changes/" ‖ term, 6 digits ‖ "-" ‖ number of the first change, 20 digits
//! segment = time u64 ‖ for each change: length u32 ‖ change
//! ```
//!
//! A segment without changes is a fence. It ends its term, and the next term starts at number 0.

use medproof_core::encoding::Reader;
use medproof_store::{FeedPosition, field, put_field};

/// Consecutive changes, or a fence.
pub(crate) struct Segment {
    /// The time up to which the backup is complete with this segment, in Unix ms; 0 if more changes were waiting.
    pub(crate) complete_ms: u64,
    pub(crate) changes: Vec<Vec<u8>>,
}

impl Segment {
    pub(crate) const FENCE: Self = Self { complete_ms: 0, changes: Vec::new() };

    /// Returns the position of the next segment, given this one's.
    pub(crate) const fn end(&self, start: FeedPosition) -> FeedPosition {
        match self.changes.len() {
            0 => FeedPosition { term: start.term + 1, number: 0 },
            len => FeedPosition { number: start.number + len as u64, ..start },
        }
    }

    /// Returns the changes from position `from` on, given that the segment starts at `start`.
    pub(crate) fn changes_from(&self, start: FeedPosition, from: FeedPosition) -> &[Vec<u8>] {
        self.changes.get(from.number.saturating_sub(start.number) as usize..).unwrap_or_default()
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut bytes = self.complete_ms.to_be_bytes().to_vec();
        self.changes.iter().for_each(|change| put_field(&mut bytes, change));
        bytes
    }

    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        let mut reader = Reader::new(bytes);
        let mut segment = Self { complete_ms: reader.u64().ok()?, changes: Vec::new() };
        while !reader.rest().is_empty() {
            segment.changes.push(field(&mut reader).ok()?.to_vec());
        }
        Some(segment)
    }
}

/// Returns the name for `position` in `folder`. Names sort like positions.
pub(crate) fn object_name(folder: &str, position: FeedPosition) -> String {
    format!("{folder}/{:06}-{:020}", position.term, position.number)
}

/// Returns the position in a name from [`object_name`], or in a name below it.
pub(crate) fn position_in(name: &str) -> Option<FeedPosition> {
    let (term, number) = name.split('/').nth(1)?.split_once('-')?;
    Some(FeedPosition { term: term.parse().ok()?, number: number.parse().ok()? })
}

#[cfg(test)]
pub(crate) mod tests {
    use super::Segment;

    /// Returns every prefix of `good`, and every copy with one flipped bit.
    pub(crate) fn mutations(good: &[u8]) -> impl Iterator<Item = Vec<u8>> {
        let flip =
            move |bit: usize| (0..).zip(good).map(|(at, byte)| byte ^ u8::from(bit / 8 == at) << (bit % 8)).collect();
        (0..good.len()).map(|len| good.iter().take(len).copied().collect()).chain((0..8 * good.len()).map(flip))
    }

    #[test]
    fn a_mutated_segment_is_refused_or_decoded_exactly() {
        let good = Segment { complete_ms: 5, changes: vec![vec![1; 9], vec![], vec![2]] }.encode();
        assert_eq!(Segment::decode(&good).map(|segment| segment.changes.len()), Some(3));
        for bytes in mutations(&good) {
            assert!(Segment::decode(&bytes).is_none_or(|segment| segment.encode() == bytes));
        }
    }
}
