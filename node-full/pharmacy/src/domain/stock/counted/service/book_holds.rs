//! Places, lists and releases the holds in a member's own books.

use super::{
    Booking,
    batch::{Amount, Batch},
    box_lines, checked_text, location, scan, suspect_boxes,
    writer::{self, JournalWriter},
};
use crate::domain::{
    REPEAT_WINDOW_MS,
    medicines::service::{corrections::canonical, own},
    restrictions::{
        boxes,
        stock_holds::{self, StoredHold},
        types::HoldReason,
    },
    stock::{
        counted::types::{BatchName, EntryKind},
        inventory::types::quarantine::{HoldLine, StockHold},
    },
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::Table,
    error,
    identifiers::product_text,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    audit::{
        service::details::note_change,
        summary::{ChangeSummary, ChangedMedicine},
    },
};
use medproof_rules::body::SiteId;
use std::collections::HashSet;

/// Puts all of `lines` on hold, or none. A repeated request places nothing. Each line comes with its index in the request.
///
/// Returns true if a hold equals one of a few minutes ago.
pub(crate) fn place(
    node: &Node,
    booking: Booking<'_>,
    lines: &[(usize, &HoldLine)],
    reason: HoldReason,
    note: Option<&str>,
) -> Result<bool, Problem> {
    let note = checked_text("note", note)?;
    let mut is_repeat = false;
    let request = (booking.member, booking.request);
    let placed = writer::commit(node, Booking { request: Digest::ZERO, ..booking }, EntryKind::Adjustment, |journal| {
        if PLACED.contains(journal.tx, &request)? {
            return Ok(());
        }
        let recent = |rows| -> error::Result<Vec<_>> {
            let mut holds = stock_holds::all(rows, booking.member)?;
            holds.retain(|(_, it)| it.reason == reason && it.time_ms + REPEAT_WINDOW_MS >= journal.now.0);
            Ok(holds)
        };
        let earlier = recent(journal.tx)?;
        for (item, line) in lines {
            let new_hold = || Ok(StoredHold { note: note.clone(), ..journal.new_hold(reason)? });
            place_line(node, journal, (line, reason), new_hold).map_err(|problem| problem.extra("item", *item))?;
        }
        is_repeat = has_repeat(&earlier, &recent(journal.tx)?);
        Ok(PLACED.set(journal.tx, &request, (booking.request != Digest::ZERO).then_some(&()))?)
    });
    placed.map(|_| is_repeat)
}

/// Returns true if `all` has more holds than `earlier` on something that was held already.
fn has_repeat(earlier: &[(ProductCode, StoredHold)], all: &[(ProductCode, StoredHold)]) -> bool {
    let subject =
        |(product, hold): &(ProductCode, StoredHold)| (product.clone(), hold.lot.clone(), hold.part, hold.held_box());
    let (ids, subjects): (HashSet<_>, HashSet<_>) = earlier.iter().map(|it| (&it.1.id, subject(it))).unzip();
    all.iter().any(|it| !ids.contains(&it.1.id) && subjects.contains(&subject(it)))
}

/// Puts everything of a batch that is at `sites` on hold, in addition to any holds that it has. It stays on its shelves.
pub(crate) fn hold_on_hand(
    journal: &JournalWriter<'_>,
    batch: &Batch,
    sites: &[SiteId],
    new_hold: impl Fn() -> Result<StoredHold, Problem>,
) -> Result<(), Problem> {
    for site in sites {
        let units = journal.stock(batch, *site)?.units;
        if units > 0 {
            journal.hold(batch, *site, units, new_hold()?.unconfirmed())?;
        }
    }
    note("stock-hold", &batch.product, Some(batch.lot.as_str()));
    Ok(())
}

/// Ends the holds that `is_named` selects, and returns their number. A pharmacist decides on patients' returns, and quality
/// assurance on all holds.
pub(crate) fn release_where(
    node: &Node,
    caller: &Caller,
    reason: Option<&str>,
    is_named: impl Fn(&ProductCode, &StoredHold) -> bool,
) -> Result<usize, Problem> {
    let (member, reason) = (caller.member, checked_text("reason", reason)?);
    let count = node.db().write(member, |tx| {
        let mut holds = stock_holds::all(tx, member)?;
        holds.retain(|(product, hold)| is_named(product, hold));
        for (product, hold) in &holds {
            if hold.reason != HoldReason::PatientReturn && !caller.staff.contains(&StaffRole::Qa) {
                return Err(Problem::new(Code::AccessStaffRole));
            }
            // Only the release of a hold that was placed for the suspicion is a decision about it.
            if hold.reason != HoldReason::SuspectedFalsification
                && suspect_boxes::is_in(&LedgerIndex::new(&node.view()), member, hold)?
            {
                return Err(Problem::new(Code::NodeStockSuspect));
            }
            super::returned_boxes::release(tx, &LedgerIndex::new(&node.view()), (member, product), hold)?;
            note("stock-release", product, hold.lot.as_deref());
            hold.clone().release(tx, (member, product), (&caller.subject, reason.as_deref()), node.clock().now())?;
            stock_holds::doubt_after_release(tx, (member, product), hold)?;
        }
        Ok(holds.len())
    })?;
    node.local_changes().note(member, LocalChange::Stock);
    Ok(count)
}

