//! The stock book of a member: where each pack with a serial is, and how much of any stock moved on each day.
//!
//! The book is a projection of the log and of the journal of stock without serials. A member's book is built when it is
//! first needed.

pub(crate) mod contents;
mod replay;
mod rows;
pub(crate) mod sale_counts;
mod stays;

use self::replay::{JournalReplay, LogReplay};
use super::held_packs::HoldNotes;
use crate::domain::{
    medicines::{service::own, types::quantity::PackContents},
    pack_history::ADJUSTMENTS,
    stock::{counted::service::batch::signed, inventory::types::balance::StockFlows},
};
use jiff::Timestamp;
use medproof_basics::{
    db::{IndexEntries, Prefix, Table},
    error::Result,
    struct_codec,
};
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial},
    state::Path,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::page::Page,
    projection::{Cursor, Projected, Projection, refresh_if_used},
};
pub(crate) use replay::KINDS as MOVEMENT_KINDS;
pub(crate) use rows::{BookedPack, Flow, Location, Movements, StockKey};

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
        adopt_time_zone(node, member)?;
        let (journal, log) = (JournalReplay(node, member), LogReplay(node, member));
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

    /// Lists the packs on hand at `location`.
    pub(crate) fn packs_at(&self, location: Location) -> Result<Vec<PackId>> {
        BY_LOCATION.under(&self.rows, &(self.member, location)).keys().map(|key| Ok(key?.2)).collect()
    }

    /// Returns the number of packs on hand for each batch and location that has any.
    pub(crate) fn totals(&self) -> Result<Vec<(StockKey, u64)>> {
        TOTALS.under(&self.rows, &self.member).map(|row| row.map(|((_, key), (packs, _))| (key, packs))).collect()
    }

    /// Like [`Self::totals`], with the packs and the base units, of all products or of one.
    pub(crate) fn amounts(&self, product: Option<&ProductCode>) -> Result<Vec<(StockKey, u64, u64)>> {
        let rows = match product {
            Some(product) => TOTALS.under(&self.rows, &ProductPrefix(self.member, product.clone())),
            None => TOTALS.under(&self.rows, &self.member),
        };
        let convert = |((_, key), (packs, stored)): ((MemberId, StockKey), (u64, i64))| {
            let units = key.units(self.contents(&key)?, signed(packs), stored).unsigned_abs();
            Ok((key, packs, units))
        };
        rows.map(|row| convert(row?)).collect()
    }

    /// Returns the base unit and the pack size of a batch.
    pub(crate) fn contents(&self, key: &StockKey) -> Result<PackContents> {
        let batch = (self.member, key.product.clone(), key.lot.clone());
        if !key.is_serialised {
            return own::batch_contents(&self.rows, &self.index(), &batch);
        }
        match FULL_PACKS.get(&self.rows, &batch)? {
            Some(full) => own::pack_contents_of(&self.index(), self.member, &key.product, full),
            None => own::contents(&self.index(), self.member, &key.product),
        }
    }

    /// Iterates over the movements of a product, newest first.
    pub(crate) fn card(&self, product: &ProductCode) -> impl Iterator<Item = Result<CardRow>> + use<'_> {
        self.card_before(product, UnixMillis(u64::MAX))
    }

    /// Like [`Self::card`], without the movements from `end` on.
    pub(crate) fn card_before(
        &self,
        product: &ProductCode,
        end: UnixMillis,
    ) -> impl Iterator<Item = Result<CardRow>> + use<'_> {
        let rows = CARD
            .under(&self.rows, &(self.member, product.clone()))
            .before(&(self.member, product.clone(), end))
            .descending();
        rows.map(|row| row.map(|((_, _, time, position, key), movements)| CardRow { time, position, key, movements }))
    }

    /// Reads a row again that [`Self::card`] has returned.
    pub(crate) fn card_row(&self, key: &StockKey, time: UnixMillis, position: u64) -> Result<CardRow> {
        let movements = CARD.require(&self.rows, &(self.member, key.product.clone(), time, position, key.clone()))?;
        Ok(CardRow { time, position, key: key.clone(), movements })
    }

    /// Like [`Self::totals`], for one product or one of its batches.
    pub(crate) fn totals_of(&self, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<(StockKey, u64)>> {
        let rows = match lot {
            Some(lot) => TOTALS.under(&self.rows, &BatchPrefix(self.member, product.clone(), lot.clone())),
            None => TOTALS.under(&self.rows, &ProductPrefix(self.member, product.clone())),
        };
        rows.map(|row| row.map(|((_, key), (packs, _))| (key, packs))).collect()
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
    pub(crate) fn days_since(&self, first: Day) -> Result<Vec<(Day, StockKey, Movements)>> {
        let rows = DAYS.under(&self.rows, &self.member).from(&(self.member, first));
        rows.map(|row| row.map(|((_, day, key), flows)| (day, key, flows))).collect()
    }

    /// Returns the movements of each month (`YYYY-MM`), oldest first.
    pub(crate) fn months(&self) -> Result<Vec<(String, StockFlows)>> {
        MONTHS.under(&self.rows, &self.member).map(|row| row.map(|((_, month), flows)| (month, flows))).collect()
    }
}

/// The movements that one event or journal entry made at one location.
pub(crate) struct CardRow {
    pub(crate) time: UnixMillis,
    /// The event's log index or, for counted stock, the entry's number.
    pub(crate) position: u64,
    pub(crate) key: StockKey,
    pub(crate) movements: Movements,
}

/// Marks a request as a stocktake's correction of an opened pack. Call this before sending it.
pub(crate) fn mark_as_adjustment(node: &Node, member: MemberId, request: Digest) -> Result {
    node.db().write(member, |tx| ADJUSTMENTS.insert(tx, &(member, request), &()))
}

/// Sums the days and months again if the node's time zone has changed since they were summed.
fn adopt_time_zone(node: &Node, member: MemberId) -> Result {
    let zone =
        format!("{:?}", node.time_zone().iana_name().ok_or_else(|| node.time_zone().to_offset(Timestamp::UNIX_EPOCH)));
    if TIME_ZONES.get(&node.view(), &member)?.as_ref() == Some(&zone) {
        return Ok(());
    }
    node.db().write(SCOPE, |tx| {
        DAYS.under(tx, &member).keys().try_for_each(|key| DAYS.remove(tx, &key?))?;
        MONTHS.under(tx, &member).keys().try_for_each(|key| MONTHS.remove(tx, &key?))?;
        for row in CARD.under(tx, &member) {
            let ((_, _, time, _, key), movements) = row?;
            replay::add_to_day(tx, member, node.local_day(time), key, movements)?;
        }
        sale_counts::recount(tx, node, member)?;
        TIME_ZONES.insert(tx, &member, &zone)
    })
}

/// Reads new events into the books that are in use, so that the next query has little to catch up on.
pub fn refresh(node: &Node) -> Result {
    for member in node.author().members() {
        refresh_if_used(node, &JournalReplay(node, member))?;
        refresh_if_used(node, &LogReplay(node, member))?;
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

const SCOPE: &str = "stock-book";
const LOG_CURSOR: Cursor = Cursor::new("book2-cursor", SCOPE);
const JOURNAL_CURSOR: Cursor = Cursor::new("book2-journal", SCOPE);

/// The packs that each member has or had.
const PACKS: Table<(MemberId, PackId), BookedPack> = Table::new("book2-pack").with_indexes(index_pack);
const BY_LOCATION: Table<(MemberId, Location, PackId), ()> = Table::new("book2-location");
const BY_BATCH: Table<BatchKey, ()> = Table::new("book2-batch");

/// The packs on hand, if there are any, and their units as [`Movements`] stores them.
const TOTALS: Table<(MemberId, StockKey), (u64, i64)> = Table::new("book2-total");
/// The stock cards. The position tells apart the movements of one moment.
const CARD: Table<(MemberId, ProductCode, UnixMillis, u64, StockKey), rows::SparseMovements> = Table::new("book2-card");
/// The base units in a full pack with a serial, by batch.
const FULL_PACKS: Table<(MemberId, ProductCode, Lot), u16> = Table::new("book2-full-pack");
/// The batches whose value in [`FULL_PACKS`] has changed.
const RESIZED: Table<(MemberId, ProductCode, Lot), ()> = Table::new("book2-resized");
/// The items that a return has put into the stock, by its log index. A needless receipt can hide that from their history.
pub(crate) const ARRIVED: Table<(MemberId, u64, Path), ()> = Table::new("book2-arrived");
/// The time zone of [`DAYS`] and [`MONTHS`].
const TIME_ZONES: Table<MemberId, String> = Table::new("book2-zone");
const DAYS: Table<(MemberId, Day, StockKey), Movements> = Table::new("book2-day");
const MONTHS: Table<(MemberId, String), StockFlows> = Table::new("book2-month");
