//! Receives a delivery in one operation.
//!
//! ```text
//! check every line ─► store the receipt ─► confirm members' goods ─► record outside goods ─► tell the senders ─► book
//! ```
//!
//! If one line has a problem, nothing is received. Otherwise the user could not send the corrected delivery again
//! without counting its other lines twice. Every later step derives its work from the ledger and from the stored
//! receipt, so sending an interrupted delivery again completes it.

mod advices;
mod checks;
mod contracts;
mod line;
mod plan;
pub(crate) mod receipts;
mod record;

use crate::{
    api::{
        invalid,
        names::{self, parameter, product_text},
        problem::Problem,
    },
    audit::service::details as audit,
    bulk::service::{self as bulk, Booking, StockLine},
    dispensing::service::actor::ensure_request_id,
    events::service::call::MemberRequest,
    goods_in::types::{
        DeliveryLine, DeliveryPreview, GoodsReceipt, LinePreview, NewDelivery, ReceiptAction, ReceiptLine,
    },
    medicines::types::MedicineInfo,
    packs::service::{self as packs, ActionRequest, RequestItem, action::ActionParams},
    services::Services,
    suspects,
    trade::service as trade,
};
use futures_util::{StreamExt, stream};
use medproof_basics::{clock::format_day, code::Code, messages::Language};
use medproof_core::{
    hash::{Digest, sha256},
    identity::{MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, proofs::check_scan_count};
use medproof_rules::{
    Rule,
    body::{EventBody, idempotency, number},
};
use plan::{Plan, PlannedLine};
use receipts::StoredReceipt;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Mutex, PoisonError},
};
use tokio::task::block_in_place;

/// Checks a delivery, and fills in what the ledger and the catalogue know about each line.
pub(crate) fn preview(
    services: &Services,
    member: MemberId,
    delivery: &NewDelivery,
    language: Language,
) -> Result<DeliveryPreview, Problem> {
    let (mut plan, _) = checked_plan(services, member, delivery)?;
    refuse_repeated_counts(services, member, delivery, &mut plan);
    compare_with_order(services, member, delivery, &Digest::ZERO, &mut plan)?;
    contracts::check(services, member, &mut plan)?;
    let lines: Vec<_> = plan.lines.iter().map(|line| preview_line(line, language)).collect();
    Ok(DeliveryPreview { is_ready: lines.iter().all(|line| line.problem.is_none()), lines })
}

/// Receives every line of a delivery.
pub(crate) async fn receive<S: ActionParams<Error = Problem>>(
    services: &Services,
    call: MemberRequest<'_>,
    params: S,
    delivery: &NewDelivery,
    language: Language,
) -> Result<GoodsReceipt, Problem> {
    let (call, member) = (ensure_request_id(call)?, call.caller.member);
    let begun = block_in_place(|| begin(services, &call, delivery, language));
    let (plan, content, mut stored) = begun.map_err(|problem| problem.extra("nothing_received", true))?;
    if stored.receipt.is_complete {
        return Ok(stored.receipt);
    }
    let call = MemberRequest { id: Digest(stored.id), ..call };
    confirm_shipments(services, call, params, delivery, &plan).await?;
    record_outside_goods(services, call, delivery, language).await?;
    advices::acknowledge(services, call, delivery).await?;
    block_in_place(|| {
        book(services, &call, &stored.receipt, delivery)?;
        if let Some(order) = &stored.receipt.order {
            trade::link_packs(
                services,
                member,
                order,
                &step(call, b"packs").id,
                std::mem::take(&mut stored.ordered_packs),
            )?;
        }
        contracts::record_overrides(services, member, &plan)?;
        stored.receipt.is_complete = true;
        receipts::save(&*services.rows, member, &content, &stored)?;
        Ok(stored.receipt)
    })
}

