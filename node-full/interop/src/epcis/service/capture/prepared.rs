//! The valid events of a document, and the order in which they are applied.

use super::{
    commitment,
    job::EventOutcome,
    request::CaptureRequest,
    storage::{self, CapturedEvent},
};
use medproof_basics::{error::Result, keyring, rows::RowStore};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use medproof_epcis::{
    document::Document,
    event::Event,
    identifier::{Identifier, IdentifierTarget},
    mapping::{ExpectedChange, LedgerEventKind, Reason, expected_change},
};
use medproof_ledger::items::ItemReference;
use std::collections::HashSet;

/// A valid, deduplicated event of a document.
pub(super) struct PreparedEvent<'d> {
    pub(super) pointer: &'d str,
    pub(super) event: &'d Event<'d>,
    pub(super) key: [u8; 32],
    pub(super) id: String,
    pub(super) expected: ExpectedChange,
    pub(super) bytes: &'d str,
    salt: [u8; 32],
    legacy_keys: Vec<[u8; 32]>,
    /// Whether applying the event now would reverse a later one. See [`mark_superseded`].
    is_superseded: bool,
}

impl<'d> PreparedEvent<'d> {
    /// Returns the valid events of a document in file order, keeping the first of any duplicates.
    pub(super) fn all(document: &'d Document<'d>, request: &CaptureRequest) -> Vec<Self> {
        let mut seen = HashSet::with_capacity(document.events.len());
        let mut prepared = Vec::with_capacity(document.events.len());
        for received in &document.events {
            let Ok(event) = &received.event else { continue };
            let (key, id) = storage::key_and_id(event);
            if seen.insert(key) {
                prepared.push(Self {
                    pointer: &received.pointer,
                    event,
                    key,
                    id,
                    expected: expected_change(event),
                    bytes: received.bytes,
                    salt: request.salt(&key),
                    legacy_keys: storage::legacy_keys(event),
                    is_superseded: false,
                });
            }
        }
        prepared
    }

    /// Converts the event to its stored form.
    pub(super) fn to_stored(&self, now: UnixMillis, done: EventOutcome, arrival: u64) -> CapturedEvent {
        CapturedEvent {
            id: self.id.clone(),
            record_ms: now.0,
            event_ms: self.event.event_time.unix_millis(),
            context: self.event.context.to_json().to_string(),
            bytes: self.bytes.to_owned(),
            salt: keyring::to_hex(&self.salt),
            done,
            arrival: Some(arrival),
        }
    }

    /// Returns the commitment to the event's bytes.
    pub(super) fn commitment(&self) -> Digest {
        commitment(&self.salt, self.bytes)
    }

    /// Returns the event's key, followed by those that older versions may have used.
    pub(super) fn keys(&self) -> impl Iterator<Item = &[u8; 32]> {
        std::iter::once(&self.key).chain(&self.legacy_keys)
    }

    /// Returns the stored copy of the event and its key.
    pub(super) fn find_stored(
        &self,
        rows: &dyn RowStore,
        member: MemberId,
    ) -> Result<Option<([u8; 32], CapturedEvent)>> {
        for key in self.keys() {
            if let Some(stored) = storage::load_event(rows, member, key)? {
                return Ok(Some((*key, stored)));
            }
        }
        Ok(None)
    }

    /// Returns true if the event should be tried again, given the outcome with which it was stored. An inspection that
    /// found nothing to release must not release a later quarantine.
    pub(super) fn may_retry(&self, earlier: &EventOutcome) -> bool {
        let is_incomplete =
            !earlier.is_applied() || earlier.has_reason(Reason::ProductAbsent) || self.is_failed_removal(earlier);
        is_incomplete && !earlier.has_reason(Reason::NotQuarantined) && !self.is_superseded
    }

    /// Returns true for a removal that named unknown items, so that the others were only quarantined.
    pub(super) fn is_failed_removal(&self, earlier: &EventOutcome) -> bool {
        self.expected == ExpectedChange::Removal && earlier.names_unknown_item()
    }

    /// Returns the packs and units that the event names.
    pub(super) fn items(&self) -> impl Iterator<Item = ItemReference> {
        self.event.parent.iter().chain(&self.event.epcs).chain(&self.event.inputs).filter_map(item)
    }

    /// Ranks events with the same time: nothing can precede a commissioning or follow a removal.
    fn rank(&self) -> u8 {
        match self.expected {
            ExpectedChange::Removal => 2,
            _ => u8::from(self.event.biz_step.as_ref().is_none_or(|step| step.as_str() != "commissioning")),
        }
    }
}

/// Returns the pack or unit that an identifier names.
pub(super) fn item(identifier: &Identifier<'_>) -> Option<ItemReference> {
    match &identifier.named {
        IdentifierTarget::Pack(pack) => Some(ItemReference::Pack(pack.clone())),
        IdentifierTarget::Unit(sscc) => Some(ItemReference::Unit(*sscc)),
        _ => None,
    }
}

/// Returns the events with their indexes, sorted by event time. Events of the same time and rank keep their order.
pub(super) fn in_time_order<'p, 'd>(prepared: &'p [PreparedEvent<'d>]) -> Vec<(usize, &'p PreparedEvent<'d>)> {
    let mut events: Vec<_> = prepared.iter().enumerate().collect();
    events.sort_by_key(|(_, prepared)| (prepared.event.event_time, prepared.rank()));
    events
}

/// Marks the reversals that must not be tried again when a document is resent, because a later event of the document
/// has already changed their items. A failed unpacking would otherwise empty the case that was packed after it.
///
/// Lifting a recall names no items, and is never tried again.
pub(super) fn mark_superseded(rows: &dyn RowStore, member: MemberId, prepared: &mut [PreparedEvent<'_>]) -> Result {
    if prepared.iter().all(|event| event.expected != ExpectedChange::Reversal) {
        return Ok(());
    }
    let (mut changed, mut superseded) = (HashSet::new(), HashSet::new());
    for (place, event) in in_time_order(prepared).into_iter().rev() {
        let is_overtaken = || event.items().next().is_none() || event.items().any(|item| changed.contains(&item));
        if event.expected == ExpectedChange::Reversal && is_overtaken() {
            superseded.insert(place);
        }
        let earlier = event.find_stored(rows, member)?.map(|(_, stored)| stored.done);
        if earlier.is_some_and(|done| done.is_applied() && !done.has_kind(LedgerEventKind::PackRegister)) {
            changed.extend(event.items());
        }
    }
    for (place, event) in prepared.iter_mut().enumerate() {
        event.is_superseded = superseded.contains(&place);
    }
    Ok(())
}
