//! Enforces unique event IDs. An event is rejected if the member has already used its ID for a different event.
//!
//! There are two exceptions. Hash IDs (`ni:`) are exempt because implementations compute them differently. Error
//! declarations are exempt because they reuse the ID of the event that they correct.

use super::storage::{list_event_keys, possible_keys};
use medproof_basics::{error::Result, rows::RowStore};
use medproof_core::identity::MemberId;
use medproof_epcis::{
    document::{Document, ReceivedEvent},
    event::Event,
    query::IndexField,
};
use std::collections::HashMap;

/// Returns the events in `document` that reuse the ID of a different event. That other event may be in the same
/// document or in the store.
pub(super) fn conflicts<'d>(
    rows: &dyn RowStore,
    member: MemberId,
    document: &'d Document<'d>,
) -> Result<Vec<&'d ReceivedEvent<'d>>> {
    let mut seen: HashMap<&str, &Event<'_>> = HashMap::new();
    let mut conflicting = Vec::new();
    for received in &document.events {
        let Ok(event) = &received.event else { continue };
        let Some(id) = unique_id(event) else { continue };
        let before = seen.insert(id, event);
        let stored = list_event_keys(rows, member, Some((IndexField::EventId, id)), 0, MAX_EVENTS_PER_ID)?;
        if before.is_none() && stored.is_empty() {
            continue;
        }
        let own = possible_keys(event);
        let is_other = |key: &[u8]| own.iter().all(|own| own.as_slice() != key);
        let is_conflict = stored.iter().any(|(_, key)| is_other(key))
            || before.is_some_and(|before| possible_keys(before).iter().all(|key| is_other(key)));
        conflicting.extend(is_conflict.then_some(received));
    }
    Ok(conflicting)
}

fn unique_id<'e>(event: &'e Event<'_>) -> Option<&'e str> {
    event.event_id.as_deref().filter(|id| event.error.is_none() && !id.starts_with("ni:"))
}

/// Maximum number of stored events checked per ID. Older versions allowed duplicates.
const MAX_EVENTS_PER_ID: usize = 100;
