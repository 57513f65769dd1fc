//! The stock book of a member: where each pack with a serial is, and how much of any stock moved on each day.
//!
//! The book is a function of the log and of the journal of stock without serials. A member's book is built from the first event when it is first needed, and
//! continued from a cursor after that. Every key starts with the member's ID.
//!
//! | table | rest of the key | value |
//! |---|---|---|
//! | `book-cursor` | | log index of the first unread event |
//! | `book-journal` | | number of the last journal entry that was read |
//! | `book-pack` | pack | [`BookedPack`] |
//! | `book-location` | location ‖ pack | empty; only packs on hand |
//! | `book-batch` | product ‖ lot ‖ location ‖ serial as text | empty; only packs on hand |
//! | `book-total` | [`StockKey`] | packs on hand, if any |
//! | `book-day` | day u32 ‖ [`StockKey`] | [`StockFlows`] |
//! | `book-month` | `YYYY-MM` | [`StockFlows`] |

mod replay;
mod rows;

pub(crate) use rows::{BookedPack, Flow, Location, StockKey};

use super::{InventoryGuard, decode_u64, decoded, member_key, split_member_key};
use crate::{api::page::Page, inventory::types::balance::StockFlows};
use medproof_basics::{
    error::Result,
    rows::{KeyValuePair, RowStore},
};
use medproof_core::{
    encoding::{Reader, WireFormat},
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial},
};

/// A member's stock book, up to date with the view of the guard that it came from.
#[derive(Clone, Copy)]
pub(crate) struct StockBook<'a> {
    rows: &'a dyn RowStore,
    member: MemberId,
}

impl InventoryGuard<'_> {
    /// Brings the stock book of `member` up to date, and returns it.
    pub(crate) fn book(&self, member: MemberId) -> Result<StockBook<'_>> {
        replay::catch_up(self.services, self.index(), member)?;
        Ok(StockBook { rows: self.rows, member })
    }

    pub(super) fn members_with_book(&self) -> Result<Vec<MemberId>> {
        let cursors = self.rows.from(CURSOR, &[], usize::MAX)?;
        cursors.iter().map(|(key, _)| Ok(split_member_key(key)?.0)).collect()
    }
}

impl StockBook<'_> {
    /// Returns the entry of a pack that the member has or had.
    pub(crate) fn pack(&self, pack: &PackId) -> Result<Option<BookedPack>> {
        let row = self.rows.get(PACKS, &member_key(self.member, &pack.to_wire()))?;
        row.map(|row| decoded(BookedPack::from_wire(&row))).transpose()
    }

    /// Returns the quantity on hand of one batch at one location.
    pub(crate) fn total(&self, key: &StockKey) -> Result<u64> {
        self.number(TOTALS, &key.to_wire())
    }

    /// Returns the number of the last journal entry that the book includes.
    pub(crate) fn journal_position(&self) -> Result<u64> {
        self.number(JOURNAL_CURSOR, &[])
    }

    /// Lists the packs on hand at `location`.
    pub(crate) fn packs_at(&self, location: Location) -> Result<Vec<PackId>> {
        let rows = self.scan(LOCATIONS, &location.to_wire(), &[])?;
        rows.iter().map(|(key, _)| decoded(PackId::from_wire(key))).collect()
    }

    /// Returns the number of packs on hand for each batch and location that has any.
    pub(crate) fn totals(&self) -> Result<Vec<(StockKey, u64)>> {
        self.totals_under(&[])
    }

    /// Like [`Self::totals`], for one product or one of its batches.
    pub(crate) fn totals_of(&self, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<(StockKey, u64)>> {
        self.totals_under(&[product.to_wire(), lot.map(WireFormat::to_wire).unwrap_or_default()].concat())
    }

    /// Returns a page of a batch's packs on hand, sorted by location and serial.
    pub(crate) fn packs_of(&self, product: &ProductCode, lot: &Lot, page: Page) -> Result<Vec<(Location, PackId)>> {
        let prefix = member_key(self.member, &[product.to_wire(), lot.to_wire()].concat());
        let read = |(key, _): KeyValuePair| {
            let mut reader = Reader::new(key.get(prefix.len()..).unwrap_or_default());
            let location = decoded(Location::get(&mut reader))?;
            let serial = decoded(Serial::new(decoded(std::str::from_utf8(reader.rest()))?))?;
            Ok((location, PackId { product: product.clone(), serial }))
        };
        page.of(self.rows.under(BATCHES, &prefix, &prefix, page.end())?).map(read).collect()
    }

    /// Returns the movements of each day, batch and location from `first` on.
    pub(crate) fn days_since(&self, first: Day) -> Result<Vec<(Day, StockKey, StockFlows)>> {
        let rows = self.scan(DAYS, &[], &first.0.to_be_bytes())?;
        let read = |(key, flows): &KeyValuePair| {
            let (day, key) = key.split_first_chunk().ok_or_else(super::damaged)?;
            let (key, flows) = (decoded(StockKey::from_wire(key))?, decoded(StockFlows::from_wire(flows))?);
            Ok((Day(u32::from_be_bytes(*day)), key, flows))
        };
        rows.iter().map(read).collect()
    }

    /// Returns the movements of each month (`YYYY-MM`), oldest first.
    pub(crate) fn months(&self) -> Result<Vec<(String, StockFlows)>> {
        let rows = self.scan(MONTHS, &[], &[])?.into_iter();
        rows.map(|(month, flows)| Ok((decoded(String::from_utf8(month))?, decoded(StockFlows::from_wire(&flows))?)))
            .collect()
    }

    fn totals_under(&self, prefix: &[u8]) -> Result<Vec<(StockKey, u64)>> {
        let read = |(rest, packs): KeyValuePair| {
            Ok((decoded(StockKey::from_wire(&[prefix, &rest].concat()))?, decode_u64(&packs)?))
        };
        self.scan(TOTALS, prefix, &[])?.into_iter().map(read).collect()
    }

    fn number(&self, table: &'static str, key: &[u8]) -> Result<u64> {
        self.rows.get(table, &member_key(self.member, key))?.as_deref().map_or(Ok(0), decode_u64)
    }

    /// Returns the member's rows under `prefix`, starting at `first`, with the prefix removed from their keys.
    fn scan(&self, table: &'static str, prefix: &[u8], first: &[u8]) -> Result<Vec<KeyValuePair>> {
        let prefix = member_key(self.member, prefix);
        let rows = self.rows.under(table, &prefix, &[&prefix[..], first].concat(), usize::MAX)?;
        Ok(rows.into_iter().map(|(mut key, value)| (key.split_off(prefix.len()), value)).collect())
    }
}

const CURSOR: &str = "book-cursor";
const JOURNAL_CURSOR: &str = "book-journal";
const PACKS: &str = "book-pack";
const LOCATIONS: &str = "book-location";
const BATCHES: &str = "book-batch";
const TOTALS: &str = "book-total";
const DAYS: &str = "book-day";
const MONTHS: &str = "book-month";
