//! Queries over a member's stored EPCIS events.

use super::capture::{CapturedEvent, EventCommitmentProof, list_event_keys, load_event};
use medproof_basics::{code::Code, keyring::to_hex, rows::RowStore};
use medproof_core::identity::MemberId;
use medproof_epcis::{
    context::JsonLdContext,
    query::{EventQuery, IndexField, OrderBy},
    time::UnixMicros,
};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use std::sync::Arc;

/// An event that matches a query.
pub struct QueryMatch {
    /// The page token for requesting the events after this one.
    pub token: String,
    /// The event.
    pub stored: CapturedEvent,
    /// The JSON-LD context in which it was captured.
    pub context: Arc<JsonLdContext>,
}

/// Returns a member's events with this id, oldest first: the event and its error declarations.
pub fn find_by_id(events: &dyn RowStore, member: MemberId, id: &str) -> Result<Vec<CapturedEvent>, Problem> {
    let mut found = Vec::new();
    for (_, key) in list_event_keys(events, member, Some((IndexField::EventId, id)), 0, MAX_EVENTS_PER_ID)? {
        if found.iter().map(|event: &CapturedEvent| event.bytes.len()).sum::<usize>() > MAX_BYTES_PER_ID {
            return Err(Problem::new(Code::RequestTooLarge));
        }
        found.extend(load_event(events, member, &key)?);
    }
    if found.is_empty() {
        return Err(Problem::new(Code::RequestNotFound));
    }
    found.sort_by_key(|event| event.record_ms);
    Ok(found)
}

/// Builds the proof that the event with this id is anchored on the ledger.
pub fn proof(node: &Node, events: &dyn RowStore, member: MemberId, id: &str) -> Result<EventCommitmentProof, Problem> {
    let events = find_by_id(events, member, id)?;
    let first = events.first().ok_or_else(|| Problem::new(Code::RequestNotFound))?;
    EventCommitmentProof::build(&node.view(), &node.anchors().in_use(), first)?
        .ok_or_else(|| Problem::new(Code::ProofNoBlock))
}

/// Returns the page of events that follows the page token, sorted as the query specifies. Also returns whether there
/// are more events.
pub fn matching(
    events: &dyn RowStore,
    member: MemberId,
    query: &EventQuery,
) -> Result<(Vec<QueryMatch>, bool), Problem> {
    let limit = query.per_page.min(EventQuery::MAX_PER_PAGE);
    let mut candidates = candidates(events, member, query)?;
    if query.is_descending {
        candidates.reverse();
    }
    let is_behind = |token: &str, event_token: &str| {
        if query.is_descending { event_token < token } else { event_token > token }
    };
    let (mut found, mut seen) = (Vec::new(), 0_usize);
    let (mut len_bytes, mut is_more) = (0, false);
    let total = query.event_count_limit.unwrap_or(usize::MAX);
    for (time, key) in candidates {
        let token = format!("{time:016x}{}", to_hex(&key));
        let Some(event) = load_event(events, member, &key)? else { continue };
        let context = event.context()?;
        if !event.matches(&context, query)? {
            continue;
        }
        seen += 1;
        if query.max_event_count.is_some_and(|max| seen > max) {
            return Err(Problem::new(Code::RequestTooLarge));
        }
        let is_on_page = query.next_page_token.as_deref().is_none_or(|from| is_behind(from, &token));
        if is_on_page && seen <= total {
            is_more = found.len() >= limit || len_bytes > MAX_PAGE_BYTES;
            if !is_more {
                len_bytes += event.bytes.len() + event.context.len();
                found.push(QueryMatch { token, stored: event, context });
            }
        }
        if seen >= total || (is_more && query.max_event_count.is_none()) {
            break;
        }
    }
    Ok((found, is_more))
}

/// Returns the time and key of every event that might match. They are sorted by event time or record time, as the query
/// specifies.
fn candidates(events: &dyn RowStore, member: MemberId, query: &EventQuery) -> Result<Vec<(u64, Vec<u8>)>, Problem> {
    // Rows are sorted by event time, so a query for recent events can skip the older ones.
    let from = match query.order_by {
        OrderBy::EventTime => query.time_range().0,
        _ => None,
    };
    let from_ms = from.map_or(0, UnixMicros::unix_millis);
    let mut all = Vec::new();
    match query.lookup() {
        None => all = list_event_keys(events, member, None, from_ms, MAX_SCANNED + 1)?,
        Some(lookup) => {
            for key in &lookup.keys {
                all.extend(list_event_keys(events, member, Some((lookup.field, key)), from_ms, MAX_SCANNED + 1)?);
                if all.len() > MAX_SCANNED {
                    break;
                }
            }
        }
    }
    if all.len() > MAX_SCANNED {
        return Err(Problem::new(Code::RequestTooLarge));
    }
    if query.order_by == OrderBy::RecordTime {
        for (time, key) in &mut all {
            *time = load_event(events, member, key)?.map_or(*time, |event| event.record_ms);
        }
    }
    all.sort();
    all.dedup();
    Ok(all)
}

/// Maximum number of events with one id: the event and its error declarations.
const MAX_EVENTS_PER_ID: usize = 100;

/// The soft limit on page size. A page that exceeds it ends early and links to the next page.
const MAX_PAGE_BYTES: usize = 16 << 20;

/// Maximum total size of the events that share one event ID. They are returned without paging.
const MAX_BYTES_PER_ID: usize = 64 << 20;

/// Maximum number of events that one query scans.
const MAX_SCANNED: usize = 100_000;
