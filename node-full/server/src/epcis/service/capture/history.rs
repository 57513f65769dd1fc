//! Recognises history: events that happened while their packs were in date, but that arrive after they have expired.
//!
//! The ledger's rules refuse to register, ship or dispense expired packs, so such events are only stored. The node
//! remembers their items, because later events name the packs without an expiry date.
//!
//! | table | key | value |
//! |---|---|---|
//! | epcis-expired | member u32 ‖ pack or unit, as JSON | expiry day u32 |

use super::{prepared::item, registry::IndexedLedgerLookup};
use crate::packs::service::scanned::item_view;
use medproof_basics::{
    error::Result,
    rows::{RowChange, RowStore},
};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, MemberId},
};
use medproof_epcis::{
    event::Event,
    identifier::Identifier,
    mapping::{LedgerLookup, expiry_dates},
};
use medproof_ledger::items::ItemReference;
use std::collections::HashMap;

/// The items of a member's history, with their expiry dates.
pub(super) struct ExpiredItems<'a> {
    rows: &'a dyn RowStore,
    member: MemberId,
    now: UnixMillis,
    /// The items that are not saved yet.
    added: HashMap<ItemReference, Day>,
}

impl<'a> ExpiredItems<'a> {
    pub(super) fn new(rows: &'a dyn RowStore, member: MemberId, now: UnixMillis) -> Self {
        Self { rows, member, now, added: HashMap::new() }
    }

    /// Returns true if all items of `event` expired between its time and now, and remembers them if so.
    pub(super) fn add_if_history(&mut self, event: &Event<'_>, ledger: &IndexedLedgerLookup<'_>) -> Result<bool> {
        let mut named: Vec<_> = event.epcs.iter().zip(expiry_dates(event, ledger)?).collect();
        if named.is_empty() {
            named.extend(event.parent.iter().map(|parent| (parent, None)));
        }
        let happened_ms = event.event_time.unix_millis();
        let mut found = Vec::with_capacity(named.len());
        for (identifier, known) in named {
            let expiry = if known.is_some() { known } else { self.remembered(identifier, ledger)? };
            let expiry = expiry.filter(|day| happened_ms < day.end_ms() && day.end_ms() <= self.now.0);
            let Some(entry) = item(identifier).zip(expiry) else { return Ok(false) };
            found.push(entry);
        }
        let Some(earliest) = found.iter().map(|(_, day)| *day).min() else { return Ok(false) };
        self.added.extend(found);
        self.added.extend(event.parent.iter().filter_map(item).map(|parent| (parent, earliest)));
        Ok(true)
    }

    /// Saves the items that were added.
    pub(super) fn save(self) -> Result {
        let row = |(item, day): (&ItemReference, &Day)| RowChange {
            table: TABLE,
            key: self.key(item),
            value: Some(day.0.to_be_bytes().to_vec()),
        };
        if self.added.is_empty() { Ok(()) } else { self.rows.put(self.added.iter().map(row).collect()) }
    }

    fn remembered(&self, identifier: &Identifier<'_>, ledger: &IndexedLedgerLookup<'_>) -> Result<Option<Day>> {
        let Some(item) = item(identifier) else { return Ok(None) };
        // An SSCC can be used again for other goods.
        if let ItemReference::Unit(sscc) = item
            && ledger.unit(sscc)?.is_some()
        {
            return Ok(None);
        }
        if let Some(day) = self.added.get(&item) {
            return Ok(Some(*day));
        }
        let value = self.rows.get(TABLE, &self.key(&item))?;
        Ok(value.and_then(|value| value.first_chunk().copied()).map(|bytes| Day(u32::from_be_bytes(bytes))))
    }

    fn key(&self, item: &ItemReference) -> Vec<u8> {
        [&self.member.0.to_be_bytes()[..], item_view(item).to_string().as_bytes()].concat()
    }
}

const TABLE: &str = "epcis-expired";
