//! Prevents a request from taking effect twice when it was signed twice.
//!
//! A node that restarts forgets what it has sent, and signs the caller's retry as a new event. The original event can
//! still arrive, from the consensus log or from another validator. If the action is repeatable, such as an order or
//! dispensing two tablets, the rules would accept both events, so no node proposes the duplicate. A block that does
//! contain a duplicate is still valid, so that existing chains can be replayed.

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

/// Filters `bundles` so that at most one event remains for each request. A bundle that duplicates a committed event is
/// also removed from `pool`.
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

/// Returns an error if the bundle's event duplicates one that the ledger already has for the same request.
pub(super) fn refusal(view: &StoreView, bundle: &EventBundle) -> Result<Option<NodeError>> {
    let (Some((member, request)), [event]) = (request(bundle), bundle.events()) else { return Ok(None) };
    // Look for the original event only on the local disk, because consensus must never wait for object storage. This is
    // safe: an offloaded event was committed long ago, so a retried request finds it and never signs a duplicate.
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
        // A partial dispense or a return is built from the quantity left in the pack, which may have changed before the
        // retry. The two events can then differ in kind and body, so compare only their items.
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

/// Returns the sender and request id if the bundle is a single event that is subject to deduplication.
fn request(bundle: &EventBundle) -> Option<(MemberId, Digest)> {
    let [event] = bundle.events() else { return None };
    let (head, (id, rest)) = (event.head(), event.body().split_first_chunk()?);
    // Events from EPCIS documents need no deduplication: they use their own counter sequence, in which a retry gets the
    // same counter.
    let is_captured = rest.first() != Some(&0) && !is_trade(head.kind);
    let is_covered = !is_captured && !REGISTRATIONS.contains(&head.kind) && Digest(*id) != Digest::ZERO;
    is_covered.then_some((head.member, Digest(*id)))
}

fn is_trade(kind: EventKind) -> bool {
    (number::ORDER.0..=number::DISCREPANCY.0).contains(&kind.0)
}

/// Event kinds exempt from deduplication. The rules already refuse a repeated registration, and a list of packs may be
/// imported again after those packs were deregistered.
const REGISTRATIONS: [EventKind; 3] = [number::PRODUCT_REGISTER, number::LOT_RELEASE, number::PACK_REGISTER];
