//! Changes that are not in the store yet, and reading through them.

use super::{KeyRange, Readable};
use crate::{
    db::rows::{KeyValuePair, RowChange},
    error::Result,
};
use std::{collections::BTreeMap, iter, sync::Arc};

/// New values by table and key. `None` removes a row. Copies share each table until they change it.
#[derive(Clone, Debug, Default)]
pub(super) struct WriteSet(BTreeMap<&'static str, Arc<TableChanges>>);

type TableChanges = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

impl WriteSet {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn len(&self) -> usize {
        self.0.values().map(|changes| changes.len()).sum()
    }

    pub(super) fn touches(&self, table: &str) -> bool {
        self.0.contains_key(table)
    }

    pub(super) fn set(&mut self, table: &'static str, key: Vec<u8>, value: Option<Vec<u8>>) {
        Arc::make_mut(self.0.entry(table).or_default()).insert(key, value);
    }

    /// Applies `later` on top of these changes.
    pub(super) fn extend(&mut self, later: Self) {
        for (table, changes) in later.0 {
            Arc::make_mut(self.0.entry(table).or_default()).extend(Arc::unwrap_or_clone(changes));
        }
    }

    pub(super) fn to_changes(&self) -> Vec<RowChange> {
        let mut rows = Vec::new();
        for (table, changes) in &self.0 {
            rows.extend(changes.iter().map(|(key, value)| RowChange { table, key: key.clone(), value: value.clone() }));
        }
        rows
    }

    /// Reads a value from `base` as if the changes were applied.
    pub(super) fn value_over(&self, base: &dyn Readable, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.0.get(table).and_then(|changes| changes.get(key)) {
            Some(value) => Ok(value.clone()),
            None => base.raw_value(table, key),
        }
    }

    /// Reads a range from `base` as if the changes were applied.
    pub(super) fn rows_over(
        &self,
        base: &dyn Readable,
        table: &'static str,
        range: &KeyRange,
        limit: usize,
    ) -> Result<Vec<KeyValuePair>> {
        let Some(changes) = self.0.get(table) else { return base.raw_rows(table, range, limit) };
        let mut rows = Vec::new();
        let mut unread = range.clone();
        while rows.len() < limit {
            let page = base.raw_rows(table, &unread, limit)?;
            let mut covered = unread.clone();
            let is_last = page.len() < limit;
            if let Some((key, _)) = page.last().filter(|_| !is_last) {
                covered.stop_at(key);
                unread.skip_past(key);
            }
            let missing = limit - rows.len();
            rows.extend(merge(page, changes, &covered).take(missing));
            if is_last {
                break;
            }
        }
        Ok(rows)
    }
}

/// Merges `page`, which has all stored rows of `range`, with the changes in that range.
fn merge(page: Vec<KeyValuePair>, changes: &TableChanges, range: &KeyRange) -> impl Iterator<Item = KeyValuePair> {
    let is_descending = range.is_descending;
    let mut in_range = range.bounds().map(|bounds| changes.range(bounds)).unwrap_or_default();
    let changed = iter::from_fn(move || if is_descending { in_range.next_back() } else { in_range.next() });
    let mut added = changed.filter_map(|(key, value)| Some((key.clone(), value.clone()?))).peekable();
    let mut unchanged = page.into_iter().filter(|(key, _)| !changes.contains_key(key)).peekable();
    iter::from_fn(move || {
        let comes_first =
            |row: &KeyValuePair| unchanged.peek().is_none_or(|stored| (row.0 < stored.0) != is_descending);
        added.next_if(comes_first).or_else(|| unchanged.next())
    })
}
