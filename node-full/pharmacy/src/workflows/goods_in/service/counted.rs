//! Books the counted lines of a delivery in the journal.

use super::{
    Source,
    plan::{Plan, PlannedLine},
};
use crate::{
    domain::{
        restrictions::{stock_holds::StoredHold, types::HoldReason},
        stock::{
            counted::service::{
                Arrival, BookedLine, Delivery, append_receipt,
                batch::{Amount, Batch},
                retraces::RetraceGap,
                writer::JournalWriter,
            },
            late::{LATE_REQUESTS, LateEntry},
            temperature::late::hold_if_spoiled,
        },
    },
    workflows::goods_in::types::ReceiptAction,
};
use medproof_basics::{alert::Alert, code::Code, identifiers::product_text, messages::Language};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use serde_json::json;
use std::collections::{BTreeSet, HashMap};

/// Appends the receipts, and puts on hold what a contract quarantines.
pub(super) fn book(
    node: &Node,
    journal: &mut JournalWriter<'_>,
    papers: &Delivery,
    plan: &Plan,
    source: Source,
) -> Result<(), Problem> {
    let mut lines = Vec::<BookedLine>::new();
    let mut positions = HashMap::new();
    let mut quarantined = Vec::new();
    for (planned, line) in plan.lines.iter().filter_map(|planned| Some((planned, booked_line(planned)?))) {
        quarantined.extend(planned.quarantine.as_ref().map(|sentence| (line.clone(), sentence)));
        // Forty scans of one bag each are one entry, but the stock call answers with an entry for each of its lines.
        let position = *positions.entry((line.product.clone(), line.lot.clone(), line.site.0)).or_insert(lines.len());
        match lines.get_mut(position).filter(|_| source != Source::Stock) {
            Some(known) => known.amount = known.amount.plus(line.amount),
            None => lines.push(line),
        }
    }
    let late = LATE_REQUESTS.get(journal.tx, &(journal.booking.member, journal.booking.request))?;
    let usual = if source == Source::Opening { Arrival::Opening } else { Arrival::Now };
    append_receipt(node, journal, (papers, late.as_ref().map_or(usual, Arrival::Late)), &lines)?;
    late.iter().try_for_each(|late| hold_spoiled(node, journal, plan, late))?;
    for (line, sentence) in quarantined {
        let batch = Batch::find(&journal.index, &line.product, &line.lot)?;
        let contents = journal.stock(&batch, line.site)?.contents;
        let units = line.amount.units(contents)?.unsigned_abs();
        let note = format!("{} / {}", sentence.get(Language::Chinese), sentence.get(Language::English));
        journal.hold(
            &batch,
            line.site,
            units,
            StoredHold { note: Some(note), ..journal.new_hold(HoldReason::Contract)? },
        )?;
        let details = json!({
            "item": { "product": product_text(&line.product), "lot": line.lot.as_str() },
            "site": line.site.0,
            "quantity": contents.quantity(units),
        });
        Alert::new("stock", Code::NodeStockHeld.as_str(), journal.now, details)?
            .for_member(journal.booking.member)
            .save(journal.tx)?;
    }
    Ok(())
}

/// Puts late goods on hold if their location has had an excursion since.
fn hold_spoiled(node: &Node, journal: &JournalWriter<'_>, plan: &Plan, late: &LateEntry) -> Result<(), Problem> {
    let mut goods = BTreeSet::new();
    for line in plan.lines.iter().filter(|it| !matches!(it.outcome, Ok(ReceiptAction::InStock))) {
        let is_counted = matches!(line.outcome, Ok(ReceiptAction::Count));
        goods.extend(line.contents.iter().map(|(product, lot, _)| (product, lot, line.site, is_counted)));
    }
    for (product, lot, site, is_counted) in goods {
        let batch = Batch::find(&journal.index, product, lot)?;
        if hold_if_spoiled(node, journal, (&batch, site), is_counted, late)? && is_counted {
            journal.retrace_arrival(&batch, late.time_ms, RetraceGap::Holds)?;
        }
    }
    Ok(())
}

fn booked_line(planned: &PlannedLine) -> Option<BookedLine> {
    let (product, lot, packs) =
        planned.contents.first().filter(|_| matches!(planned.outcome, Ok(ReceiptAction::Count)))?.clone();
    let amount = Amount { packs: packs.into(), loose: planned.loose };
    Some(BookedLine {
        product,
        lot,
        site: planned.site,
        amount,
        expiry: None,
        hold: None,
        scanned_box: None,
        item: None,
        is_recalled: false,
    })
}
