//! Units that a stocktake finds in a pack with a serial, beyond those on the ledger. They become counted stock.

use super::{
    batch::{Batch, signed},
    corrections::{CORRECTIONS, COUNT_EXPLAINED, Correction, Moment},
    pack_counts::{self, CountMark, PACK_COUNTS},
    returned_boxes, scan,
    scanned_boxes::BOX_ENTRIES,
    surplus_boxes, totals,
    writer::{self, Booking, JournalWriter},
};
use crate::domain::{
    medicines::service::own::{self, BatchKey},
    pack_history::{HistoryReader, is_in_units},
    stock::counted::types::{EntryDetails, EntryKind},
    stock::late::LateEntry,
};
use medproof_basics::{
    db::{Readable, Table},
    error, struct_codec,
};
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{names, problem::Problem};
use medproof_rules::{Rule, body::SiteId};
use std::num::NonZeroU16;

impl JournalWriter<'_> {
    /// Returns the counted batch for units from a pack that had `full` of them, and fixes its pack size.
    pub(crate) fn batch_of_pack(&self, pack: &PackId, full: u16, site: SiteId) -> Result<Batch, Problem> {
        let member = self.booking.member;
        let lot = self.index.lot_of(pack)?.ok_or_else(|| Problem::new(Rule::LotAbsent))?.lot;
        let mut batch = Batch::find(&self.index, &pack.product, &lot)?;
        // Join the boxes that are counted under a linked code. A second line would hide them from scans of this code.
        for counted in scan::in_stock(&self.index, member, &pack.product, Some(&lot))? {
            if self.stock(&counted, site)?.contents.size() == u64::from(full) {
                batch = counted;
                break;
            }
        }
        // Another size would change the boxes that are counted already.
        let is_counted = totals::of_batch(self.tx, batch.key(member)).next().is_some();
        let counted = self.stock(&batch, site)?.contents.per_pack.filter(|size| is_counted && size.get() > 1);
        if let Some(full) = NonZeroU16::new(full).filter(|full| full.get() > 1) {
            own::fix_pack_size(self.tx, &batch.key(member), counted.unwrap_or(full))?;
        }
        Ok(batch)
    }

    /// Books the surplus. The pack's code dispenses it once the pack is empty on the ledger.
    pub(crate) fn add_surplus(
        &mut self,
        pack: &PackId,
        site: SiteId,
        units: u64,
        reason: String,
    ) -> Result<(), Problem> {
        let history = HistoryReader::new(&self.index).read(pack)?;
        let batch = self.batch_of_pack(pack, history.full, site)?;
        self.append(EntryKind::Adjustment, &batch, site, signed(units), details(pack, reason))?;
        let key = (self.booking.member, pack.clone());
        let mark = CountMark::new(&self.index, &key, self.now.0)?;
        let line = (batch.key(key.0), site);
        SURPLUSES.insert(
            self.tx,
            &key,
            &Surplus { line, units: signed(units), explained: 0, mark, size: history.full },
        )?;
        self.note_surplus(&key, site, units)?;
        returned_boxes::add(self.tx, &key, (&batch.product, batch.lot.clone()), signed(units))?;
        self.hold_found(&batch.product)
    }
}

/// Returns the surplus that the newest count has found in a pack, and that nothing has explained.
pub(crate) fn of_pack(rows: &impl Readable, key: &(MemberId, PackId)) -> error::Result<u64> {
    Ok(SURPLUSES.get(rows, key)?.map_or(0, |it| (it.units - it.explained).max(0).unsigned_abs()))
}

