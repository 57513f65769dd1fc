//! The recalls that a device has verified. Each stays until a later proof shows that it was lifted.
//!
//! ```text
//! state = memory | "MPR1" ‖ recalls ‖ gaps ‖ memory
//! ```
//!
//! The absence of a recall from a later proof shows a lifting only if no block in between was lost. A recall that was last
//! proved during a recovery's gap stays until it is proved again, or until the lifting event itself is proved.
//!
//! A device that knows no recall and no gap stores the light client's memory unchanged.

use crate::{
    encoding::{DecodeError, Reader},
    header::Header,
    log::LeafIndex,
    stored::{MAX_LIST_LEN, Stored, stored},
    text::to_fragment,
    verdict::codes,
};
use alloc::{string::String, vec::Vec};

stored! {
    /// A verified recall, withdrawal, hospital's report, lock or quarantine.
    pub(crate) struct KnownRecall {
        /// The product, as `<scheme number>:<code>`, or the hash of a single pack.
        product: String,
        /// The lot, or `None` for the whole product.
        lot: Option<String>,
        /// The verdict's reason code, such as `state.recalled-lot`.
        code: String,
        /// The cause, or 0 if it is not known.
        reason: u8,
        expiry_day: Option<u32>,
        /// The time of the newest header that proved it.
        time_ms: u64,
        /// The encoded hash of the validator set that the device trusted then.
        signers: String,
        order: Option<RecallOrder>,
    }

    /// The proved event that ordered a recall.
    pub(crate) struct RecallOrder {
        kind: u16,
        day: u32,
        role: u8,
        severity: u8,
        name_en: String,
        name_zh: String,
    }

    /// A period whose blocks a recovery may have lost.
    pub(crate) struct Gap {
        /// The hash of the successor chain's first header, if that is known.
        id: String,
        start_ms: u64,
        /// The first time after the gap.
        end_ms: u64,
        /// The number of events that the recovery retained.
        log_size: u64,
    }

    /// The verified recalls, the least recently proved first.
    pub(crate) struct RecallMemory {
        recalls: Vec<KnownRecall>,
        gaps: Vec<Gap>,
    }
}

/// The kind of a remembered entry. Each kind ends in its own way, so one never replaces another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Measure {
    /// A recall or withdrawal.
    Order,
    /// The lock or quarantine of a lot.
    Block,
    /// A hospital's report.
    Report,
}

/// The identity of a remembered entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RecallKey<'a> {
    pub(crate) product: &'a str,
    pub(crate) lot: Option<&'a str>,
    pub(crate) measure: Measure,
}

impl Measure {
    /// Returns the reason codes with which a verdict shows the measure for a lot.
    pub(crate) const fn lot_codes(self) -> &'static [&'static str] {
        match self {
            Self::Order => &["state.recalled-lot", "state.withdrawn-lot"],
            Self::Block => &["state.quarantined-lot", "state.locked-lot"],
            Self::Report => &[codes::RECALL_REPORTED],
        }
    }
}

impl KnownRecall {
    pub(crate) fn measure(&self) -> Measure {
        let is_shown = |measure: &Measure| measure.lot_codes().contains(&&*self.code);
        [Measure::Block, Measure::Report].into_iter().find(is_shown).unwrap_or(Measure::Order)
    }

    pub(crate) fn key(&self) -> RecallKey<'_> {
        RecallKey { product: &self.product, lot: self.lot.as_deref(), measure: self.measure() }
    }

    /// Takes the details that only another proof of the same entry had.
    fn complete(&mut self, other: Self) {
        self.expiry_day = self.expiry_day.or(other.expiry_day);
        if self.code == other.code && self.reason == 0 {
            self.reason = other.reason;
            self.order = other.order.or(self.order.take());
        }
    }
}

impl RecallMemory {
    /// Splits a stored state into the recalls and the light client's memory.
    pub(crate) fn split(state: &[u8]) -> Result<(Self, &[u8]), DecodeError> {
        let Some(tagged) = state.strip_prefix(TAG) else { return Ok((Self::default(), state)) };
        let mut reader = Reader::new(tagged);
        let recalls = Self::load(&mut reader);
        reader.check((recalls, reader.rest()))
    }

    /// Returns the state to store.
    pub(crate) fn join(&self, memory: Vec<u8>) -> Vec<u8> {
        if self.recalls.is_empty() && self.gaps.is_empty() {
            return memory;
        }
        let mut state = TAG.to_vec();
        self.store(&mut state);
        state.extend_from_slice(&memory);
        state
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &KnownRecall> {
        self.recalls.iter()
    }

    pub(crate) fn get_mut(&mut self, key: RecallKey<'_>) -> Option<&mut KnownRecall> {
        self.position(key).and_then(|index| self.recalls.get_mut(index))
    }

    /// Adds a recall, unless a proof that is at least as new is known. A full memory drops its first entry.
    pub(crate) fn add(&mut self, mut recall: KnownRecall) {
        if let Some(known) = self.remove_older(recall.key(), recall.time_ms) {
            recall.complete(known);
        }
        match self.get_mut(recall.key()) {
            Some(known) if known.time_ms == recall.time_ms => known.complete(recall),
            Some(_) => {}
            None => self.recalls.push(recall),
        }
        if self.recalls.len() > MAX_LIST_LEN {
            self.recalls.remove(0);
        }
    }

    /// Records that the blocks between a successor chain's `first` header and `end_ms` may be lost.
    pub(crate) fn add_gap(&mut self, first: &Header, end_ms: u64) {
        let id = to_fragment(&first.hash().0);
        if self.gaps.iter().all(|gap| gap.id != id) {
            self.push_gap(Gap {
                id,
                start_ms: first.time().0,
                end_ms,
                log_size: first.log().map_or(0, |(size, _)| size.0),
            });
        }
    }

    /// Records that the header at `time_ms` may belong to another branch of the chain since `start`.
    pub(crate) fn add_foreign_header(&mut self, start: &Header, time_ms: u64) {
        let log_size = start.log().map_or(0, |(size, _)| size.0);
        self.push_gap(Gap { id: String::new(), start_ms: time_ms, end_ms: time_ms.saturating_add(1), log_size });
    }

    fn push_gap(&mut self, gap: Gap) {
        if self.gaps.len() == MAX_LIST_LEN {
            self.gaps.remove(0);
        }
        self.gaps.push(gap);
    }

    /// Returns the newest gap in which the recall may have been lost.
    pub(crate) fn gap_of(&self, key: RecallKey<'_>) -> Option<&Gap> {
        let recall = self.recalls.get(self.position(key)?)?;
        self.gaps.iter().rfind(|gap| (gap.start_ms..gap.end_ms).contains(&recall.time_ms))
    }

    /// Removes a recall that a recovery may have lost, if its lifting at `index` came after that recovery.
    pub(crate) fn lift(&mut self, key: RecallKey<'_>, index: LeafIndex) {
        if self.gap_of(key).is_some_and(|gap| index.0 >= gap.log_size) {
            self.remove_older(key, u64::MAX);
        }
    }

    /// Removes a recall if it was last proved before `time_ms`.
    pub(crate) fn remove_older(&mut self, key: RecallKey<'_>, time_ms: u64) -> Option<KnownRecall> {
        let index = self.position(key)?;
        (self.recalls.get(index)?.time_ms < time_ms).then(|| self.recalls.remove(index))
    }

    fn position(&self, key: RecallKey<'_>) -> Option<usize> {
        self.recalls.iter().position(|known| known.product == key.product && known.key() == key)
    }
}

const TAG: &[u8] = b"MPR1";
