//! Receives a delivery in one operation.
//!
//! ```text
//! check every line ─► store the receipt and reserve its goods on the order ─► run the job that receives them
//! ```
//!
//! If one line has a problem, nothing is received. Otherwise the user could not send the corrected delivery again
//! without counting its other lines twice.  The node completes an interrupted delivery by itself, and sending
//! it again returns the same receipt.

pub mod adapters;
mod advices;
mod arrived;
mod checks;
mod contracts;
mod controlled;
pub(crate) mod costs;
mod counted;
mod details;
mod events;
pub mod execution;
mod line;
mod own_facts;
mod plan;
mod recalls;
mod receipt_lines;
pub mod receipts;
mod record;
mod repeats;
mod shipments;
mod throttle;

use crate::{
    domain::{
        stock::{
            counted::service::{self as bulk, delivery_note::NotedBatch},
            late::{LATE_REQUESTS, LateEntry},
        },
        suspects,
        trade::service::{orders, orders::receipts::Purchase},
    },
    workflows::goods_in::types::{DeliveryLine, DeliveryPreview, GoodsReceipt, NewDelivery, ReceiptAction},
};
use medproof_basics::{
    code::Code,
    db::{Readable, Transaction},
    messages::Language,
};
use medproof_core::{
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem, node::Node, proofs::check_scan_count};
use medproof_platform::{
    api::{
        invalid,
        names::{parameter, product_text},
        problem::Problem,
        warning::Warning,
    },
    audit::service::details as audit,
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use plan::{Plan, PlannedLine};
use receipt_lines::{preview_line, warnings};
use receipts::StoredReceipt;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::block_in_place;

/// The call through which a delivery came.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) enum Source {
    #[default]
    GoodsIn,
    /// An imported list. It is received in parts, so it cannot ask for a second person.
    List,
    /// `POST /v1/stock/receive`, which books every call and every line by itself.
    Stock,
    /// An imported list of opening stock. Its counted goods may have expired.
    Opening,
    /// A late entry. Its counted goods are on the shelf, whatever restricts them.
    Late,
}

/// Checks a delivery, and fills in what the ledger and the catalogue know about each line.
pub fn preview(
    node: &Node,
    member: MemberId,
    delivery: &NewDelivery,
    language: Language,
) -> Result<DeliveryPreview, Problem> {
    let plan = previewed_plan(node, member, delivery, Source::GoodsIn)?;
    let lines: Vec<_> = plan.lines.iter().map(|line| preview_line(&plan, line, language)).collect();
    let mut open_orders = open_orders(node, member, delivery, &plan)?;
    for number in unnamed_orders(node, member, delivery, &plan)? {
        open_orders.extend((!open_orders.contains(&number)).then_some(number));
    }
    Ok(DeliveryPreview { is_ready: lines.iter().all(|line| line.problem.is_none()), lines, open_orders })
}

/// Like [`preview`], with only each line's outcome.
pub(crate) fn outcomes(
    node: &Node,
    member: MemberId,
    delivery: &NewDelivery,
    source: Source,
) -> Result<Vec<Result<ReceiptAction, Problem>>, Problem> {
    Ok(previewed_plan(node, member, delivery, source)?.lines.into_iter().map(|line| line.outcome).collect())
}

fn previewed_plan(node: &Node, member: MemberId, delivery: &NewDelivery, source: Source) -> Result<Plan, Problem> {
    let (mut plan, _) = checked_plan(node, member, delivery, source)?;
    let view = node.view();
    shipments::compare(node, member, (delivery, source), &mut plan)?;
    events::compare_shipped(node, member, delivery, &mut plan)?;
    refuse_repeats(node, &view, member, delivery, &mut plan);
    let purchase = find_purchase(node, member, delivery)?;
    compare_with_order(&view, purchase.as_ref(), delivery, &Digest::ZERO, &mut plan)?;
    contracts::check(node, member, &mut plan)?;
    Ok(plan)
}

/// Lists the supplier's open orders for the goods, unless the delivery names an order or a shipment covers them.
fn open_orders(node: &Node, member: MemberId, delivery: &NewDelivery, plan: &Plan) -> Result<Vec<String>, Problem> {
    let lines = plan.lines.iter().filter(|line| line.outcome.as_ref().map_or(true, |action| is_off_ledger(*action)));
    let products: BTreeSet<_> = lines.filter_map(|line| Some(&line.goods.as_ref()?.product)).collect();
    if delivery.order.is_some() || products.is_empty() {
        return Ok(Vec::new());
    }
    let codes = products.into_iter().flat_map(|product| plan.own.linked_to(product).chain([product]));
    orders::suggest(node, member, delivery.supplier.as_deref(), &Vec::from_iter(codes.cloned()))
}

