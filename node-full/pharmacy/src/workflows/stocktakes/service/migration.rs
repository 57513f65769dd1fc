//! Notes the counts that earlier releases approved, so that a correction does not repeat what they have booked.

use super::{
    StocktakeId, journal_site,
    storage::{BATCHES, NOTED, RECORDS, SCANS, SCOPE},
};
use crate::{
    domain::{
        medicines::service::own,
        stock::counted::service::{
            batch::signed,
            corrections::{Unexplained, note_count},
            pack_counts,
        },
    },
    workflows::stocktakes::types::{Stocktake, StocktakeStatus},
};
use medproof_basics::{db::Transaction, error::Result};
use medproof_ledger::{index::LedgerIndex, node::Node};

/// Notes each approved stocktake once, oldest first, and gives a time to the counts of the open ones.
pub fn migrate(node: &Node) -> Result {
    let view = node.view();
    for row in RECORDS.all(&view) {
        let (id, record) = row?;
        if record.stocktake.status != StocktakeStatus::Cancelled && !NOTED.contains(&view, &id)? {
            node.db().write(SCOPE, |tx| note(node, tx, id, &record.stocktake))?;
        }
    }
    Ok(())
}

fn note(node: &Node, tx: &Transaction<'_>, id: StocktakeId, stocktake: &Stocktake) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    // Earlier releases stored no time with a count. It was no later than this.
    let time_ms = stocktake.approved.as_ref().map_or_else(|| node.clock().now().0, |it| it.time_ms);
    for (key, mut count) in BATCHES.under(tx, &id).collect::<Result<Vec<_>>>()? {
        if count.found.is_some() && count.time_ms == 0 {
            count.time_ms = time_ms;
            BATCHES.insert(tx, &key, &count)?;
        }
        let batch = (id.member, key.1, key.2);
        let contents = own::batch_contents(tx, &index, &batch)?;
        let count = count.in_units(contents);
        if let (Some(_), Some(found), Some(site)) =
            (&stocktake.approved, count.found, journal_site(node, stocktake.ward))
        {
            let result = Unexplained { difference: signed(found) - signed(count.booked), ..Unexplained::default() };
            note_count(tx, (batch, site), (count.journal_position, count.time_ms), (result, contents.size()))?;
        }
    }
    if stocktake.approved.is_none() {
        return Ok(());
    }
    for ((_, pack), scan) in SCANS.under(tx, &id).collect::<Result<Vec<_>>>()? {
        if scan.contents.is_some() {
            pack_counts::note_earlier_count(tx, &index, &(id.member, pack), time_ms)?;
        }
    }
    NOTED.insert(tx, &id, &())
}