/// Checks the delivery, and stores its receipt or finds the one of an earlier attempt.
fn begin(
    services: &Services,
    call: &MemberRequest<'_>,
    delivery: &NewDelivery,
    language: Language,
) -> Result<(Plan, Digest, StoredReceipt), Problem> {
    let (member, rows) = (call.caller.member, &*services.rows);
    let (mut plan, papers) = checked_plan(services, member, delivery)?;
    raise_alerts(services, call, &plan)?;
    suspects::service::set_aside_at_goods_in(services, call.caller, &delivery.refused)?;
    audit::note_set_aside(delivery.refused.len());
    contracts::check(services, member, &mut plan)?;
    require_ready(&plan, language)?;
    advices::arrivals(services, member, delivery)?;
    let content = content_hash(&papers, &plan, delivery);
    let _guard = NUMBERING.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(earlier) = receipts::find(rows, member, &content)?
        && (!earlier.receipt.is_complete || earlier.request == call.id.0)
    {
        return Ok((plan, content, StoredReceipt { request: call.id.0, ..earlier }));
    }
    refuse_repeated_counts(services, member, delivery, &mut plan);
    let order_supplier = compare_with_order(services, member, delivery, &call.id, &mut plan)?;
    require_ready(&plan, language)?;
    let lines = receipt_lines(&plan);
    if !lines.is_empty() && lines.iter().all(|line| line.action == ReceiptAction::InStock) {
        return Err(Problem::new(Code::RequestReceivedBefore));
    }
    let receipt = GoodsReceipt {
        number: receipts::next_number(rows, member)?,
        time_ms: services.node.clock().now().0,
        staff: call.caller.subject.clone(),
        supplier: papers.supplier.or(order_supplier),
        delivery_note: papers.delivery_note,
        order: papers.order,
        is_complete: false,
        lines,
        warnings: plan.lines.iter().filter_map(|line| line.warning).collect::<BTreeSet<_>>().into_iter().collect(),
    };
    let ordered_packs = if receipt.order.is_some() { recorded_packs(&plan) } else { Vec::new() };
    let stored = StoredReceipt { id: call.id.0, request: call.id.0, receipt, ordered_packs };
    receipts::save(rows, member, &content, &stored)?;
    Ok((plan, content, stored))
}

fn checked_plan(
    services: &Services,
    member: MemberId,
    delivery: &NewDelivery,
) -> Result<(Plan, bulk::Delivery), Problem> {
    if delivery.lines.is_empty() && delivery.refused.is_empty() {
        return Err(invalid::missing("lines"));
    }
    check_scan_count(delivery.lines.len() + delivery.refused.len())?;
    let NewDelivery { supplier, delivery_note, order, .. } = delivery;
    let papers =
        bulk::Delivery { supplier: supplier.clone(), delivery_note: delivery_note.clone(), order: order.clone() };
    Ok((Plan::new(services, member, delivery), papers.checked()?))
}

/// Raises an alert for each refused pack that another member holds or has dispensed, or that its issuer never registered.
fn raise_alerts(services: &Services, call: &MemberRequest<'_>, plan: &Plan) -> Result<(), Problem> {
    let refused = plan.lines.iter().filter(|line| line.outcome.is_err());
    let packs: Vec<_> = refused.filter_map(|line| line.goods.as_ref()?.pack()).collect();
    suspects::service::refused_at_goods_in(services, call.caller, &packs)
}

/// Refuses the delivery with the first line's problem, and lists the outcome of every line.
fn require_ready(plan: &Plan, language: Language) -> Result<(), Problem> {
    let Some(first) = plan.lines.iter().find_map(|line| line.outcome.as_ref().err()) else { return Ok(()) };
    let item = |line: &PlannedLine| match &line.outcome {
        Ok(_) => json!({ "status": 200 }),
        Err(problem) => problem.clone().extra("status", problem.status().as_u16()).to_item(language),
    };
    Err(first.clone().extra("items", plan.lines.iter().map(item).collect::<Vec<Value>>()))
}

/// Marks the counted lines whose batch has already been received under the delivery note.
fn refuse_repeated_counts(services: &Services, member: MemberId, delivery: &NewDelivery, plan: &mut Plan) {
    let Some(note) = &delivery.delivery_note else { return };
    for line in plan.lines.iter_mut().filter(|line| matches!(line.outcome, Ok(ReceiptAction::Count))) {
        let Some((product, lot, _)) = line.contents.first() else { continue };
        if let Err(problem) = bulk::require_unused_note(&*services.rows, member, note, product, lot) {
            line.outcome = Err(problem);
        }
    }
}

