//! Finds the reading events of an item.
//!
//! A reading within the limits leaves no step in the item's custody chain, so the node keeps an index of its own.

use medproof_basics::{
    db::{Table, Transaction},
    error::{NodeError, Result},
};
use medproof_core::{log::LeafIndex, state::Path};
use medproof_ledger::{index::LedgerIndex, items, node::Node};
use medproof_platform::{
    history::act_at,
    projection::{Cursor, Projected, Projection, events_of},
};
use medproof_rules::body::{Act, TemperatureRangeOverTime, number};

/// An index of reading events by item, up to date for one view of the ledger.
pub(super) struct ReadingLookup<'a> {
    projected: Projected,
    index: LedgerIndex<'a>,
}

/// The projection of reading events.
pub struct ReadingEvents;

impl<'a> ReadingLookup<'a> {
    /// Indexes the events since the last call.
    pub(super) fn open(node: &Node, index: LedgerIndex<'a>) -> Result<Self> {
        Ok(Self { projected: Projected::read(node, &[&ReadingEvents])?, index })
    }

    /// Returns the log indexes of the reading events that name the item at `path`.
    pub(super) fn events(&self, path: &Path) -> Result<Vec<u64>> {
        // The projection may have events that are newer than this view.
        let end = (*path, self.index.view().log_size().0);
        BY_ITEM.under(&self.projected, path).before(&end).keys().map(|key| Ok(key?.1)).collect()
    }

    /// Returns the readings of the event at a log index.
    pub(super) fn readings(&self, event: u64) -> Result<Vec<TemperatureRangeOverTime>> {
        let Act::Reading(fields) = act_at(&self.index, LeafIndex(event))? else { return Err(index_error()) };
        Ok(fields.temperatures)
    }
}

impl Projection for ReadingEvents {
    fn cursor(&self) -> Cursor {
        Cursor::new("reading-cursor", BY_ITEM.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &[number::READING], first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let items = items::affected_by(&act_at(index, LeafIndex(position))?);
        items.iter().try_for_each(|item| BY_ITEM.insert(tx, &(item.path(&index.paths()), position), &()))
    }
}

pub(super) fn index_error() -> NodeError {
    BY_ITEM.damaged()
}

/// The path of each pack or unit, with the log index of each of its readings.
const BY_ITEM: Table<(Path, u64), ()> = Table::new("reading-item");
