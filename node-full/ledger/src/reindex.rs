//! Drops or rebuilds the local index when the operator makes the node a PostgreSQL reader, or stops doing so.

use crate::{
    chain::{self, Ledger},
    index::tables,
    postgres::feed,
};
use medproof_basics::{
    clock::Clock,
    code::Code,
    config::ServerRole,
    error::{NodeError, Result},
    folder::{DataFolder, TaskTempDir},
};
use medproof_core::{genesis::Genesis, header::Height};
use medproof_store::{RowRange, RowWrite, Store, StoreKey, StoreOptions};

/// Drops the local pack and unit index if the node reads it from PostgreSQL. Otherwise, rebuilds that index if it is
/// missing, by replaying all blocks.
pub(crate) fn adapt_to_role(store: &Store, role: Option<ServerRole>, folder: &DataFolder, genesis: &Genesis) -> Result {
    let has_rows = |table| store.view().rows(table, &RowRange::prefix(&[], 1)).map(|rows| !rows.is_empty());
    if role != Some(ServerRole::Write) && has_rows(feed::TABLE)? {
        store.replace_rows(&[feed::TABLE], &[])?;
    }
    match (role == Some(ServerRole::Read), has_rows(tables::WITHOUT_ITEMS)?) {
        (true, false) => drop_items(store),
        (false, true) => replay(store, folder, genesis),
        _ => Ok(()),
    }
}

/// Clears the item tables and records that they are empty.
pub(crate) fn drop_items(store: &Store) -> Result {
    store.replace_rows(
        &tables::ITEM_TABLES,
        &[RowWrite { table: tables::WITHOUT_ITEMS, key: vec![0], value: Some(Vec::new()) }],
    )?;
    Ok(())
}

fn replay(store: &Store, folder: &DataFolder, genesis: &Genesis) -> Result {
    let (view, scratch) = (store.view(), TaskTempDir::new(folder, "reindex")?);
    let blocks = chain::tip(&view)?.height().0;
    tracing::warn!(blocks, "the node executes all blocks again, to make its own index of packs");
    let rebuilt = Store::create(&scratch.file("ledger"), &StoreKey::generate()?, &StoreOptions::default())?;
    chain::begin(&rebuilt, genesis, Vec::new())?;
    let rebuilt = Ledger::new(rebuilt, Clock::wall(), None)?.with_successors(folder)?;
    for height in 1..=blocks {
        let decided = chain::decided(&view, Height(height))?
            .ok_or_else(|| NodeError::new(Code::NodeBlock).with("height", height))?;
        rebuilt.apply(&decided.block, decided.certificate)?;
    }
    // An interrupted rebuild may have left rows behind, so clear the item tables before copying.
    drop_items(store)?;
    store.copy_rows(&rebuilt.view(), |table| tables::ITEM_TABLES.contains(&table))?;
    store.replace_rows(&[tables::WITHOUT_ITEMS], &[])?;
    Ok(())
}
