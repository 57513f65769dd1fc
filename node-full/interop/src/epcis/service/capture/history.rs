//! Recognises history: events that happened while their packs were in date, but that arrive after they have expired.
//!
//! The ledger's rules refuse to register, ship or dispense expired packs, so such events are only stored. The node
//! remembers their items, because later events name the packs without an expiry date.

use super::{prepared::item, registry::IndexedLedgerLookup, storage::JOB_SCOPE};
use medproof_basics::{
    db::{self, Table},
    error::Result,
    rows::RowStore,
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
use medproof_pharmacy::domain::scanned::item_view;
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
        db::write_to(self.rows, JOB_SCOPE, |tx| {
            self.added.iter().try_for_each(|(item, day)| EXPIRED.insert(tx, &self.key(item), day))
        })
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
        EXPIRED.get(self.rows, &self.key(&item))
    }

    fn key(&self, item: &ItemReference) -> (MemberId, String) {
        (self.member, item_view(item).to_string())
    }
}

/// Expiry dates, by member and by pack or unit as JSON.
const EXPIRED: Table<(MemberId, String), Day> = Table::new("epcis-expired");
