//! Reads tables from the memtables and the store file as one.

use crate::{
    engine::{EngineSnapshot, EngineValue},
    error::StoreError,
    memtable::{KeyBounds, Memtable, MergedRows, Run},
    record::RecordId,
    revision::Revisions,
    tables,
};
use std::{
    cmp::Ordering,
    collections::BTreeSet,
    ops::{Bound, ControlFlow, Deref},
    sync::{Arc, atomic::Ordering::Relaxed},
};

/// The contents of all tables at one moment. Each layer overrides those after it.
#[derive(Clone)]
pub(crate) struct Layers {
    /// The latest changes.
    pub(crate) active: Arc<Memtable>,
    /// The changes that are being flushed to the file.
    pub(crate) flushing: Arc<Memtable>,
    pub(crate) file: Arc<EngineSnapshot>,
    pub(crate) revisions: Arc<Revisions>,
}

/// A value, borrowed from its layer.
pub(crate) enum Value<'a> {
    Memory(&'a [u8]),
    File(EngineValue),
}

/// A callback that receives a row's key and value.
pub(crate) type RowVisitor<'a> = dyn FnMut(&[u8], &[u8]) -> Result<(), StoreError> + 'a;

impl Layers {
    /// Creates layers without changes in memory.
    pub(crate) fn of_file(file: Arc<EngineSnapshot>) -> Self {
        Self { active: Arc::default(), flushing: Arc::default(), file, revisions: Revisions::renewed() }
    }

    /// Returns the names of all tables with the store's contents, including any `row.` prefix.
    pub(crate) fn table_names(&self) -> BTreeSet<&str> {
        let names = self.file.table_names().chain(self.flushing.table_names()).chain(self.active.table_names());
        names.filter(|name| ![tables::WAL, tables::FEED].contains(name)).collect()
    }

    /// Returns the value under `key`. `record` names it in an error.
    pub(crate) fn get(
        &self,
        table: &str,
        key: &[u8],
        record: impl FnOnce() -> RecordId,
    ) -> Result<Option<Value<'_>>, StoreError> {
        self.file.rows_read.fetch_add(1, Relaxed);
        match self.runs(table).find_map(|run| run.get(key)) {
            Some((_, value)) => Ok(value.map(Value::Memory)),
            None => Ok(self.get_in_file(table, key).map_err(|e| self.to_error(e, record()))?.map(Value::File)),
        }
    }

    /// Returns false if `key` is certainly absent below the active memtable.
    pub(crate) fn is_stored(&self, table: &str, key: &[u8]) -> bool {
        match self.flushing.runs(table).iter().find_map(|run| run.get(key)) {
            Some((_, value)) => value.is_some(),
            None => !matches!(self.get_in_file(table, key), Ok(None)),
        }
    }

    /// Maps up to `limit` rows within `bounds`, which must not end before they start.
    pub(crate) fn collect<T>(
        &self,
        table: &str,
        scan: Scan<'_>,
        record: impl FnOnce() -> RecordId,
        map: impl Fn(&[u8], &[u8]) -> T,
    ) -> Result<Vec<T>, StoreError> {
        let mut rows = Vec::new();
        if scan.limit > 0 {
            let scanned = self.scan(table, scan.bounds, scan.reverse, |key, value| {
                rows.push(map(key, value));
                if rows.len() < scan.limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            });
            scanned.map_err(|e| self.to_error(e, record()))?;
        }
        self.file.rows_read.fetch_add(rows.len() as u64, Relaxed);
        Ok(rows)
    }

    /// Visits every row of a table in ascending key order.
    pub(crate) fn each_row(&self, table: &str, visit: &mut RowVisitor<'_>) -> Result<(), StoreError> {
        let mut last = Vec::new();
        let scanned = self.scan(table, Scan::ALL.bounds, false, |key, value| {
            key.clone_into(&mut last);
            visit(key, value).map_or_else(ControlFlow::Break, ControlFlow::Continue)
        });
        // Report the last key read, which is the closest known location of the error.
        scanned.map_err(|e| self.to_error(e, RecordId::Row { table: table.into(), key: last }))?.map_or(Ok(()), Err)
    }

    /// Counts a table's rows. It looks up each changed row in the file.
    pub(crate) fn len(&self, table: &str) -> Result<u64, StoreError> {
        let count = || {
            let mut len = self.file.table(table)?.map_or(Ok(0), |table| table.len())?;
            for (key, value) in MergedRows::all(self.runs(table)) {
                let was_present = self.get_in_file(table, key)?.is_some();
                len = (len + u64::from(value.is_some())).saturating_sub(u64::from(was_present));
            }
            Ok(len)
        };
        count().map_err(|e| self.to_error(e, RecordId::Engine))
    }

    /// Visits rows until `visit` breaks, and returns the value that it broke with.
    fn scan<B>(
        &self,
        table: &str,
        bounds: KeyBounds<'_>,
        reverse: bool,
        mut visit: impl FnMut(&[u8], &[u8]) -> ControlFlow<B>,
    ) -> Result<Option<B>, redb::Error> {
        let mut changes = MergedRows::new(self.runs(table), bounds, reverse).peekable();
        let mut range = self.file.table(table)?.map(|table| table.range(bounds)).transpose()?;
        let later = if reverse { Ordering::Less } else { Ordering::Greater };
        loop {
            let stored = range.as_mut().map_or(Ok(None), |range| range.next_row(reverse))?;
            let stored = stored.as_ref().map(|(key, value)| (key.as_bytes(), value.value()));
            let mut is_overridden = false;
            while let Some((key, value)) = changes.next_if(|(key, _)| stored.is_none_or(|row| key.cmp(&row.0) != later))
            {
                is_overridden = stored.is_some_and(|row| row.0 == key);
                if let Some(ControlFlow::Break(result)) = value.map(|value| visit(key, value)) {
                    return Ok(Some(result));
                }
            }
            let Some((key, value)) = stored else { return Ok(None) };
            if !is_overridden && let ControlFlow::Break(result) = visit(key, value) {
                return Ok(Some(result));
            }
        }
    }

    fn runs(&self, table: &str) -> impl Iterator<Item = &Arc<Run>> {
        self.active.runs(table).iter().chain(self.flushing.runs(table))
    }

    fn get_in_file(&self, table: &str, key: &[u8]) -> Result<Option<EngineValue>, redb::Error> {
        self.file.table(table)?.map_or(Ok(None), |table| table.get(key))
    }

    fn to_error(&self, error: redb::Error, record: RecordId) -> StoreError {
        self.file.health.to_error(error, record)
    }
}

/// The rows to read from a table.
#[derive(Clone, Copy)]
pub(crate) struct Scan<'a> {
    pub(crate) bounds: KeyBounds<'a>,
    pub(crate) reverse: bool,
    pub(crate) limit: usize,
}

impl<'a> Scan<'a> {
    /// All rows, in ascending order.
    pub(crate) const ALL: Self =
        Self { bounds: (Bound::Unbounded, Bound::Unbounded), reverse: false, limit: usize::MAX };

    /// Selects the last row that is not above `to`.
    pub(crate) const fn last(to: Bound<&'a [u8]>) -> Self {
        Self { bounds: (Bound::Unbounded, to), reverse: true, limit: 1 }
    }
}

impl Deref for Value<'_> {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Self::Memory(value) => value,
            Self::File(value) => value.value(),
        }
    }
}
