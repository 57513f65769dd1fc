//! The entries of the safety list that concern one item.

use super::{date::DAY_MS, reasons::SERIAL_RECALL};
use crate::{
    identity::Day,
    leaf::{SafetyEntry, SafetyMeasure, SafetyScope, SafetyStatus},
    recalls::KnownRecall,
    safety::KnownNotice,
    stored::stored,
    verdict::codes,
};
use alloc::vec::Vec;

stored! {
    /// The result of matching an item against the list.
    pub(crate) struct ListedFacts {
        /// The entries that cover the item: active ones, and reports that were dismissed after this device saw them.
        certain: Vec<KnownNotice>,
        /// The active entries that may cover it.
        possible: Vec<KnownNotice>,
        /// Whether the item's newest proof came without a current list.
        is_unchecked: bool,
        /// Whether the latest check proved that the product has no other notices.
        is_complete: bool,
        /// The time of the device's newest copy of the whole list.
        whole_ms: Option<u64>,
    }
}

impl ListedFacts {
    /// Iterates over the active entries that cover the item.
    pub(super) fn active(&self) -> impl Iterator<Item = &SafetyEntry> {
        self.certain.iter().map(|it| &it.entry).filter(|it| it.status == SafetyStatus::Active)
    }

    /// Adds the entries that cover an item of `lot`, or that name a single batch, unless other proofs have shown them.
    pub(super) fn add_recalls(&self, lot: Option<&str>, recalls: &mut Vec<KnownRecall>) {
        let active = self.active().filter(|it| !it.is_precaution());
        let certain = active.map(|it| recall(it, lot.filter(|_| it.key.scope != SafetyScope::All)));
        let possible = self.possible.iter().filter_map(|it| match &it.entry.key.scope {
            SafetyScope::Lot(lot) if !it.entry.is_precaution() => Some(recall(&it.entry, Some(lot.as_str()))),
            _ => None,
        });
        for new in certain.chain(possible) {
            if recalls.iter().all(|old| old.lot != new.lot || old.code != new.code) {
                recalls.push(new);
            }
        }
    }

    /// Returns false if a warning has gone for another reason than a lifting, or if the list may have a replacement.
    pub(super) fn may_be_lifted(&self, earlier: Option<&Self>, now_ms: u64) -> bool {
        let mut earlier = earlier.iter().flat_map(|listed| &listed.certain);
        !self.is_unchecked
            && !self.has_dismissed()
            && !earlier.any(|it| it.entry.has_expired(Day((now_ms / DAY_MS) as u32)))
    }

    pub(super) fn has_dismissed(&self) -> bool {
        self.certain.iter().any(|it| it.entry.status == SafetyStatus::Dismissed)
    }
}

fn recall(entry: &SafetyEntry, lot: Option<&str>) -> KnownRecall {
    let code = match (entry.key.measure, &entry.key.scope) {
        _ if entry.key.is_report() => codes::RECALL_REPORTED,
        (SafetyMeasure::Lock, _) => "state.locked-lot",
        (SafetyMeasure::Quarantine | SafetyMeasure::Expiry(_), _) => "state.quarantined-lot",
        (_, SafetyScope::Serial(..)) => SERIAL_RECALL,
        (SafetyMeasure::Recall, SafetyScope::All) => "state.recalled-product",
        (SafetyMeasure::Recall, _) => "state.recalled-lot",
        (SafetyMeasure::Withdrawal, SafetyScope::All) => "state.withdrawn-product",
        (SafetyMeasure::Withdrawal, _) => "state.withdrawn-lot",
    };
    // The cause of a lock or quarantine is only a suspicion.
    let cause = entry.causes.checked_ilog2().filter(|_| entry.key.measure <= SafetyMeasure::Withdrawal);
    KnownRecall {
        lot: lot.map(Into::into),
        code: code.into(),
        reason: cause.unwrap_or_default() as u8,
        expiry_day: entry.released_expiry.map(|day| day.0),
        ..KnownRecall::default()
    }
}
