//! The changes that are in the write-ahead log but not yet in the store file, held in memory.
//!
//! Each table has a short stack of immutable sorted runs. A write adds a run and merges it with the runs below while they
//! are of similar size. A copy of a memtable shares its runs, so every view is a snapshot that is read without locks.

mod merge;
mod run;

pub(crate) use merge::MergedRows;
pub(crate) use run::{KeyBounds, Row, Run};

use crate::batch::Batch;
use std::{collections::BTreeMap, sync::Arc};

/// Changed rows by table name.
#[derive(Clone, Default)]
pub(crate) struct Memtable(BTreeMap<Arc<str>, Arc<[Arc<Run>]>>);

impl Memtable {
    /// Returns a table's runs, newest first.
    pub(crate) fn runs(&self, table: &str) -> &[Arc<Run>] {
        self.0.get(table).map_or(&[], |runs| runs)
    }

    /// Returns the names of the changed tables.
    pub(crate) fn table_names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(|name| &**name)
    }

    /// Returns the memory that the rows use, in bytes.
    pub(crate) fn len_bytes(&self) -> usize {
        self.0.values().flat_map(|runs| runs.iter()).map(|run| run.memory_bytes()).sum()
    }

    /// Applies a batch. `is_stored(table, key)` returns true if the key may exist below this memtable. Other removals
    /// are forgotten, so that scans of a queue do not have to skip them.
    pub(crate) fn apply(&mut self, batch: &Batch, is_stored: &dyn Fn(&str, &[u8]) -> bool) {
        for (table, run) in batch.runs() {
            let (below, mut merged_bytes) = (self.runs(table), run.memory_bytes());
            let is_similar = |older: &&Arc<Run>| {
                let limit = MIN_RUN_BYTES.max(SIZE_RATIO * merged_bytes);
                merged_bytes += older.memory_bytes();
                older.memory_bytes() <= limit
            };
            let (similar, rest) = below.split_at(below.iter().take_while(is_similar).count());
            let top = if similar.is_empty() {
                Arc::clone(run)
            } else {
                let is_needed = |(key, value): &Row<'_>| value.is_some() || !rest.is_empty() || is_stored(table, key);
                let runs = || std::iter::once(run).chain(similar);
                let capacity = runs().map(|run| run.as_bytes().len()).sum();
                Arc::new(Run::from_sorted(MergedRows::all(runs()).filter(is_needed), capacity))
            };
            let runs = std::iter::once(top).chain(rest.iter().cloned()).collect();
            self.0.insert(table.into(), runs);
        }
    }
}

/// Minimum size ratio of neighbouring runs. A larger ratio makes reads faster and writes slower.
const SIZE_RATIO: usize = 3;

/// The size up to which a run is always merged into the next one.
const MIN_RUN_BYTES: usize = 2048;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_drained_queue_leaves_few_rows_and_runs() {
        let mut memtable = Memtable::default();
        for number in 0..5_000_u32 {
            for value in [Some([7; 100]), None] {
                let mut batch = Batch::default();
                batch.add("queue", [(number.to_be_bytes(), value)]).unwrap();
                memtable.apply(&batch, &|_, key| key == 9_u32.to_be_bytes());
            }
        }
        let rows: Vec<Row<'_>> = MergedRows::all(memtable.runs("queue")).collect();
        assert_eq!(rows, [(&9_u32.to_be_bytes()[..], None)]);
    }

    #[test]
    fn the_number_of_runs_grows_with_the_logarithm() {
        let mut memtable = Memtable::default();
        for number in 0..10_000_u32 {
            let mut batch = Batch::default();
            batch.add("table", [(number.reverse_bits().to_be_bytes(), Some([7; 100]))]).unwrap();
            memtable.apply(&batch, &|_, _| false);
            assert!(memtable.runs("table").len() <= 7);
        }
        assert_eq!(MergedRows::all(memtable.runs("table")).count(), 10_000);
    }
}
