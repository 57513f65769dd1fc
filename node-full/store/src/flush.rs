//! Moves the changes in a memtable to the store file.
//!
//! The rows are written in key order, so each page is rewritten once for all of its changes. They go in several
//! transactions, which bounds the memory for dirty pages and lets the file reuse the pages that it replaced. The memtable
//! hides the half-written state from readers, and after a crash the write-ahead log does.

use crate::{
    error::StoreError,
    memtable::{MergedRows, Row},
    published::PublishedState,
    wal::WalState,
};
use std::sync::Arc;

/// Flushes the memtable that was set aside for it, and then saves `state`.
pub(crate) fn flush(shared: &PublishedState, state: &WalState) -> Result<(), StoreError> {
    let memtable = Arc::clone(&shared.view().layers().flushing);
    let rows_of = |table| MergedRows::all(memtable.runs(table)).map(move |row| (table, row));
    let mut rows = memtable.table_names().flat_map(rows_of).peekable();
    loop {
        let part: Vec<(&str, Row<'_>)> = rows.by_ref().take(MAX_ROWS_PER_TRANSACTION).collect();
        let is_last = rows.peek().is_none();
        shared.engine.write(|writer| {
            for same_table in part.chunk_by(|one, next| one.0 == next.0) {
                let Some((table, _)) = same_table.first() else { continue };
                writer.write_sorted(table, &Vec::from_iter(same_table.iter().map(|(_, row)| *row)))?;
            }
            if is_last { state.write(writer) } else { Ok(()) }
        })?;
        shared.publish_file()?;
        if is_last {
            return shared.publish(|layers, _| layers.flushing = Arc::default());
        }
    }
}

const MAX_ROWS_PER_TRANSACTION: usize = 16_000;
