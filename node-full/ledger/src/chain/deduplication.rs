//! Prevents a request from taking effect twice when it was signed twice.
//!
//! A node that restarts forgets what it has sent, and signs the caller's retry as a new event. The first one can still
//! arrive, from the consensus log or from another validator. The rules would accept both if the action can be repeated,
//! such as an order or dispensing two tablets, so no node proposes the second. A block that contains one remains valid,
//! so that old chains still replay.

use crate::{
    index::LedgerIndex,
    items,
    pool::{EventBundle, EventPool},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::Message,
    event::{Event, EventKind},
    hash::Digest,
    identity::MemberId,
};
use medproof_rules::body::{EventBody, number};
use medproof_store::StoreView;
use std::collections::HashSet;

/// Returns `bundles` with at most one event per request. Duplicates of committed events are removed from `pool`.
pub(super) fn deduplicate(view: &StoreView, pool: &EventPool, bundles: Vec<EventBundle>) -> Result<Vec<EventBundle>> {
    let (mut requests, mut unique) = (HashSet::new(), Vec::new());
    for bundle in bundles {
        if let Some(error) = refusal(view, &bundle)? {
            pool.refuse(bundle.name(), 0, error);
        } else if request(&bundle).is_none_or(|request| requests.insert(request)) {
            unique.push(bundle);
        }
    }
    Ok(unique)
}

/// Refuses an event if the ledger has another that does the same for the same request.
pub(super) fn refusal(view: &StoreView, bundle: &EventBundle) -> Result<Option<NodeError>> {
    let (Some((member, request)), [event]) = (request(bundle), bundle.events()) else { return Ok(None) };
    // Consensus never waits for object storage. An event that exists only there is old, so the retry finds it before
    // signing.
    let first = LedgerIndex::new(view)
        .find_by_request(member, &request)?
        .map(|index| view.own_event(index))
        .transpose()?
        .flatten();
    let first = first.and_then(|bytes| Event::from_bytes(&bytes).ok());
    Ok(first.filter(|first| first != event && is_repeat(first, event)).map(|_| NodeError::new(Code::RequestKeyReused)))
}

fn is_repeat(first: &Event, second: &Event) -> bool {
    let kinds = [first, second].map(|event| event.head().kind);
    if kinds.iter().any(|kind| [number::DISPENSE_PARTLY, number::DISPENSE_RETURN].contains(kind)) {
        // The retry saw another quantity, so its kind and body may differ.
        return shares_item(first, second);
    }
    let [first_kind, second_kind] = kinds;
    first_kind == second_kind && (is_trade(first_kind) || first.body() == second.body())
}

fn shares_item(first: &Event, second: &Event) -> bool {
    let [first, second] = [first, second].map(|event| {
        let body = EventBody::decode(event.head().kind, event.body());
        body.iter()
            .flat_map(|body| items::affected_by(&body.act))
            .map(items::ItemReference::from)
            .collect::<HashSet<_>>()
    });
    !first.is_disjoint(&second)
}

/// Returns the sender and request id of a single event that has one.
fn request(bundle: &EventBundle) -> Option<(MemberId, Digest)> {
    let [event] = bundle.events() else { return None };
    let (head, (id, rest)) = (event.head(), event.body().split_first_chunk()?);
    // Events from EPCIS documents have their own lane, in which a retry gets the same counter.
    let is_captured = rest.first() != Some(&0) && !is_trade(head.kind);
    let is_covered = !is_captured && !REGISTRATIONS.contains(&head.kind) && Digest(*id) != Digest::ZERO;
    is_covered.then_some((head.member, Digest(*id)))
}

fn is_trade(kind: EventKind) -> bool {
    (number::ORDER.0..=number::DISCREPANCY.0).contains(&kind.0)
}

/// Kinds exempt from deduplication: the rules already refuse a repeat, and a list may be imported again after its packs
/// were deregistered.
const REGISTRATIONS: [EventKind; 3] = [number::PRODUCT_REGISTER, number::LOT_RELEASE, number::PACK_REGISTER];
