//! Change detection for tables, so that callers can cache what they derive from one.

use crate::batch::Batch;
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

/// A token that changes whenever a table is written. It is unique among all stores of this process and is never saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TableRevision(u64);

/// The revisions of all tables.
#[derive(Clone)]
pub(crate) struct Revisions {
    /// The revision of the tables that are not in `written`.
    base: TableRevision,
    written: BTreeMap<Arc<str>, TableRevision>,
}

impl Revisions {
    /// Gives every table a new revision.
    pub(crate) fn renewed() -> Arc<Self> {
        Arc::new(Self { base: next_revision(), written: BTreeMap::new() })
    }

    /// Gives the tables in `batch` a new revision.
    pub(crate) fn after(&self, batch: &Batch) -> Arc<Self> {
        let (mut revisions, revision) = (self.clone(), next_revision());
        revisions.written.extend(batch.runs().map(|(table, _)| (table.into(), revision)));
        Arc::new(revisions)
    }

    pub(crate) fn get(&self, table: &str) -> TableRevision {
        self.written.get(table).copied().unwrap_or(self.base)
    }
}

fn next_revision() -> TableRevision {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    TableRevision(NEXT.fetch_add(1, Ordering::Relaxed))
}