/// Like [`open_orders`], for the packs and cases that a member has shipped without an order.
fn unnamed_orders(node: &Node, member: MemberId, delivery: &NewDelivery, plan: &Plan) -> Result<Vec<String>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut items = Vec::new();
    for line in
        plan.lines.iter().filter(|it| delivery.order.is_none() && matches!(it.outcome, Ok(ReceiptAction::Receive)))
    {
        items.extend(line.goods.as_ref().and_then(line::Goods::pack).map(CanonicalItem::Pack));
        items.extend(line.unit.map_or(Ok(None), |sscc| index.unit(sscc))?.map(CanonicalItem::Unit));
    }
    orders::suggest_for_shipped(node, member, items)
}

/// Receives every line of a delivery.
pub async fn receive(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    delivery: &NewDelivery,
    language: Language,
) -> Result<GoodsReceipt, Problem> {
    receive_from(submitter, ensure_request_id(call)?, delivery, Source::GoodsIn, language).await
}

/// Like [`receive`], for goods that arrived earlier.
pub async fn receive_late(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    (delivery, late): (&NewDelivery, &LateEntry),
    language: Language,
) -> Result<GoodsReceipt, Problem> {
    let call = ensure_request_id(call)?;
    submitter.node.db().append(|tx| LATE_REQUESTS.insert(tx, &(call.caller.member, call.id), late)).await?;
    receive_from(submitter, call, delivery, Source::Late, language).await
}

/// Like [`receive`], for a request that has an ID.
pub(crate) async fn receive_from(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    delivery: &NewDelivery,
    source: Source,
    language: Language,
) -> Result<GoodsReceipt, Problem> {
    let begun = begin(submitter.node, &call, (delivery, source), language).await;
    let number = begun.map_err(|problem| problem.extra("nothing_received", true))?;
    execution::complete(submitter, (call.caller.member, number), language).await
}

/// Checks the delivery, and stores its receipt or finds the one of an earlier attempt. Returns the receipt's number.
async fn begin(
    node: &Node,
    call: &MemberRequest<'_>,
    (delivery, source): (&NewDelivery, Source),
    language: Language,
) -> Result<u64, Problem> {
    let member = call.caller.member;
    let (plan, papers) = throttle::run(delivery, || inspect(node, call, (delivery, source), language)).await?;
    if !matches!(source, Source::List | Source::Opening) {
        controlled::require_countersigner(node, member, &plan)?;
    }
    let content = if source == Source::Stock { call.id } else { content_hash(&papers, &plan, delivery) };
    let has_open_order = block_in_place(|| -> Result<_, Problem> {
        Ok((delivery.supplier.is_some() && !open_orders(node, member, delivery, &plan)?.is_empty())
            || !unnamed_orders(node, member, delivery, &plan)?.is_empty())
    })?;
    // A shipment from a member may be using up the same order.
    let _guard = if delivery.order.is_some() { Some(orders::lock(node, member).await?) } else { None };
    let purchase = block_in_place(|| find_purchase(node, member, delivery))?;
    let now = node.clock().now();
    node.db().write(member, |tx| {
        let stored = match receipts::find(tx, member, &content)?.filter(|earlier| is_same_delivery(earlier, call, now))
        {
            Some(earlier) => StoredReceipt { request: call.id.0, ..earlier },
            None => {
                let mut new =
                    new_receipt(tx, (node, call), (delivery, papers), purchase.as_ref(), plan, (now, language))?;
                new.receipt.warnings.extend(has_open_order.then_some(Warning::OpenOrder));
                new
            }
        };
        receipts::save(tx, member, &content, &stored)?;
        if !stored.receipt.is_complete {
            execution::start(tx, call, (delivery, source), &stored, purchase.as_ref())?;
        }
        Ok(stored.receipt.number)
    })
}

/// Runs the checks that do not depend on other deliveries, and raises the alerts for suspect packs.
fn inspect(
    node: &Node,
    call: &MemberRequest<'_>,
    (delivery, source): (&NewDelivery, Source),
    language: Language,
) -> Result<(Plan, bulk::Delivery), Problem> {
    let member = call.caller.member;
    let (mut plan, papers) = checked_plan(node, member, delivery, source)?;
    // A repeated request finds its own goods no longer in transit.
    if bulk::received_under(node, member, &call.id)?.is_empty() {
        shipments::compare(node, member, (delivery, source), &mut plan)?;
    }
    raise_alerts(node, call, &plan)?;
    events::compare_shipped(node, member, delivery, &mut plan)?;
    suspects::service::set_aside_at_goods_in(node, call.caller, &delivery.refused)?;
    audit::note_set_aside(delivery.refused.len());
    contracts::check(node, member, &mut plan)?;
    require_ready(&plan, language)?;
    advices::arrivals(node, member, delivery)?;
    Ok((plan, papers))
}

