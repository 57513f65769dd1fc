//! Sends the events of a delivery: receipts of members' goods, records of outside goods, and issues to wards.

use super::{
    Source,
    plan::{Plan, PlannedLine},
    record, require_ready, throttle,
};
use crate::{
    domain::{
        action::ReceiptParams,
        scanned,
        stock::{counted::service::location, notes::MovementNote},
        trade::service::orders::movement::OrderCheck,
    },
    workflows::{
        goods_in::types::{NewDelivery, ReceiptAction},
        packs::{
            service as packs,
            service::{ActionRequest, RequestItem},
        },
    },
};
use futures_util::{StreamExt, stream};
use medproof_basics::{code::Code, messages::Language};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_platform::{
    api::problem::Problem,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::{
    Rule,
    body::{Act, Capacity, EventBody, ItemsAtSite, SiteId, number},
};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// Confirms the arrival of the packs and cases that members shipped.
pub(super) async fn confirm_shipments(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    delivery: &NewDelivery,
    plan: &Plan,
    note: &MovementNote,
) -> Result<(), Problem> {
    let shipped = |line: &(&PlannedLine, _)| matches!(line.0.outcome, Ok(ReceiptAction::Receive));
    let lines = plan.lines.iter().zip(&delivery.lines).filter(shipped);
    let items: Vec<_> = lines.map(|(_, line)| RequestItem { code: line.code.clone(), amount: None }).collect();
    if items.is_empty() {
        return Ok(());
    }
    // An earlier attempt may have confirmed a part of the goods, so the event's ID depends on those that are left.
    let codes = json!(items.iter().map(|item| &item.code).collect::<Vec<_>>()).to_string();
    let params = receipt_params(submitter.node, delivery);
    let request = ActionRequest { kind: number::RECEIVE, call: call.step(codes.as_bytes()), capacity: None, params };
    note.save(submitter.node.db(), &request.call).await?;
    packs::act(submitter, request, items).await?.left_out.into_iter().flatten().next().map_or(Ok(()), Err)
}

/// Marks the shipped goods that their order would refuse. Otherwise their receipt would be stored, and never complete.
pub(super) fn compare_shipped(
    node: &Node,
    member: MemberId,
    delivery: &NewDelivery,
    plan: &mut Plan,
) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut shipped = Vec::new();
    for (position, (planned, line)) in plan.lines.iter().zip(&delivery.lines).enumerate() {
        if matches!(planned.outcome, Ok(ReceiptAction::Receive)) {
            let found = items::resolve(&index, Capacity::Holder, &[scanned::subject(&index, &line.code)?])?.found;
            shipped.extend(found.into_iter().flatten().map(|item| (position, item)));
        }
    }
    if shipped.is_empty() {
        return Ok(());
    }
    let Some(check) = OrderCheck::new(node, member, number::RECEIVE, &receipt_params(node, delivery))? else {
        return Ok(());
    };
    let differences = if delivery.override_reason.is_none() { check.differences(&shipped)? } else { Vec::new() };
    for (position, problem) in differences.into_iter().chain(check.unshipped(&shipped)?) {
        plan.lines.get_mut(position).into_iter().for_each(|line| line.outcome = Err(problem.clone()));
    }
    Ok(())
}

fn receipt_params<'a>(node: &Node, delivery: &'a NewDelivery) -> ReceiptParams<'a> {
    ReceiptParams {
        site: SiteId(node.config().member.site),
        order: delivery.order.as_deref().map(str::trim),
        override_reason: delivery.override_reason.as_deref(),
    }
}

/// Sends the events that record outside goods. It plans again after each stage, because another hospital may record
/// the same product or batch at the same time.
pub(super) async fn record_outside_goods(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    (delivery, source): (&NewDelivery, Source),
    language: Language,
    note: &MovementNote,
) -> Result<(), Problem> {
    for _ in 0..MAX_STAGES {
        let events = throttle::run(delivery, || {
            let plan = Plan::new(submitter.node, call.caller.member, delivery, source);
            require_ready(&plan, language)?;
            record::next_events(&LedgerIndex::new(&submitter.node.view()), &plan)
        })
        .await?;
        if events.is_empty() {
            return Ok(());
        }
        let send = |act| async move {
            let body = EventBody::new(Digest::ZERO, act);
            let call = call.step(&body.to_bytes());
            if body.kind() == number::PACK_RECORD {
                note.save(submitter.node.db(), &call).await?;
            }
            call.send(submitter, EventBody { idempotency: call.id, ..body }, None).await
        };
        let results: Vec<_> = stream::iter(events).map(send).buffer_unordered(MAX_IN_FLIGHT).collect().await;
        let is_race = |problem: &Problem| {
            matches!(problem.known(), Some(Code::Rule(Rule::ProductPresent | Rule::LotPresent | Rule::PackPresent)))
        };
        if let Some(problem) = results.into_iter().filter_map(Result::err).find(|problem| !is_race(problem)) {
            return Err(problem);
        }
    }
    Err(Problem::new(Code::NodeBusy).retry_after_s(1))
}

/// Issues the packs and cases that the delivery places in wards. Those on hold stay in the store.
pub(super) async fn issue_to_wards(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    plan: &Plan,
    note: &MovementNote,
) -> Result<(), Problem> {
    let mut by_ward = BTreeMap::<u64, BTreeSet<ItemReference>>::new();
    for line in
        plan.lines.iter().filter(|line| line.site != location::store(submitter.node) && line.quarantine.is_none())
    {
        let goods = line.goods.as_ref();
        let unit = line.unit.or_else(|| goods?.case).map(ItemReference::Unit);
        by_ward.entry(line.site.0).or_default().extend(unit.or_else(|| goods?.pack().map(ItemReference::Pack)));
    }
    for (site, items) in by_ward.into_iter().filter(|(_, items)| !items.is_empty()) {
        let items =
            items::resolve(&LedgerIndex::new(&submitter.node.view()), Capacity::Holder, &Vec::from_iter(items))?.items;
        let call = call.step(format!("ward {site}").as_bytes());
        let body = EventBody::new(call.id, Act::WardIssue(ItemsAtSite { site: SiteId(site), items }));
        note.save(submitter.node.db(), &call).await?;
        call.send(submitter, body, Some(Capacity::Holder)).await?;
    }
    Ok(())
}

/// Maximum number of planning rounds: four stages, the final check, and room for races with other hospitals.
const MAX_STAGES: usize = 8;

/// Maximum number of events in flight.
const MAX_IN_FLIGHT: usize = 32;
