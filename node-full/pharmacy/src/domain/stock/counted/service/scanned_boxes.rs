//! The boxes that left the counted stock to go on the ledger under their serials.

use super::{journal, writer::JournalWriter};
use crate::domain::{medicines::service::links, stock::counted::types::JournalEntry};
use medproof_basics::db::Table;
use medproof_core::identity::{MemberId, PackId, Serial};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{names, problem::Problem};

impl JournalWriter<'_> {
    /// Returns the box that left by `entry`.
    pub(crate) fn box_of(&self, entry: &JournalEntry) -> Result<Option<PackId>, Problem> {
        let Some(Ok(serial)) = entry.details.serial.as_deref().map(Serial::new) else { return Ok(None) };
        for product in links::products(&self.index, self.booking.member, &names::product(&entry.product)?)? {
            let key = (self.booking.member, PackId { product, serial: serial.clone() });
            if BOX_ENTRIES.get(self.tx, &key)? == Some(entry.number) {
                return Ok(Some(key.1));
            }
        }
        Ok(None)
    }
}

/// Reads the entry `number`, if its product is no longer linked to the box that it took.
pub(crate) fn if_unlinked(
    index: &LedgerIndex<'_>,
    (member, pack): &(MemberId, PackId),
    number: u64,
) -> Result<Option<JournalEntry>, Problem> {
    let entry = journal::entry(index.view(), *member, number)?;
    let is_linked = links::products(index, *member, &pack.product)?.contains(&names::product(&entry.product)?);
    Ok((!is_linked).then_some(entry))
}

/// The number of the journal entry that took each box out of the counted stock.
pub(crate) const BOX_ENTRIES: Table<(MemberId, PackId), u64> = Table::new("counted-box");
