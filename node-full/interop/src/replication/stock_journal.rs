//! Copies the node's stock journals to PostgreSQL.

use medproof_basics::{error::Result, rows::RowStore};
use medproof_core::identity::MemberId;
use medproof_ledger::{
    node::{Node, peer_name},
    postgres::{PostgresDatabase, StockEntryRecord},
};
use medproof_pharmacy::domain::stock::counted::{
    service::{journal, journal::Head},
    types::JournalEntry,
};
use tokio::task::block_in_place;

/// Uploads a batch of each journal's entries that the database lacks. Returns true if there were any.
pub(super) async fn send(node: &Node, database: &PostgresDatabase) -> Result<bool> {
    let (rows, name) = (&**node.ledger(), peer_name(node.folder())?);
    let mut sent = database.stock_sent(name).await?;
    for (member, (number, hash)) in sent.clone() {
        // A ledger restored from a backup reuses the numbers of lost entries. Then the copy starts again.
        if number > Head::read(rows, member)?.count || journal::entry(rows, member, number)?.hash != hash {
            database.remove_stock(name, Some(member)).await?;
            sent.remove(&member);
        }
    }
    let mut has_sent = false;
    for member in journal::members(rows)? {
        let after = sent.get(&member).map_or(0, |(number, _)| *number);
        let entries = block_in_place(|| records(rows, member, after))?;
        database.send_stock(name, member, &entries).await?;
        has_sent |= !entries.is_empty();
    }
    Ok(has_sent)
}

fn records(rows: &dyn RowStore, member: MemberId, after: u64) -> Result<Vec<StockEntryRecord>> {
    let values = journal::stored_entries(rows, member, after).take(journal::PAGE_SIZE);
    values.map(|value| Ok(record(journal::decode_entry(&value?)?))).collect()
}

/// Converts an entry, leaving out the staff member and the dispensing's ID.
fn record(entry: JournalEntry) -> StockEntryRecord {
    let JournalEntry { number, time_ms, kind, product, lot, site, change, balance, details, hash, .. } = entry;
    StockEntryRecord {
        number,
        time_ms,
        kind: kind.name(),
        product,
        lot,
        site,
        change,
        balance,
        other_site: details.other_site,
        reason: details.reason,
        supplier: details.supplier,
        delivery_note: details.delivery_note,
        order: details.order,
        hash,
    }
}
