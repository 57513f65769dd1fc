//! The progress of a recall: where the packs are, how many patients have been reached, and whether the work has ended.

use super::{
    ordered::OrderedRecall,
    responses::{self, COMPLETIONS, Completion},
    scope::Scope,
};
use crate::workflows::{
    dispensing::service::lost,
    recalls::types::progress::{CountedReturns, HolderProgress, RecallEnding, RecallProgress},
};
use medproof_basics::caller::Caller;
use medproof_core::identity::{Lot, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_records::PatientRecordStore;
use medproof_rules::body::{Act, RecallClose};
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::block_in_place;

/// Like [`progress`], after fetching the figures of the holders on other nodes again.
pub async fn current(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    (product, lot): (&ProductCode, Option<&Lot>),
) -> Result<RecallProgress, Problem> {
    let followed = block_in_place(|| -> Result<_, Problem> {
        let scope = Scope::find(&LedgerIndex::new(&node.view()), caller.member, (product, lot))?;
        Ok(if sees_all(node, caller, &scope)? { OrderedRecall::find(node, &scope.target)? } else { None })
    })?;
    let since_ms = if let Some(recall) = followed { recall.refresh(node).await? } else { 0 };
    block_in_place(|| read(node, records, caller, (product, lot), since_ms))
}

/// Returns the progress for a lot or product. A regulator and the issuer see all holders, others only themselves.
pub fn progress(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> Result<RecallProgress, Problem> {
    read(node, records, caller, (product, lot), 0)
}

/// Reads the progress, and marks the responses from before `since_ms` as outdated.
fn read(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    (product, lot): (&ProductCode, Option<&Lot>),
    since_ms: u64,
) -> Result<RecallProgress, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let scope = Scope::find(&index, caller.member, (product, lot))?;
    let sees_all = sees_all(node, caller, &scope)?;
    let recall = OrderedRecall::find(node, &scope.target)?;
    let on_ledger = scope.packs(&index)?;
    let served = node.author().members();
    let mut members = BTreeSet::from([caller.member]);
    if sees_all {
        members.extend(on_ledger.keys().copied().chain(responses::possible_holders(node)?));
    }
    let mut holders = Vec::new();
    for member in members {
        let packs = on_ledger.get(&member).copied().unwrap_or_default();
        let is_own = member == caller.member;
        let reported = match (&recall, served.contains(&member) || is_own) {
            (Some(recall), true) => Some(recall.response((node, records), member, Some((&scope, packs)))?),
            (Some(recall), false) => recall.received(&view, member, packs, since_ms)?,
            (None, true) => Some(scope.holder((node, records), (member, packs), is_own)?),
            (None, false) => None,
        };
        let mut holder = reported.unwrap_or_else(|| HolderProgress { member: member.0, packs, ..Default::default() });
        if is_own {
            holder.lost_dispensings = lost::list(&index, member, product, lot.map(Lot::as_str))?;
        }
        holders.push(holder);
    }
    add_unheard_returns(&mut holders);
    holders.retain(|it| !sees_all || it.is_affected() || it.collection.is_none() || it.is_outdated);
    Ok(RecallProgress {
        product: names::product_text(&scope.target.0),
        lot: scope.target.1.map(|lot| lot.as_str().to_owned()),
        sees_all,
        holders,
        is_ordered: recall.is_some(),
        closed_ms: recall.and_then(|it| it.closed_ms),
    })
}

/// Gives each seller the counted returns that its customers report, as far as it has not heard of them yet.
fn add_unheard_returns(holders: &mut [HolderProgress]) {
    let sent = holders.iter().flat_map(|holder| holder.returns.iter().filter(|it| it.seller != holder.member));
    let sent = Vec::from_iter(sent.cloned());
    for holder in holders {
        let Some((counts, collection)) = holder.without_serials.as_mut().zip(holder.collection.as_mut()) else {
            continue;
        };
        let known = BTreeMap::from_iter(holder.returns.iter().map(|it| (&it.order, it.total)));
        let unheard = |it: &CountedReturns| it.total.saturating_sub(known.get(&it.order).copied().unwrap_or(0));
        let packs = sent.iter().filter(|it| it.seller == holder.member).map(|it| unheard(it).min(it.in_transit));
        let more = packs.fold(0, u64::saturating_add);
        counts.in_transit = counts.in_transit.saturating_add(more);
        collection.uncollected = collection.uncollected.saturating_add(more);
        holder.completed_ms = holder.completed_ms.filter(|_| more == 0);
    }
}

/// Declares the work of the caller's member complete. None of its stock may be left on a shelf.
pub async fn complete(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    request: &RecallEnding,
) -> Result<RecallProgress, Problem> {
    let (product, lot) = block_in_place(|| declare(node, records, caller, request))?.target;
    current(node, records, caller, (&product, lot.as_ref())).await
}

fn declare(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    request: &RecallEnding,
) -> Result<OrderedRecall, Problem> {
    let recall = ordered(node, caller, request)?;
    let own = recall.response((node, records), caller.member, None)?;
    if let Some(left) = own.collection.map(|it| it.uncollected).filter(|left| *left > 0) {
        return Err(invalid::parameter("lot").because("invalid.recall-uncollected").with("count", left));
    }
    if own.completed_ms.is_none() {
        if !request.confirmed {
            require_no_gaps(std::slice::from_ref(&own), (0, 0))?;
        }
        let completion = Completion::new(node.clock().now().0, &own);
        node.db().write(caller.member, |tx| COMPLETIONS.insert(tx, &(caller.member, recall.position), &completion))?;
    }
    Ok(recall)
}

/// Closes a recall on the ledger. Its goods stay blocked.
pub async fn close(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: &MemberRequest<'_>,
    request: &RecallEnding,
) -> Result<RecallProgress, Problem> {
    let node = submitter.node;
    let recall = block_in_place(|| ordered(node, call.caller, request))?;
    let (product, lot) = &recall.target;
    if recall.closed_ms.is_none() {
        if !request.confirmed {
            // A holder may have found stock or a patient since its declaration was fetched.
            let (asked_ms, silent) = recall.fetch_all(node).await?;
            let holders =
                block_in_place(|| read(node, records, call.caller, (product, lot.as_ref()), asked_ms))?.holders;
            require_no_gaps(&holders, (holders.iter().filter(|it| it.completed_ms.is_none()).count(), silent))?;
        }
        call.submit(submitter, Act::RecallClose(RecallClose { product: product.clone(), lot: lot.clone() })).await?;
    }
    current(node, records, call.caller, (product, lot.as_ref())).await
}

/// Asks for a confirmation if anything is left to do, and names all that it would waive. `unfinished` holders have not
/// declared their work complete, and `silent` ones have not answered.
fn require_no_gaps(holders: &[HolderProgress], (unfinished, silent): (usize, usize)) -> Result<(), Problem> {
    let disputed = holders.iter().find_map(|it| it.disputed_lots.first());
    let is_unreached =
        holders.iter().filter_map(|it| it.patients).any(|it| it.reached < it.affected || it.is_incomplete());
    let uncollected = holders.iter().map(|it| it.collection.map_or(it.packs.uncollected(), |it| it.uncollected));
    let uncollected = uncollected.fold(0, u64::saturating_add);
    let outside = holders.iter().filter_map(HolderProgress::outside).fold(0, u64::saturating_add);
    let gaps = [
        (is_unreached, "invalid.recall-unreached"),
        (uncollected > 0, "invalid.recall-uncollected"),
        (disputed.is_some(), "invalid.recall-disputed"),
        (holders.iter().any(|it| it.awaited_orders.is_some()), "invalid.recall-awaited"),
        (outside > 0, "invalid.recall-outside"),
        (unfinished > 0, "invalid.recall-unfinished"),
        (silent > 0, "invalid.recall-silent"),
    ];
    let causes = Vec::from_iter(gaps.into_iter().filter_map(|(is_open, cause)| is_open.then_some(cause)));
    if causes.is_empty() {
        return Ok(());
    }
    Err(invalid::parameter("confirmed")
        .because_of_all(&causes)
        .with("count", uncollected)
        .with("value", disputed.map_or("", String::as_str))
        .with("outside", outside)
        .with("unfinished", unfinished)
        .with("silent", silent)
        .advise("advice.recall-confirm")
        .extra("is_confirmable", true))
}

fn sees_all(node: &Node, caller: &Caller, scope: &Scope) -> Result<bool, Problem> {
    Ok(role::is_regulator(node, caller)? || scope.issuers.contains(&caller.member))
}

fn ordered(node: &Node, caller: &Caller, request: &RecallEnding) -> Result<OrderedRecall, Problem> {
    let lot = request.lot.as_deref().map(names::lot).transpose()?;
    let scope = Scope::find(
        &LedgerIndex::new(&node.view()),
        caller.member,
        (&names::product(&request.product)?, lot.as_ref()),
    )?;
    OrderedRecall::find(node, &scope.target)?
        .ok_or_else(|| invalid::parameter("lot").because("invalid.recall-not-ordered"))
}
