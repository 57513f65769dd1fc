//! Ships counted stock to the member that ordered it, and takes it back.

use super::{
    Booking,
    booking::{Booked, BookedLine, append_lines, require_issuable, text, tolerate_late},
    location, requests,
    writer::{self, JournalWriter},
};
use crate::domain::{
    contract_checks::objections,
    medicines::service::{own, units_per_pack},
    restrictions::{stock_holds::StoredHold, types::HoldReason, usability::Usability},
    stock::{
        counted::types::{EntryDetails, EntryKind, StockSaleRequest},
        late::LateEntry,
    },
    trade::service::orders::sale::Sale,
};
use medproof_basics::code::Code;
use medproof_core::identity::MemberId;
use medproof_ledger::{contracts::OverrideRequest, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    contract_log::record_objection,
};
use medproof_rules::{body::number, contract::TriggerLot};

/// Books a shipment. Refuses stock that must not be used and, without a reason, goods that do not fit the order.
pub fn ship(node: &Node, origin: Booking<'_>, request: &StockSaleRequest, late: Option<&LateEntry>) -> Booked {
    commit(node, origin, (request, false), |journal, sale, lines, details| {
        sale.require_admitted_buyer()?;
        if late.is_none() {
            check_contracts(node, journal, (origin.member, sale.buyer()), lines)?;
        }
        if details.reason.is_none() {
            sale.check_shipment(
                journal.tx,
                &Vec::from_iter(lines.iter().map(|it| (it.product.clone(), it.amount.packs))),
            )?;
        }
        append_lines(journal, lines, |journal, batch, line| {
            if batch.needs_scans(&journal.index)? {
                return Err(invalid::value("lot", batch.lot.as_str(), "invalid.shipment-serials"));
            }
            let stock = journal.stock(batch, line.site)?;
            let units = line.amount.units(stock.contents)?;
            let takes_held = (stock.free() + 1..=stock.units).contains(&units.unsigned_abs());
            let usability = Usability::new(node, journal.index, origin.member);
            let check = require_issuable(node, journal, batch, line)
                .and_then(|()| usability.require_no_recalled_box(&batch.product, &batch.lot))
                .and_then(|()| if takes_held { Err(Problem::new(Code::NodeStockHeld)) } else { Ok(()) });
            tolerate_late(journal, batch, late, check)?;
            journal.append_as_of(late, EntryKind::SupplierReturn, (batch, line.site), -units, details.clone()).map(drop)
        })
    })
}

/// Books goods that a customer has returned or refused, whatever the state of their batch, and puts them on hold.
pub fn take_back(node: &Node, origin: Booking<'_>, request: &StockSaleRequest, late: Option<&LateEntry>) -> Booked {
    commit(node, origin, (request, true), |journal, sale, lines, details| {
        let before = sale.counted_twice(journal.tx)?;
        let overfilled = sale.overfilled_lots(journal.tx)?;
        let disputed = sale.disputed_returns(journal.tx)?;
        append_lines(journal, lines, |journal, batch, line| {
            location::require_known(node, journal.tx, origin.member, line.site)?;
            let units = line.amount.units(journal.stock(batch, line.site)?.contents)?;
            journal.append_as_of(late, EntryKind::SupplierReturn, (batch, line.site), units, details.clone())?;
            let note = details.reason.clone().or_else(|| details.supplier.clone());
            let hold = StoredHold { note, ..journal.new_hold(HoldReason::Inspection)? };
            journal.copy_hold((batch, line.site), &hold, units.unsigned_abs()).map(drop)
        })?;
        sale.check_returns(journal.tx)?;
        let mut disputes = sale.disputed_returns(journal.tx)?.into_iter();
        if let Some((taken, sent)) = disputes.find(|it| !request.confirmed && !disputed.contains(it)) {
            let problem = invalid::value("lot", &taken, "invalid.return-batch").with("expected", sent);
            return Err(problem.extra("is_confirmable", true));
        }
        let excess = sale.counted_twice(journal.tx)? - before;
        if excess > 0 && !request.confirmed {
            let cause =
                if sale.is_outdated(journal.tx)? { "invalid.return-outdated" } else { "invalid.return-unannounced" };
            return Err(invalid::value("quantity", &excess.to_string(), cause).extra("is_confirmable", true));
        }
        match sale.overfilled_lots(journal.tx)?.iter().find(|it| !request.confirmed && !overfilled.contains(it)) {
            Some((lot, _)) => Err(invalid::value("quantity", lot, "invalid.return-part").extra("is_confirmable", true)),
            None => Ok(()),
        }
    })
}

/// Runs the contracts that a shipment of such packs with serials would run.
fn check_contracts(
    node: &Node,
    journal: &JournalWriter<'_>,
    (member, buyer): (MemberId, MemberId),
    lines: &[BookedLine],
) -> Result<(), Problem> {
    let mut lots = Vec::new();
    for line in lines {
        let Some((product, _)) = journal.index.product(&line.product)? else { continue };
        let Some(leaf) = journal.index.lot(&product, &line.lot)? else { continue };
        let packs = u32::try_from(line.amount.packs).unwrap_or(u32::MAX);
        let size = journal.index.product_info(&product)?.as_ref().map_or(1, |info| units_per_pack(info).get());
        let expiry = own::expiry(&journal.index, member, &product, &leaf)?;
        lots.push(TriggerLot { product, lot: leaf.lot, expiry, packs, units: packs.saturating_mul(size.into()) });
    }
    for objection in objections(node, journal.index, member, (number::SHIP, Some(buyer)), lots)? {
        let reason = OverrideRequest::reason_for(objection.contract).ok_or_else(|| objection.error.clone())?;
        record_objection(journal.tx, node, member, &objection.error, Some(reason))?;
    }
    Ok(())
}

fn commit(
    node: &Node,
    origin: Booking<'_>,
    (request, is_return): (&StockSaleRequest, bool),
    book: impl FnOnce(&mut JournalWriter<'_>, &Sale, &[BookedLine], EntryDetails) -> Result<(), Problem>,
) -> Booked {
    if request.lines.iter().any(|it| it.hold.is_some()) {
        return Err(invalid::parameter("hold"));
    }
    if !is_return && request.lines.iter().any(|it| it.loose_units > Some(0)) {
        return Err(invalid::parameter("loose_units"));
    }
    let lines = requests::resolve(node, origin, request.location.as_deref(), &request.lines)?;
    requests::require_countersigner(node, origin, &lines)?;
    let sale = Sale::find(node, origin.member, &request.order)?;
    let details = EntryDetails {
        reason: text("reason", request.reason.as_deref())?,
        supplier: Some(sale.label()?),
        order: Some(sale.reference(is_return).text()),
        ..EntryDetails::default()
    };
    let entries = writer::commit(node, origin, EntryKind::SupplierReturn, |journal| {
        sale.note_refusals(journal.tx, || book(journal, &sale, &lines, details))
    })?;
    node.local_changes().note(origin.member, LocalChange::Orders);
    Ok(entries)
}
