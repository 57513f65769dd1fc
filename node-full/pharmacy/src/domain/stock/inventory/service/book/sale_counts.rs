//! The number of lines that each day adds to the list of dispensings. With them, a page of that list and its total need
//! only the stock cards' rows on that page.

use super::{CARD, CardRow, JOURNAL_CURSOR, LOG_CURSOR, SCOPE, StockBook};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::history::{self, lot_at, packs_of};

/// One product's dispensings and reversals on one day.
pub(crate) struct DaySales {
    pub(crate) product: ProductCode,
    pub(crate) lines: u64,
    pub(crate) newest: UnixMillis,
}

/// A sequence from which the book is derived.
#[derive(Clone, Copy)]
pub(super) enum Source {
    Journal,
    Log,
}

impl Source {
    const ALL: [Self; 2] = [Self::Journal, Self::Log];

    /// Notes that the book is about to apply an entry.
    pub(super) fn advance(self, tx: &Transaction<'_>, member: MemberId, position: u64) -> Result {
        if self.is_counted(tx, member)? { CURSORS.insert(tx, &(member, self as u8), &(position + 1)) } else { Ok(()) }
    }

    fn is_counted(self, rows: &impl Readable, member: MemberId) -> Result<bool> {
        Ok(CURSORS.get(rows, &(member, self as u8))?.unwrap_or(0) == self.book_cursor(rows, member)?)
    }

    fn book_cursor(self, rows: &impl Readable, member: MemberId) -> Result<u64> {
        let cursor = if matches!(self, Self::Log) { LOG_CURSOR } else { JOURNAL_CURSOR };
        Ok(cursor.of_member(member).get(rows)?.unwrap_or(0))
    }
}

impl StockBook {
    /// Lists the days from `from` to `to` that have lines, with their number, newest first.
    pub(crate) fn sale_days(&self, from: Day, to: Day) -> Result<Vec<(Day, u64)>> {
        let days = DAY_LINES.under(&self.rows, &self.member).from(&(self.member, from));
        days.before(&(self.member, Day(to.0 + 1))).descending().map(|row| row.map(|((_, day), it)| (day, it))).collect()
    }

    /// Lists the products that have lines on a day, of all or of `only` some.
    pub(crate) fn sales_on(&self, day: Day, only: Option<&[ProductCode]>) -> Result<Vec<DaySales>> {
        let convert = |((_, _, product), (lines, newest))| DaySales { product, lines, newest };
        match only {
            None => PRODUCT_LINES.under(&self.rows, &(self.member, day)).map(|row| row.map(convert)).collect(),
            Some(codes) => codes
                .iter()
                .flat_map(|code| PRODUCT_LINES.under(&self.rows, &(self.member, day, code.clone())))
                .map(|row| row.map(convert))
                .collect(),
        }
    }

    /// Counts a row's lines: one for each pack with a serial, and one for counted stock. If an event has rows for a batch
    /// at several locations, only their sum is meaningful.
    pub(crate) fn sale_lines(&self, row: &CardRow) -> Result<u64> {
        lines(&self.rows, &self.index(), self.member, row)
    }
}

/// Counts again if an earlier release has added rows to the cards. Call this before opening a book to read the counts.
pub(crate) fn backfill(node: &Node, member: MemberId) -> Result {
    let view = node.view();
    for source in Source::ALL {
        if !source.is_counted(&view, member)? {
            return node.db().write(SCOPE, |tx| recount(tx, node, member));
        }
    }
    Ok(())
}

/// Counts all rows of a member's cards again.
pub(super) fn recount(tx: &Transaction<'_>, node: &Node, member: MemberId) -> Result {
    DAY_LINES.under(tx, &member).keys().try_for_each(|key| DAY_LINES.remove(tx, &key?))?;
    PRODUCT_LINES.under(tx, &member).keys().try_for_each(|key| PRODUCT_LINES.remove(tx, &key?))?;
    for source in Source::ALL {
        CURSORS.insert(tx, &(member, source as u8), &source.book_cursor(tx, member)?)?;
    }
    let view = node.view();
    CARD.under(tx, &member).try_for_each(|row| {
        let ((_, _, time, position, key), movements) = row?;
        add(tx, &LedgerIndex::new(&view), (member, node.local_day(time)), &CardRow { time, position, key, movements })
    })
}

/// Counts a row that is on its card.
pub(super) fn add(tx: &Transaction<'_>, index: &LedgerIndex<'_>, of_day: (MemberId, Day), row: &CardRow) -> Result {
    let added = lines(tx, index, of_day.0, row)?;
    if added == 0 {
        return Ok(());
    }
    DAY_LINES.insert(tx, &of_day, &(DAY_LINES.get(tx, &of_day)?.unwrap_or(0) + added))?;
    let key = (of_day.0, of_day.1, row.key.product.clone());
    let (lines, newest) = PRODUCT_LINES.get(tx, &key)?.unwrap_or((0, row.time));
    PRODUCT_LINES.insert(tx, &key, &(lines + added, newest.max(row.time)))
}

fn lines(rows: &impl Readable, index: &LedgerIndex<'_>, member: MemberId, row: &CardRow) -> Result<u64> {
    let CardRow { time, position, key, movements } = row;
    let (packs, units) = (movements.packs, movements.stored_units);
    if !key.is_serialised {
        return Ok((packs.dispensed != 0 || units.dispensed != 0).into());
    }
    // Correcting a pack's batch moves its receipt and its dispensings, which were counted under the wrong batch.
    if units.dispensed == 0 || packs.received != 0 {
        return Ok(0);
    }
    if packs.dispensed != 0 {
        return Ok(packs.dispensed.unsigned_abs());
    }
    // A row does not say from how many packs its units are.
    let named = packs_of(&history::act_at(index, LeafIndex(*position))?);
    if named.len() == 1 {
        return Ok(1);
    }
    for other in CARD.under(rows, &(member, key.product.clone(), *time, *position)).keys() {
        let (.., other) = other?;
        if other.is_serialised && other.lot == key.lot && other.location < key.location {
            return Ok(0);
        }
    }
    named.iter().filter(|pack| pack.product == key.product).try_fold(0, |count, pack| {
        Ok(count + u64::from(lot_at(index, pack, *position)?.is_none_or(|lot| lot == key.lot)))
    })
}

/// The book's cursor in each [`Source`], as long as every row is counted. An earlier release moves only the book's.
const CURSORS: Table<(MemberId, u8), u64> = Table::new("book2-sale-cursor");

const DAY_LINES: Table<(MemberId, Day), u64> = Table::new("book2-sale-day");

/// The lines, and the time of the newest.
const PRODUCT_LINES: Table<(MemberId, Day, ProductCode), (u64, UnixMillis)> = Table::new("book2-sale-product");
