//! The stock book of a member: where each pack with a serial is, and how much of any stock moved on each day.
//!
//! The book is a projection of the log and of the journal of stock without serials. A member's book is built when it is
//! first needed.

mod replay;
mod rows;

use self::replay::{JournalReplay, LogReplay};
use super::holds::HoldNotes;
use crate::domain::stock::inventory::types::balance::StockFlows;
use medproof_basics::{
    db::{IndexEntries, Prefix, Table},
    error::Result,
    struct_codec,
};
use medproof_core::identity::{Day, Lot, MemberId, PackId, ProductCode, Serial};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::page::Page,
    projection::{Cursor, Projected, Projection, refresh_if_used},
};
pub(crate) use rows::{BookedPack, Flow, Location, StockKey};

/// A member's stock book and the packs on hold, at one view of the ledger.
pub(crate) struct StockBook {
    rows: Projected,
    member: MemberId,
}

impl StockBook {
    /// Brings the book of `member` up to date.
    pub(crate) fn open(node: &Node, member: MemberId) -> Result<Self> {
        Self::open_with(node, member, &[])
    }

    /// Like [`Self::open`], and also brings `others` up to date.
    pub(super) fn open_with(node: &Node, member: MemberId, others: &[&dyn Projection]) -> Result<Self> {
        let journal = JournalReplay { member, store: node.config().member.site };
        let log = LogReplay(member);
        let own: [&dyn Projection; 3] = [&journal, &log, &HoldNotes];
        Ok(Self { rows: Projected::read(node, &[&own, others].concat())?, member })
    }

    /// Returns the rows and the ledger at the book's moment.
    pub(crate) const fn rows(&self) -> &Projected {
        &self.rows
    }

    /// Returns the ledger's index.
    pub(crate) fn index(&self) -> LedgerIndex<'_> {
        self.rows.index()
    }

    /// Returns the log index that the next event will get.
    pub(crate) fn position(&self) -> u64 {
        self.rows.position()
    }

    /// Returns the entry of a pack that the member has or had.
    pub(crate) fn pack(&self, pack: &PackId) -> Result<Option<BookedPack>> {
        PACKS.get(&self.rows, &(self.member, pack.clone()))
    }

    /// Returns the quantity on hand of one batch at one location.
    pub(crate) fn total(&self, key: &StockKey) -> Result<u64> {
        Ok(TOTALS.get(&self.rows, &(self.member, key.clone()))?.unwrap_or(0))
    }

    /// Returns the number of the last journal entry that the book includes.
    pub(crate) fn journal_position(&self) -> Result<u64> {
        Ok(JOURNAL_CURSOR.of_member(self.member).get(&self.rows)?.unwrap_or(0))
    }

    /// Lists the packs on hand at `location`.
    pub(crate) fn packs_at(&self, location: Location) -> Result<Vec<PackId>> {
        BY_LOCATION.under(&self.rows, &(self.member, location)).keys().map(|key| Ok(key?.2)).collect()
    }

    /// Returns the number of packs on hand for each batch and location that has any.
    pub(crate) fn totals(&self) -> Result<Vec<(StockKey, u64)>> {
        TOTALS.under(&self.rows, &self.member).map(|row| row.map(|((_, key), packs)| (key, packs))).collect()
    }

    /// Like [`Self::totals`], for one product or one of its batches.
    pub(crate) fn totals_of(&self, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<(StockKey, u64)>> {
        let rows = match lot {
            Some(lot) => TOTALS.under(&self.rows, &BatchPrefix(self.member, product.clone(), lot.clone())),
            None => TOTALS.under(&self.rows, &ProductPrefix(self.member, product.clone())),
        };
        rows.map(|row| row.map(|((_, key), packs)| (key, packs))).collect()
    }

    /// Returns a page of a batch's packs on hand, sorted by location and serial.
    pub(crate) fn packs_of(&self, product: &ProductCode, lot: &Lot, page: Page) -> Result<Vec<(Location, PackId)>> {
        let keys = BY_BATCH.under(&self.rows, &(self.member, product.clone(), lot.clone())).limit(page.end()).keys();
        let read = |(_, product, _, location, serial): BatchKey| {
            let serial = Serial::new(&serial).map_err(|cause| BY_BATCH.damaged().with_source(cause))?;
            Ok((location, PackId { product, serial }))
        };
        page.of(keys).map(|key| read(key?)).collect()
    }

    /// Returns the movements of each day, batch and location from `first` on.
    pub(crate) fn days_since(&self, first: Day) -> Result<Vec<(Day, StockKey, StockFlows)>> {
        let rows = DAYS.under(&self.rows, &self.member).from(&(self.member, first));
        rows.map(|row| row.map(|((_, day, key), flows)| (day, key, flows))).collect()
    }

    /// Returns the movements of each month (`YYYY-MM`), oldest first.
    pub(crate) fn months(&self) -> Result<Vec<(String, StockFlows)>> {
        MONTHS.under(&self.rows, &self.member).map(|row| row.map(|((_, month), flows)| (month, flows))).collect()
    }
}

/// Reads new events into the books that are in use, so that the next query has little to catch up on.
pub fn refresh(node: &Node) -> Result {
    for member in node.author().members() {
        refresh_if_used(node, &JournalReplay { member, store: node.config().member.site })?;
        refresh_if_used(node, &LogReplay(member))?;
    }
    Ok(())
}

/// The start of the keys of one product in [`TOTALS`].
struct ProductPrefix(MemberId, ProductCode);

/// The start of the keys of one batch in [`TOTALS`].
struct BatchPrefix(MemberId, ProductCode, Lot);

struct_codec!(ProductPrefix { 0, 1 });
struct_codec!(BatchPrefix { 0, 1, 2 });

impl Prefix<(MemberId, StockKey)> for BatchPrefix {}

impl Prefix<(MemberId, StockKey)> for ProductPrefix {}

/// A member, a batch, a location and a serial as text.
type BatchKey = (MemberId, ProductCode, Lot, Location, String);

fn index_pack((member, pack): &(MemberId, PackId), booked: &BookedPack, entries: &mut IndexEntries) {
    if booked.is_on_hand() {
        entries.add(BY_LOCATION, &(*member, booked.location, pack.clone()), &());
        let serial = pack.serial.as_str().to_owned();
        entries.add(BY_BATCH, &(*member, pack.product.clone(), booked.lot.clone(), booked.location, serial), &());
    }
}

const LOG_CURSOR: Cursor = Cursor::new("book-cursor", "stock-book");
const JOURNAL_CURSOR: Cursor = Cursor::new("book-journal", "stock-book");

/// The packs that each member has or had.
const PACKS: Table<(MemberId, PackId), BookedPack> = Table::new("book-pack").with_indexes(index_pack);
const BY_LOCATION: Table<(MemberId, Location, PackId), ()> = Table::new("book-location");
const BY_BATCH: Table<BatchKey, ()> = Table::new("book-batch");

/// The number of packs on hand, if there are any.
const TOTALS: Table<(MemberId, StockKey), u64> = Table::new("book-total");
const DAYS: Table<(MemberId, Day, StockKey), StockFlows> = Table::new("book-day");
const MONTHS: Table<(MemberId, String), StockFlows> = Table::new("book-month");