/// Returns the product and the serial of each pack that the plan records.
fn recorded_packs(plan: &Plan) -> Vec<(String, String)> {
    let recorded = plan.lines.iter().filter(|line| matches!(line.outcome, Ok(ReceiptAction::Record)));
    let packs = recorded.filter_map(|line| line.goods.as_ref()?.pack());
    packs.map(|pack| (product_text(&pack.product), pack.serial.as_str().to_owned())).collect()
}

/// Marks the lines that differ from the order, unless the user overrides. Returns the name of the order's supplier.
fn compare_with_order(
    services: &Services,
    member: MemberId,
    delivery: &NewDelivery,
    request: &Digest,
    plan: &mut Plan,
) -> Result<Option<String>, Problem> {
    let Some(order) = delivery.order.as_deref().map(str::trim) else { return Ok(None) };
    let mut lines: Vec<_> =
        plan.lines.iter_mut().filter(|line| line.outcome.as_ref().is_ok_and(|action| is_off_ledger(*action))).collect();
    let goods = lines.iter().flat_map(|line| &line.contents).map(|(product, _, packs)| (product.clone(), *packs));
    let check = trade::check_receipt(services, member, order, request, &goods.collect::<Vec<_>>())?;
    if !check.is_compared && delivery.override_reason.is_none() {
        return Err(parameter("order").because("invalid.order-unread"));
    }
    for (line, problem) in lines.iter_mut().zip(check.problems).filter(|_| delivery.override_reason.is_none()) {
        if let Some(problem) = problem {
            line.outcome = Err(problem);
        }
    }
    Ok(check.supplier.name)
}

/// Returns true if no shipment on the ledger covers the goods, so that goods-in must count them for the order.
const fn is_off_ledger(action: ReceiptAction) -> bool {
    matches!(action, ReceiptAction::Record | ReceiptAction::Count)
}

/// Hashes the delivery's papers and goods, whatever their order and notation.
fn content_hash(papers: &bulk::Delivery, plan: &Plan, delivery: &NewDelivery) -> Digest {
    let describe = |(planned, line): (&PlannedLine, &DeliveryLine)| match &planned.goods {
        Some(goods) => json!([
            product_text(&goods.product),
            goods.lot.as_ref().map(|lot| lot.as_str()),
            goods.serial.as_ref().map(|serial| serial.as_str()),
            line.quantity.filter(|_| goods.serial.is_none()),
        ]),
        None => json!(line.code),
    };
    let mut lines: Vec<_> = plan.lines.iter().zip(&delivery.lines).map(|line| describe(line).to_string()).collect();
    lines.sort_unstable();
    sha256(json!([papers.supplier, papers.delivery_note, papers.order, lines]).to_string().as_bytes())
}

fn receipt_lines(plan: &Plan) -> Vec<ReceiptLine> {
    let mut totals = BTreeMap::new();
    for line in &plan.lines {
        let Ok(action) = line.outcome else { continue };
        for (product, lot, packs) in &line.contents {
            *totals.entry((product_text(product), lot.as_str().to_owned(), action, line.units)).or_default() +=
                u64::from(*packs);
        }
    }
    let line =
        |((product, lot, action, units_per_pack), packs)| ReceiptLine { product, lot, action, packs, units_per_pack };
    totals.into_iter().map(line).collect()
}

/// Confirms the arrival of the packs and cases that members shipped.
async fn confirm_shipments<S: ActionParams<Error = Problem>>(
    services: &Services,
    call: MemberRequest<'_>,
    params: S,
    delivery: &NewDelivery,
    plan: &Plan,
) -> Result<(), Problem> {
    let shipped = |line: &(&PlannedLine, _)| matches!(line.0.outcome, Ok(ReceiptAction::Receive));
    let lines = plan.lines.iter().zip(&delivery.lines).filter(shipped);
    let items: Vec<_> = lines.map(|(_, line)| RequestItem { code: line.code.clone(), amount: None }).collect();
    if items.is_empty() {
        return Ok(());
    }
    // An earlier attempt may have confirmed a part of the goods, so the event's ID depends on those that are left.
    let codes = json!(items.iter().map(|item| &item.code).collect::<Vec<_>>()).to_string();
    let request = ActionRequest { kind: number::RECEIVE, call: step(call, codes.as_bytes()), capacity: None, params };
    packs::act(services, request, items).await?.left_out.into_iter().flatten().next().map_or(Ok(()), Err)
}

