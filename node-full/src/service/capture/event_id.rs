//! Enforces unique event IDs: a different event with an ID that the member has already used is rejected.
//!
//! There are two exceptions: hash IDs (`ni:`), which implementations compute differently, and error declarations, which
//! reuse the ID of the event they correct.

use super::storage::{places, possible_keys};
use crate::{api::fault::Result, ledger::rows::Rows};
use medproof_core::identity::MemberId;
use medproof_epcis::{
    document::{Document, Received},
    event::Event,
    query::IndexField,
};
use std::collections::HashMap;

/// Returns the events of `document` whose ID belongs to a different event, either in the document or in the store.
pub(super) fn taken<'d>(
    rows: &dyn Rows,
    member: MemberId,
    document: &'d Document<'d>,
) -> Result<Vec<&'d Received<'d>>> {
    let mut seen: HashMap<&str, &Event<'_>> = HashMap::new();
    let mut taken = Vec::new();
    for received in &document.events {
        let Ok(event) = &received.event else { continue };
        let Some(id) = unique_id(event) else { continue };
        let before = seen.insert(id, event);
        let kept = places(rows, member, Some((IndexField::EventId, id)), 0, MOST_KEPT)?;
        if before.is_none() && kept.is_empty() {
            continue;
        }
        let own = possible_keys(event);
        let is_other = |key: &[u8]| own.iter().all(|own| own.as_slice() != key);
        let is_taken = kept.iter().any(|(_, key)| is_other(key))
            || before.is_some_and(|before| possible_keys(before).iter().all(|key| is_other(key)));
        taken.extend(is_taken.then_some(received));
    }
    Ok(taken)
}

fn unique_id<'e>(event: &'e Event<'_>) -> Option<&'e str> {
    event.event_id.as_deref().filter(|id| event.error.is_none() && !id.starts_with("ni:"))
}

/// Maximum number of stored events checked per ID. Older versions allowed duplicates.
const MOST_KEPT: usize = 100;