/// Returns the units that may remain in a pack which the ledger has as emptied in parts, because its size was too small.
pub(crate) fn possible_rest(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<u16, Problem> {
    let history = HistoryReader::new(index).read(pack)?;
    let Some(last) = history.dispensings.last().filter(|it| it.head.member == member) else { return Ok(0) };
    let is_opened = last.amount < last.full || is_in_units(index.view(), member, &last.id)?;
    let is_counted = SURPLUSES.contains(index.view(), &(member, pack.clone()))?;
    let size = own::converted_size(index, member, pack)?.filter(|_| is_opened && !is_counted);
    Ok(size.map_or(0, |size| size.saturating_sub(history.full)))
}

/// Takes a pack's surplus back, as far as an undo or a corrected size has put those units into the pack. Restores it
/// if a late entry takes them out again.
pub(crate) fn explain(node: &Node, booking: Booking<'_>, pack: &PackId) -> Result<(), Problem> {
    let key = (booking.member, pack.clone());
    let view = node.view();
    let box_entry = BOX_ENTRIES.get(&view, &key)?;
    if box_entry.is_none() && !PACK_COUNTS.contains(&view, &key)? {
        return Ok(());
    }
    let booked = writer::commit(node, booking, EntryKind::Adjustment, |journal| {
        if let Some(number) = box_entry {
            explain_box(journal, &key, number)?;
        }
        let change = SURPLUSES.get(journal.tx, &key)?.map_or(Ok(0), |it| explain_contents(journal, &key, it))?;
        Ok(pack_counts::settle(journal.tx, &journal.index, &key, change)?)
    });
    booked.map(drop)
}

/// Returns the units of the surplus that it has taken back.
fn explain_contents(
    journal: &mut JournalWriter<'_>,
    key @ (member, pack): &(MemberId, PackId),
    surplus: Surplus,
) -> Result<i64, Problem> {
    let ((_, product, lot), counted_at) = surplus.line.clone();
    let site = surplus_boxes::site_of(journal.tx, key)?.unwrap_or(counted_at);
    let batch = Batch::find(&journal.index, &product, &lot)?;
    let growth = i64::from(HistoryReader::new(&journal.index).read(pack)?.full) - i64::from(surplus.size);
    let explained = (surplus.mark.refill(&journal.index, key)? + growth).clamp(0, surplus.units);
    let change = (explained - surplus.explained).min(signed(journal.stock(&batch, site)?.units));
    if change != 0 {
        let details = details(pack, COUNT_EXPLAINED.into());
        let original = journal.append(EntryKind::Adjustment, &batch, site, -change, details)?;
        // As a correction, it has the cost of the surplus.
        CORRECTIONS.insert(
            journal.tx,
            &(*member, original),
            &Correction { original, change: 0, is_amendment: true },
        )?;
        returned_boxes::add(journal.tx, key, (&product, lot), -change)?;
        SURPLUSES.insert(journal.tx, key, &Surplus { explained: surplus.explained + change, ..surplus })?;
    }
    Ok(change)
}

/// Like [`explain`], for a box that left the counted stock by the entry `number`, and was then counted with its batch.
fn explain_box(journal: &mut JournalWriter<'_>, pack: &(MemberId, PackId), number: u64) -> Result<(), Problem> {
    let member = journal.booking.member;
    let entry = super::journal::entry(journal.tx, member, number)?;
    let batch = Batch::find(&journal.index, &names::product(&entry.product)?, &names::lot(&entry.lot)?)?;
    let site = SiteId(entry.site);
    let original = Correction::root(journal.tx, member, number)?;
    let key = (batch.key(member), site, original);
    let earlier = EXPLAINED_BOXES.get(journal.tx, pack)?.filter(|(_, lot, _)| lot.is_same(&batch.lot));
    let batch = match &earlier {
        Some((product, lot, _)) => Batch::find(&journal.index, product, lot)?,
        None => journal.counted_under((&batch, site), original, 1)?,
    };
    let Some(count) = journal.count_after(&batch, site, original)? else {
        let units = CountMark { dispensings: 1, time_ms: journal.now.0, baseline: 0 }.refill(&journal.index, pack)?;
        let undone_ms = RESTORED_BOXES.get(journal.tx, &key)?.map_or(journal.now.0, |it| it.0);
        return Ok(RESTORED_BOXES.set(journal.tx, &key, (units > 0).then_some(&(undone_ms, units.unsigned_abs())))?);
    };
    // The count has seen the undo, or has counted the box by itself.
    if earlier.is_none() && (RESTORED_BOXES.contains(journal.tx, &key)? || PACK_COUNTS.contains(journal.tx, pack)?) {
        return Ok(());
    }
    let earlier = earlier.map_or(0, |(.., units)| units);
    let mark = CountMark { dispensings: 1, time_ms: journal.time_of_count(&count)?, baseline: 0 };
    let units = mark.refill(&journal.index, pack)?;
    let surplus = (journal.difference_of((&batch, site), &count)? + earlier).max(0);
    let change = (units.clamp(0, surplus) - earlier).min(signed(journal.stock(&batch, site)?.free()));
    let explained = earlier + change;
    if units > 0 && surplus > 0 && (explained != surplus || explained != units) {
        journal.request_recount(&batch, site)?;
    }
    if change == 0 {
        return Ok(());
    }
    EXPLAINED_BOXES.insert(journal.tx, pack, &(batch.product.clone(), batch.lot.clone(), explained))?;
    journal.correct((&batch, site), Correction { original, change, is_amendment: true }, |_| Ok(())).map(drop)
}

/// Takes a count's loss back, if it was the `units` of a late entry from a box that has since left its line as a full one.
pub(crate) fn explain_loss(
    node: &Node,
    booking: Booking<'_>,
    pack: &PackId,
    (late, units): (&LateEntry, i64),
) -> Result<(), Problem> {
    let Some(number) = BOX_ENTRIES.get(&node.view(), &(booking.member, pack.clone()))? else { return Ok(()) };
    let booked = writer::commit(node, booking, EntryKind::Adjustment, |journal| {
        let entry = super::journal::entry(journal.tx, booking.member, number)?;
        let batch = Batch::find(&journal.index, &names::product(&entry.product)?, &names::lot(&entry.lot)?)?;
        let line @ (_, site) = (&batch, SiteId(entry.site));
        let left_at = Correction::root(journal.tx, booking.member, number)?;
        let count = Moment::late(late).next_count(journal.tx, &(batch.key(booking.member), site))?;
        let Some(count) = count.filter(|it| it.2 < left_at) else { return Ok(()) };
        journal.request_recount(&batch, site)?;
        let change = journal.difference_of(line, &count)?.clamp(-units, 0);
        if change == 0 {
            return Ok(());
        }
        journal.book_late(late, |journal, original| {
            journal.correct(line, Correction { original, change, is_amendment: true }, |_| Ok(()))?;
            journal.restore_holds(&batch, site, change.unsigned_abs(), late.time_ms)
        })
    });
    booked.map(drop)
}

/// Sums the units in boxes that had left a line at an open count, and whose dispensing has been undone since.
pub(crate) fn restored_units(
    rows: &impl Readable,
    line: &(BatchKey, SiteId),
    (position, time_ms): (u64, u64),
) -> Result<u64, Problem> {
    let mut sum = 0;
    for row in RESTORED_BOXES.under(rows, line) {
        let ((.., entry), (undone_ms, units)) = row?;
        sum += if entry <= position && undone_ms >= time_ms { units } else { 0 };
    }
    Ok(sum)
}

fn details(pack: &PackId, reason: String) -> EntryDetails {
    EntryDetails { reason: Some(reason), serial: Some(pack.serial.as_str().to_owned()), ..EntryDetails::default() }
}

/// The surplus of a pack's newest count.
struct Surplus {
    line: (BatchKey, SiteId),
    units: i64,
    /// The part of the units that has been taken back.
    explained: i64,
    mark: CountMark,
    /// The units in the full pack at the count.
    size: u16,
}

struct_codec!(Surplus { line, units, explained, mark, size });

const SURPLUSES: Table<(MemberId, PackId), Surplus> = Table::new("pack-count-surplus");
/// The part of a batch's surplus that each undone box has taken back.
const EXPLAINED_BOXES: Table<(MemberId, PackId), (ProductCode, Lot, i64)> = Table::new("stock-explained-box");
/// The time of the undo and the units that no count has explained, by the entry that took the box from its line.
const RESTORED_BOXES: Table<(BatchKey, SiteId, u64), (u64, u64)> = Table::new("stock-restored-box");
