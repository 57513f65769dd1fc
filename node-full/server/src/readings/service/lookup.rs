//! Finds the reading events of an item.
//!
//! A reading within the limits leaves no step in the item's custody chain. The node therefore keeps an index of its
//! own, which it brings up to date before each use.
//!
//! | table | key | value |
//! |---|---|---|
//! | reading-item | path of a pack or unit 32 ‖ log index u64 | empty |
//! | reading-cursor | empty | the log index of the first event that is not indexed, u64 |

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::{log::LeafIndex, state::Path};
use medproof_ledger::{index::LedgerIndex, items};
use medproof_rules::body::{Act, EventBody, TemperatureRangeOverTime, number};

/// An index of reading events by item, up to date for one view of the ledger.
pub(super) struct ReadingLookup<'a> {
    rows: &'a dyn RowStore,
    index: LedgerIndex<'a>,
}

impl<'a> ReadingLookup<'a> {
    /// Indexes the events since the last call. Concurrent calls write the same rows, so they need no lock.
    pub(super) fn open(rows: &'a dyn RowStore, index: LedgerIndex<'a>) -> Result<Self> {
        let lookup = Self { rows, index };
        let mut cursor = rows.get(CURSOR, &[])?.and_then(|bytes| bytes.try_into().ok()).map_or(0, u64::from_be_bytes);
        loop {
            let batch = index.of_kinds_since(&[number::READING], LeafIndex(cursor), BATCH_SIZE)?;
            let Some(last) = batch.last() else { return Ok(lookup) };
            cursor = last.0 + 1;
            let mut changes =
                vec![RowChange { table: CURSOR, key: Vec::new(), value: Some(cursor.to_be_bytes().into()) }];
            for position in batch {
                for item in items::affected_by(&lookup.act(position.0)?) {
                    let key = [&item.path(&index.paths()).as_bytes()[..], &position.0.to_be_bytes()].concat();
                    changes.push(RowChange { table: ITEM, key, value: Some(Vec::new()) });
                }
            }
            rows.put(changes)?;
        }
    }

    /// Returns the log indexes of the reading events that name the item at `path`.
    pub(super) fn events(&self, path: &Path) -> Result<Vec<u64>> {
        let (prefix, mut events) = (path.as_bytes(), Vec::<u64>::new());
        loop {
            let from = [&prefix[..], &events.last().map_or(0, |last| last + 1).to_be_bytes()].concat();
            let page = self.rows.under(ITEM, prefix, &from, BATCH_SIZE)?;
            events.extend(page.iter().filter_map(|(key, _)| key.last_chunk().copied().map(u64::from_be_bytes)));
            if page.len() < BATCH_SIZE {
                // Another request may have indexed events that are newer than this view.
                events.retain(|event| *event < self.index.view().log_size().0);
                return Ok(events);
            }
        }
    }

    /// Returns the readings of the event at a log index.
    pub(super) fn readings(&self, event: u64) -> Result<Vec<TemperatureRangeOverTime>> {
        if let Act::Reading(fields) = self.act(event)? { Ok(fields.temperatures) } else { Err(index_error()) }
    }

    fn act(&self, event: u64) -> Result<Act> {
        let event = self.index.event(LeafIndex(event))?.ok_or_else(index_error)?;
        Ok(EventBody::decode(event.head().kind, event.body()).map_err(|_| index_error())?.act)
    }
}

pub(super) fn index_error() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", ITEM)
}

const ITEM: &str = "reading-item";
const CURSOR: &str = "reading-cursor";
const BATCH_SIZE: usize = 100;