/// Returns true if a request with the content of `earlier` repeats it, because its sender never saw it succeed.
fn is_same_delivery(earlier: &StoredReceipt, call: &MemberRequest<'_>, now: UnixMillis) -> bool {
    let is_unseen = earlier.resumed_ms.is_some_and(|resumed_ms| now.0 < resumed_ms.saturating_add(RESEND_WINDOW_MS));
    !earlier.receipt.is_complete || earlier.request == call.id.0 || is_unseen
}

/// Compares a delivery with earlier ones and with its order, and numbers its receipt.
fn new_receipt(
    tx: &Transaction<'_>,
    (node, call): (&Node, &MemberRequest<'_>),
    (delivery, papers): (&NewDelivery, bulk::Delivery),
    purchase: Option<&Purchase>,
    mut plan: Plan,
    (now, language): (UnixMillis, Language),
) -> Result<StoredReceipt, Problem> {
    refuse_repeats(node, tx, call.caller.member, delivery, &mut plan);
    let order_supplier = compare_with_order(tx, purchase, delivery, &call.id, &mut plan)?;
    require_ready(&plan, language)?;
    let lines = receipt_lines::of_plan(node, call.caller.member, &plan)?;
    if !lines.is_empty() && lines.iter().all(|line| line.action == ReceiptAction::InStock) {
        return Err(Problem::new(Code::RequestReceivedBefore));
    }
    let mut receipt = GoodsReceipt {
        number: receipts::next_number(tx, call.caller.member)?,
        time_ms: now.0,
        staff: call.caller.subject.clone(),
        supplier: papers.supplier.or(order_supplier),
        delivery_note: papers.delivery_note,
        order: papers.order,
        is_complete: false,
        lines,
        currency: None,
        total: None,
        corrections: Vec::new(),
        late: LATE_REQUESTS.get(tx, &(call.caller.member, call.id))?,
        warnings: plan.lines.iter().flat_map(warnings).collect::<BTreeSet<_>>().into_iter().collect(),
    };
    receipt.warnings.extend(receipt.late.as_ref().map(|_| Warning::LateEntry));
    costs::save(tx, (node, call), (&delivery.prices, purchase, &plan), &mut receipt)?;
    let ordered_packs = if receipt.order.is_some() { recorded_packs(&plan) } else { Vec::new() };
    Ok(StoredReceipt { id: call.id.0, request: call.id.0, receipt, ordered_packs, resumed_ms: None })
}

fn find_purchase(node: &Node, member: MemberId, delivery: &NewDelivery) -> Result<Option<Purchase>, Problem> {
    delivery.order.as_deref().map(|order| Purchase::find(node, member, order.trim())).transpose()
}

fn checked_plan(
    node: &Node,
    member: MemberId,
    delivery: &NewDelivery,
    source: Source,
) -> Result<(Plan, bulk::Delivery), Problem> {
    if delivery.lines.is_empty() && delivery.refused.is_empty() {
        return Err(invalid::missing("lines"));
    }
    check_scan_count(delivery.lines.len() + delivery.refused.len())?;
    let NewDelivery { supplier, delivery_note, order, .. } = delivery;
    let papers =
        bulk::Delivery { supplier: supplier.clone(), delivery_note: delivery_note.clone(), order: order.clone() };
    Ok((Plan::new(node, member, delivery, source), papers.checked()?))
}

/// Raises an alert for each refused pack that another member holds or has dispensed, or that its issuer never registered.
fn raise_alerts(node: &Node, call: &MemberRequest<'_>, plan: &Plan) -> Result<(), Problem> {
    let refused = plan.lines.iter().filter(|line| line.outcome.is_err());
    let packs: Vec<_> = refused.filter_map(|line| line.goods.as_ref()?.pack()).collect();
    suspects::service::refused_at_goods_in(node, call.caller, &packs)
}

/// Refuses the delivery with the first line's problem, and lists the outcome of every line.
fn require_ready(plan: &Plan, language: Language) -> Result<(), Problem> {
    let Some((position, first)) =
        plan.lines.iter().enumerate().find_map(|(position, line)| Some((position, line.outcome.as_ref().err()?)))
    else {
        return Ok(());
    };
    let item = |line: &PlannedLine| match &line.outcome {
        Ok(_) => json!({ "status": 200 }),
        Err(problem) => problem.clone().with_status().to_item(language),
    };
    Err(first.clone().extra("item", position).extra("items", plan.lines.iter().map(item).collect::<Vec<Value>>()))
}

/// Marks the lines that may already have been received under the delivery note.
fn refuse_repeats(node: &Node, rows: &impl Readable, member: MemberId, delivery: &NewDelivery, plan: &mut Plan) {
    let Some(note) = &delivery.delivery_note else { return };
    let view = node.view();
    let mut checked = BTreeMap::new();
    for line in plan.lines.iter_mut().filter(|line| line.outcome.as_ref().is_ok_and(|action| is_off_ledger(*action))) {
        let Some((product, lot, _)) = line.contents.first() else { continue };
        let is_counted = matches!(line.outcome, Ok(ReceiptAction::Count));
        let check = |product| {
            NotedBatch { member, note, product, lot, is_counted, site: None }
                .require_new(rows, &LedgerIndex::new(&view))
        };
        let check_all = || plan.own.linked_to(product).chain([product]).try_for_each(check);
        if let Err(problem) = checked.entry((product.clone(), lot.clone(), is_counted)).or_insert_with(check_all) {
            line.outcome = Err(problem.clone());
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
    rows: &impl Readable,
    purchase: Option<&Purchase>,
    delivery: &NewDelivery,
    request: &Digest,
    plan: &mut Plan,
) -> Result<Option<String>, Problem> {
    let Some(purchase) = purchase else { return Ok(None) };
    plan.ordered_as = ordered_as(purchase, plan)?;
    let as_ordered = |product| plan.ordered_as.get(product).unwrap_or(product).clone();
    let mut lines: Vec<_> =
        plan.lines.iter_mut().filter(|line| line.outcome.as_ref().is_ok_and(|action| is_off_ledger(*action))).collect();
    let goods = lines.iter().flat_map(|line| &line.contents).map(|(product, _, packs)| (as_ordered(product), *packs));
    let check = purchase.check(rows, request, &goods.collect::<Vec<_>>())?;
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

/// Finds the order line that each product counts for, also under a link that this delivery makes.
fn ordered_as(purchase: &Purchase, plan: &Plan) -> Result<BTreeMap<ProductCode, ProductCode>, Problem> {
    let ordered = purchase.products()?;
    let goods = plan.lines.iter().filter_map(|line| Some((&line.goods.as_ref()?.product, line.medicine.as_ref()?)));
    let mut found = BTreeMap::new();
    for (product, medicine) in goods.collect::<BTreeMap<_, _>>() {
        for code in [product].into_iter().chain(plan.own.linked_to(product)) {
            if let Some(line) = ordered.get(&purchase.key(code)?)
                && (code == product || purchase.has_pack_size_of(code, medicine)?)
            {
                found.entry(product.clone()).or_insert_with(|| line.clone());
            }
        }
    }
    Ok(found)
}

/// Returns true if no shipment on the ledger covers the goods, so that goods-in must count them for the order.
const fn is_off_ledger(action: ReceiptAction) -> bool {
    matches!(action, ReceiptAction::Record | ReceiptAction::Count)
}

/// Hashes the delivery's papers and goods, whatever their order and notation.
fn content_hash(papers: &bulk::Delivery, plan: &Plan, delivery: &NewDelivery) -> Digest {
    let placement = |planned: &PlannedLine, line: &DeliveryLine| {
        let is_plain = line.loose_units.is_none() && line.location.is_none() && delivery.location.is_none();
        if is_plain { String::new() } else { format!("{} {}", planned.loose, planned.site.0) }
    };
    let describe = |(planned, line): (&PlannedLine, &DeliveryLine)| match &planned.goods {
        Some(goods) => {
            json!([
                product_text(&goods.product),
                goods.lot.as_ref().map(|lot| lot.as_str()),
                goods.serial.as_ref().map(|serial| serial.as_str()),
                line.quantity.filter(|_| goods.serial.is_none()),
            ])
            .to_string()
                + &placement(planned, line)
        }
        None => json!(line.code).to_string(),
    };
    let mut lines: Vec<_> = plan.lines.iter().zip(&delivery.lines).map(describe).collect();
    lines.sort_unstable();
    sha256(json!([papers.supplier, papers.delivery_note, papers.order, lines]).to_string().as_bytes())
}

/// The time for which sending a delivery again returns the receipt that the node completed by itself.
const RESEND_WINDOW_MS: u64 = 24 * 3_600_000;