/// Lists the member's holds, oldest first.
pub(crate) fn list(index: &LedgerIndex<'_>, member: MemberId) -> error::Result<Vec<StockHold>> {
    let mut holds = Vec::new();
    for (product, hold) in stock_holds::all(index.view(), member)? {
        let lot = hold.lot.as_deref().and_then(|lot| Lot::new(lot).ok());
        let contents =
            lot.map(|lot| own::batch_contents(index.view(), index, &(member, product.clone(), lot))).transpose()?;
        let info = own::info(index, member, &product)?;
        let (name_zh, name_en) = info.map(|info| (info.name_zh, info.name_en)).unwrap_or_default();
        let reason =
            if suspect_boxes::is_in(index, member, &hold)? { HoldReason::SuspectedFalsification } else { hold.reason };
        holds.push(StockHold {
            id: hold.id,
            product: product_text(&product),
            name_zh,
            name_en,
            lot: hold.lot,
            serial: hold.pack.or(hold.returned_box).map(|(_, serial)| serial),
            site: hold.part.map(|part| part.site),
            quantity: hold.part.zip(contents).map(|(part, contents)| contents.quantity(part.units(contents.size()))),
            reason,
            note: hold.note,
            staff: hold.staff,
            time_ms: hold.time_ms,
        });
    }
    holds.sort_by(|one, other| one.id.cmp(&other.id));
    Ok(holds)
}

fn place_line(
    node: &Node,
    journal: &JournalWriter<'_>,
    (line, reason): (&HoldLine, HoldReason),
    new_hold: impl Fn() -> Result<StoredHold, Problem>,
) -> Result<(), Problem> {
    let member = journal.booking.member;
    // The code of one box means that box.
    let scanned = line.code.as_deref().map(|code| scan::unrecorded_pack(&journal.index, code)).transpose()?.flatten();
    let pack = scanned.as_ref().map(|(pack, _)| stock_holds::box_name(pack));
    let packs = line.quantity.or_else(|| (pack.is_some() && line.loose_units.is_none()).then_some(1));
    let amount = Amount { packs: packs.unwrap_or(0), loose: line.loose_units.unwrap_or(0).into() };
    let is_whole = line.location.is_none() && packs.is_none() && line.loose_units.is_none();
    if let (true, None, None, Some(product)) = (is_whole, &line.code, &line.lot, &line.product) {
        let product = canonical(&journal.index, product)?;
        note("stock-hold", &product, None);
        return Ok(new_hold()?.save(journal.tx, member, &product)?);
    }
    let name = BatchName { code: line.code.as_deref(), product: line.product.as_deref(), lot: line.lot.as_deref() };
    let site = location(node, member, line.location.as_deref())?;
    let batch = name.find_counted(&journal.index, member, site)?.batch;
    scanned.iter().try_for_each(|(pack, _)| boxes::remember(journal.tx, member, pack, &batch.lot))?;
    let rest =
        |(pack, _): &(PackId, _)| box_lines::rest_of_box(&journal.index, &(member, pack.clone()), &batch, amount);
    let (amount, found) = scanned.as_ref().map_or(Ok((amount, None)), rest)?;
    let site = found.filter(|_| line.location.is_none()).unwrap_or(site);
    let stock = journal.stock(&batch, site)?;
    if is_whole {
        StoredHold { lot: Some(batch.lot.as_str().to_owned()), ..new_hold()? }.save(
            journal.tx,
            member,
            &batch.product,
        )?;
    } else if packs.is_some() || line.loose_units.is_some() {
        let units = stock.taken(amount)?.unsigned_abs();
        let hold = journal.doubt_overlap((&batch, site), units, StoredHold { pack, ..new_hold()? })?;
        journal.hold(&batch, site, units, hold)?;
    } else if stock.units > 0 {
        // Without a quantity, staff block a location. They have neither counted nor moved what is there.
        let hold = new_hold()?;
        journal.hold(
            &batch,
            site,
            stock.units,
            if hold.reason == HoldReason::Recall { hold } else { hold.unconfirmed() },
        )?;
    } else {
        return Err(invalid::parameter("location").because("invalid.nothing-here"));
    }
    if reason == HoldReason::Temperature && !is_whole {
        journal.spread_temperature_hold(&batch, site)?;
    }
    note("stock-hold", &batch.product, Some(batch.lot.as_str()));
    Ok(())
}

/// Adds a hold or a release to the request's audit entry.
fn note(kind: &str, product: &ProductCode, lot: Option<&str>) {
    let medicine =
        ChangedMedicine { product: product_text(product), lot: lot.map(str::to_owned), ..ChangedMedicine::default() };
    note_change(ChangeSummary { kind: kind.to_owned(), medicines: vec![medicine], ..ChangeSummary::default() });
}

/// The IDs of the requests that have placed holds.
const PLACED: Table<(MemberId, Digest), ()> = Table::new("stock-hold-request");
