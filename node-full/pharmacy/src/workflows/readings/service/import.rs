//! Records a log, and puts stock on hold.
//!
//! Every step can be repeated, so importing a file again completes an import that was interrupted. The holds and the
//! alert do not depend on the ledger accepting the readings.

use super::{
    assessment::{Assessment, range},
    counted,
    counted_history::BatchHistory,
    file::{self, LoggerFile},
    handled::HANDLED,
    incident, is_quarantined, ledger, limits,
    monitored::Stock,
    periods::Periods,
    plan::Plan,
    storage::{self, OF_BATCHES, OF_LOCATIONS},
};
use crate::{
    domain::{
        restrictions::{
            spoiled,
            types::{BatchReference, HoldReason},
        },
        scanned::item_name,
        stock::{
            counted::{
                service::{
                    Booking,
                    batch::Batch,
                    book_holds::hold_on_hand,
                    location,
                    writer::{self, JournalWriter},
                },
                types::EntryKind,
            },
            inventory::service::{book::Location, wards},
        },
    },
    workflows::{
        holds,
        readings::types::{LogImport, ReadingsImportResult, StockFate},
    },
};
use medproof_basics::{code::Code, db::Transaction, error, identifiers::product_text};
use medproof_core::{hash::Digest, identity::ProductCode};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem, node::Node};
use medproof_lists::printed_code;
use medproof_platform::{
    api::problem::Problem,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::{SiteId, TemperatureRangeOverTime};
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::block_in_place;

type Readings = BTreeSet<TemperatureRangeOverTime>;

/// Imports a log. Records nothing while a question is open, or if the rules would refuse a named item.
pub async fn import(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    request: &LogImport,
) -> Result<ReadingsImportResult, Problem> {
    let node = submitter.node;
    let mut plan = block_in_place(|| Plan::new(node, &call, request, file::read(request)?))?;
    plan.question.take().map_or(Ok(()), Err)?;
    let (mut recorded, held_batches) = block_in_place(|| update_books(node, &call.caller.subject, &mut plan))?;
    let on_ledger = record_on_ledger(submitter, call, &plan).await;
    let quarantined = quarantine(submitter, call, &plan).await;
    let (result, alert) = block_in_place(|| {
        let result = plan.result(&LedgerIndex::new(&node.view()))?;
        incident::report(node, &call.caller.subject, &plan, &request.log.items, &result).map(|alert| (result, alert))
    })?;
    let incomplete = |problem: Problem| problem.advise("advice.import-log-again");
    recorded.extend(on_ledger.map_err(incomplete)?.into_iter().filter(|_| plan.site.is_none()));
    let quarantined = quarantined.map_err(incomplete)?.into_iter().map(|item| item_name(&item.into())).collect();
    Ok(ReadingsImportResult { recorded: recorded.len(), quarantined, held_batches, alert, ..result })
}

/// Applies the stored readings of every location to a medicine again, because an entry has changed where it was at
/// `time_ms`. Like a repeated import, this acts only on what is new.
pub(super) fn apply_stored(
    node: &Node,
    booking: Booking<'_>,
    product: &ProductCode,
    time_ms: u64,
) -> Result<(), Problem> {
    let (member, view) = (booking.member, node.view());
    let index = LedgerIndex::new(&view);
    let wards = wards::list(&view, member)?.into_iter().map(|ward| SiteId(ward.site));
    for site in wards.chain([location::store(node)]) {
        let owner = (member, Location::of_site(node, site));
        let readings = storage::since(&view, owner, time_ms)?;
        let limits = limits::of_product(&index, member, product)?;
        let has_excursion = limits.is_some_and(|limits| readings.iter().any(|it| it.is_out_of_range(&limits)));
        let Some(file) = has_excursion.then(|| LoggerFile::stored(&readings)).flatten() else { continue };
        let mut plan = Plan::stored(node, (member, product), site, file)?;
        update_books(node, booking.staff, &mut plan)?;
        incident::report(node, booking.staff, &plan, &[], &plan.result(&index)?)?;
    }
    Ok(())
}

/// Holds counted stock, and stores the readings that stay on the node. Returns the new readings and the held batches.
fn update_books(node: &Node, staff: &str, plan: &mut Plan) -> Result<(Readings, Vec<BatchReference>), Problem> {
    let member = plan.assessor.member;
    let booking = Booking { member, staff, request: Digest::ZERO };
    let mut recorded = Readings::new();
    let mut held = Vec::new();
    node.db().write(member, |tx| mark_departed(node, tx, plan))?;
    let local = plan
        .stock
        .iter()
        .filter(|one| !one.has_ledger_limits && one.limits.is_some() && !one.monitored.stays.is_empty());
    for (_, product, lot) in local.filter_map(|one| one.monitored.batch_key(member)).collect::<BTreeSet<_>>() {
        writer::commit(node, booking, EntryKind::Adjustment, |journal| {
            let batch = Batch::find(&journal.index, &product, &lot)?;
            recorded.extend(update_batch(node, journal, plan, &batch)?);
            if counted::is_held(journal.tx, member, &batch)? {
                held.push(BatchReference { product: product_text(&product), lot: lot.as_str().to_owned() });
            }
            Ok(())
        })?;
    }
    if let Some(location) = plan.assessor.location.filter(|_| !plan.is_stored) {
        let store =
            |tx: &Transaction<'_>| storage::add(tx, OF_LOCATIONS, &(member, location), &plan.assessor.file.readings);
        recorded = node.db().write(OF_LOCATIONS.name(), store)?.into_iter().collect();
    }
    Ok((recorded, held))
}

/// Marks the stock that would be held if it had not left.
fn mark_departed(node: &Node, tx: &Transaction<'_>, plan: &Plan) -> error::Result {
    let member = plan.assessor.member;
    let view = node.view();
    for one in plan.stock.iter().filter(|one| plan.assessor.is_unusable(one.finding)) {
        let Some((batch, since_ms)) = one.monitored.batch_key(member).zip(one.cause.start_ms()) else { continue };
        match &one.monitored.stock {
            Stock::Item(CanonicalItem::Pack(pack)) if !one.needs_hold => {
                spoiled::mark_pack(tx, &LedgerIndex::new(&view), member, pack)?
            }
            Stock::Departed(time_ms) | Stock::Portion(time_ms) => spoiled::mark_units(tx, batch, *time_ms..=*time_ms)?,
            Stock::Counted(_) if plan.site.is_none() => {
                spoiled::mark_units(tx, batch, since_ms..=node.clock().now().0)?
            }
            Stock::Item(_) | Stock::Counted(_) => {}
        }
    }
    Ok(())
}

/// Assesses a batch's counted stock again inside the transaction, because it may have moved since the plan was made.
fn update_batch(node: &Node, journal: &JournalWriter<'_>, plan: &mut Plan, batch: &Batch) -> Result<Readings, Problem> {
    let JournalWriter { tx, index, booking, .. } = journal;
    let key = batch.key(booking.member);
    let of_batch: Vec<_> = plan
        .stock
        .iter()
        .filter(|one| {
            one.monitored
                .goods
                .as_ref()
                .is_some_and(|goods| (&goods.product, &goods.lot) == (&batch.product, &batch.lot))
        })
        .collect();
    let stock = match plan.site {
        _ if of_batch.iter().all(|one| matches!(one.monitored.stock, Stock::Item(_) | Stock::Portion(_))) => Vec::new(),
        Some(site) => BatchHistory::read(
            *tx,
            index,
            (booking.member, batch),
            site,
            (&plan.assessor.file.extent(), &plan.returned),
        )?
        .on_hand(node, *tx, index)?,
        None => counted::on_hand(node, *tx, index, (booking.member, batch), |_| Periods::always())?,
    };
    let stock = plan.assessor.assess(*tx, index, stock)?;
    for one in stock.iter().filter(|one| one.needs_hold) {
        if let Stock::Counted(site) = one.monitored.stock {
            let new_hold = || journal.new_hold(HoldReason::Temperature);
            if plan.is_stored {
                journal.hold_all((batch, site), &new_hold()?.unconfirmed())?;
            } else {
                hold_on_hand(journal, batch, &[site], new_hold)?;
            }
            note_hold(tx, one)?;
        }
    }
    let local = of_batch.into_iter().filter(|one| !one.has_ledger_limits && one.monitored.fate == StockFate::OnHand);
    let mut added = Readings::new();
    for one in local.map(|one| (&one.outside, one)).collect::<BTreeMap<_, _>>().into_values() {
        added.extend(storage::add(tx, OF_BATCHES, &key, &plan.assessor.readings(one))?);
    }
    Ok(added)
}

/// Sends the readings of packs and units, those that need a hold first. Returns the new readings.
async fn record_on_ledger(submitter: Submitter<'_>, call: MemberRequest<'_>, plan: &Plan) -> Result<Readings, Problem> {
    let mut groups = BTreeMap::new();
    for one in plan.stock.iter().filter(|one| one.has_ledger_limits && one.monitored.fate == StockFate::OnHand) {
        if plan.site.is_none() || !one.outside.is_empty() {
            let key = plan.site.map(|_| (!one.needs_hold, one.limits.as_ref().map(range), &one.outside));
            groups.entry(key).or_insert((one, Vec::new())).1.extend(one.monitored.item().cloned());
        }
    }
    let mut recorded = Readings::new();
    for (first, mut items) in groups.into_values() {
        if plan.site.is_some() {
            items = block_in_place(|| ledger::in_whole_units(&LedgerIndex::new(&submitter.node.view()), &items))?;
        }
        recorded.extend(ledger::record(submitter, call, &items, &plan.assessor.readings(first)).await?);
    }
    Ok(recorded)
}

/// Quarantines the packs and units that need a hold which the rules have not set. Returns all that are now on hold.
async fn quarantine(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    plan: &Plan,
) -> Result<Vec<CanonicalItem>, Problem> {
    let node = submitter.node;
    let mut held = Vec::new();
    let mut open = Vec::new();
    block_in_place(|| {
        let view = node.view();
        for one in plan.stock.iter().filter(|one| one.monitored.fate == StockFate::OnHand) {
            match one.monitored.item() {
                Some(item) if is_quarantined(&LedgerIndex::new(&view), item)? => held.push(one),
                Some(_) if one.needs_hold => open.push(one),
                _ => {}
            }
        }
        error::Result::Ok(())
    })?;
    let expected = held.len() + open.len();
    let codes: Vec<_> = open.iter().filter_map(|one| one.monitored.item()).map(code).collect();
    let outcomes = holds::quarantine_for_temperature(submitter, call, &codes).await?;
    held.extend(open.into_iter().zip(outcomes).filter_map(|(one, is_held)| is_held.then_some(one)));
    block_in_place(|| {
        node.db().write(call.caller.member, |tx| {
            held.iter().filter(|one| one.needs_hold).try_for_each(|one| note_hold(tx, one))
        })
    })?;
    if held.len() < expected {
        return Err(Problem::new(Code::NodeStockTemperature)
            .because("invalid.packs-not-held")
            .with("count", expected - held.len()));
    }
    Ok(held.into_iter().filter_map(|one| one.monitored.item().cloned()).collect())
}

fn note_hold(tx: &Transaction<'_>, assessment: &Assessment) -> error::Result {
    let mut handled = HANDLED.get(tx, &assessment.key)?.unwrap_or_default();
    handled.held = handled.held.union(&assessment.cause);
    HANDLED.insert(tx, &assessment.key, &handled)
}

fn code(item: &CanonicalItem) -> String {
    match item {
        CanonicalItem::Pack(pack) => printed_code(pack),
        CanonicalItem::Unit(unit) => format!("(00){}", unit.sscc.digits()),
    }
}