/// Sends the events that record outside goods. It plans again after each stage, because another hospital may record
/// the same product or batch at the same time.
async fn record_outside_goods(
    services: &Services,
    call: MemberRequest<'_>,
    delivery: &NewDelivery,
    language: Language,
) -> Result<(), Problem> {
    for _ in 0..MAX_STAGES {
        let events = block_in_place(|| {
            let plan = Plan::new(services, call.caller.member, delivery);
            require_ready(&plan, language)?;
            record::next_events(&LedgerIndex::new(&services.node.view()), &plan)
        })?;
        if events.is_empty() {
            return Ok(());
        }
        let send = |act| async move {
            let body = EventBody::new(Digest::ZERO, act);
            let call = step(call, &body.to_bytes());
            call.send(services, EventBody { idempotency: call.id, ..body }, None).await.err()
        };
        let problems: Vec<_> = stream::iter(events).map(send).buffer_unordered(MAX_IN_FLIGHT).collect().await;
        let is_race = |problem: &Problem| {
            matches!(problem.known(), Some(Code::Rule(Rule::ProductPresent | Rule::LotPresent | Rule::PackPresent)))
        };
        if let Some(problem) = problems.into_iter().flatten().find(|problem| !is_race(problem)) {
            return Err(problem);
        }
    }
    Err(Problem::new(Code::NodeBusy).retry_after_s(1))
}

/// Derives the request of one step from the delivery's request.
fn step<'a>(call: MemberRequest<'a>, content: &[u8]) -> MemberRequest<'a> {
    MemberRequest { id: idempotency(call.caller.member, &sha256(content).0, &call.id.0), ..call }
}

/// Books the counted goods in the stock journal, and all goods without a shipment on the order.
fn book(
    services: &Services,
    call: &MemberRequest<'_>,
    receipt: &GoodsReceipt,
    delivery: &NewDelivery,
) -> Result<(), Problem> {
    let (member, site) = (call.caller.member, bulk::location(services, call.caller.member, None)?);
    let (mut counted, mut ordered) = (Vec::new(), Vec::<(ProductCode, u32)>::new());
    for line in receipt.lines.iter().filter(|line| is_off_ledger(line.action)) {
        let (product, lot) = (names::product(&line.product)?, names::lot(&line.lot)?);
        ordered.push((product.clone(), u32::try_from(line.packs).map_err(|_| parameter("quantity"))?));
        if line.action == ReceiptAction::Count {
            counted.push(StockLine { product, lot, site, quantity: line.packs, expiry: None });
        }
    }
    if !counted.is_empty() {
        let GoodsReceipt { supplier, delivery_note, order, staff, .. } = receipt.clone();
        let booking = Booking { member, staff: &staff, request: call.id };
        bulk::receive(services, booking, &bulk::Delivery { supplier, delivery_note, order }, &counted)?;
    }
    let Some(order) = receipt.order.as_deref().filter(|_| !ordered.is_empty()) else { return Ok(()) };
    trade::book_receipt(services, member, order, &call.id, &ordered, delivery.override_reason.as_deref())
}

fn preview_line(line: &PlannedLine, language: Language) -> LinePreview {
    let goods = line.goods.as_ref();
    LinePreview {
        action: line.outcome.as_ref().ok().copied(),
        product: goods.map(|goods| product_text(&goods.product)),
        lot: goods.and_then(|goods| Some(goods.lot.as_ref()?.as_str().to_owned())),
        expiry: goods.and_then(|goods| goods.expiry).map(format_day),
        serial: goods.and_then(|goods| Some(goods.serial.as_ref()?.as_str().to_owned())),
        medicine: line.medicine.as_ref().map(MedicineInfo::from),
        missing: line.missing.iter().map(|name| (*name).to_owned()).collect(),
        units_per_pack: line.units,
        warnings: line.warning.into_iter().collect(),
        quarantine: line.quarantine.as_ref().map(|sentence| sentence.get(language).to_owned()),
        problem: line.outcome.as_ref().err().map(|problem| problem.to_item(language)),
    }
}

/// Held while a receipt gets its number, so that two deliveries never share one.
static NUMBERING: Mutex<()> = Mutex::new(());

/// Maximum number of planning rounds: four stages, the final check, and room for races with other hospitals.
const MAX_STAGES: usize = 8;

/// Maximum number of events in flight.
const MAX_IN_FLIGHT: usize = 32;
