//! A step of a trade counts once for its call, even if it was signed twice.
//!
//! A node that restarts forgets what it has spread, and signs the caller's next try anew. The rules refuse a second registration
//! or dispense, but not a second order. So no node proposes one. A block that has one stays valid: old chains replay.

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        index::Index,
        pool::{Bundle, Pool},
    },
};
use medproof_core::{encoding::Message, event::Event, hash::Digest, identity::MemberId};
use medproof_rules::body::{Body, number};
use medproof_store::View;
use std::collections::HashSet;

/// `bundles` with the first step of each call. Those whose call is on the ledger leave `pool`.
pub(super) fn left_out(view: &View, pool: &Pool, bundles: Vec<Bundle>) -> Result<Vec<Bundle>> {
    let (mut calls, mut kept) = (HashSet::new(), Vec::new());
    for bundle in bundles {
        if let Some(fault) = refusal(view, &bundle)? {
            pool.refuse(bundle.name(), 0, fault);
        } else if call(&bundle).is_none_or(|call| calls.insert(call)) {
            kept.push(bundle);
        }
    }
    Ok(kept)
}

/// Refuses a step if the ledger has another of its kind for the same call.
pub(super) fn refusal(view: &View, bundle: &Bundle) -> Result<Option<Fault>> {
    let (Some((member, call)), [event], index) = (call(bundle), bundle.events(), Index::new(view)) else {
        return Ok(None);
    };
    // Steps of trades never leave the node's own file.
    let first = index.of_call(member, &call)?.map(|place| view.own_event(place)).transpose()?.flatten();
    let first = first.and_then(|bytes| Event::from_bytes(&bytes).ok());
    let is_repeat = first.is_some_and(|first| first.head().kind == event.head().kind && first != *event);
    Ok(is_repeat.then(|| Fault::new(Code::RequestKeyReused)))
}

fn call(bundle: &Bundle) -> Option<(MemberId, Digest)> {
    let [event] = bundle.events() else { return None };
    let head = Some(event.head()).filter(|head| (number::ORDER.0..=number::DISCREPANCY.0).contains(&head.kind.0))?;
    let call = Body::decode(head.kind, event.body()).ok()?.idempotency;
    (call != Digest::ZERO).then_some((head.member, call))
}
