//! Table definitions.

use super::{Codec, CodecError, Database, Prefix, Readable, Rows, Scope, Transaction, Value};
use crate::{
    code::Code,
    error::{NodeError, Result},
};
use std::{collections::BTreeMap, marker::PhantomData};

/// A table's name, the formats of its keys and values, and its indexes. Declare each table once, as a constant.
pub struct Table<K, V: Value> {
    name: &'static str,
    indexer: Option<Indexer<K, V>>,
    key: PhantomData<fn() -> K>,
}

/// A function that lists the index entries of a row.
type Indexer<K, V> = fn(&K, &<V as Value>::Item, &mut IndexEntries);

/// The rows in other tables that are derived from one row.
#[derive(Debug, Default)]
pub struct IndexEntries(BTreeMap<(&'static str, Vec<u8>), Vec<u8>>);

impl<K: Codec, V: Value> Table<K, V> {
    /// Defines a table. The name is part of the stored format.
    pub const fn new(name: &'static str) -> Self {
        Self { name, indexer: None, key: PhantomData }
    }

    /// Adds indexes, which [`Self::insert`] and [`Self::remove`] maintain. An index is a table of its own.
    #[must_use]
    pub const fn with_indexes(mut self, indexer: Indexer<K, V>) -> Self {
        self.indexer = Some(indexer);
        self
    }

    /// Returns the name.
    pub const fn name(self) -> &'static str {
        self.name
    }

    /// Reads a value.
    pub fn get(self, source: &(impl Readable + ?Sized), key: &K) -> Result<Option<V::Item>> {
        source.raw_value(self.name, &key.encoded())?.map(|bytes| self.decode_value(&bytes)).transpose()
    }

    /// Reads a value that must exist, such as the row of an index entry.
    pub fn require(self, source: &(impl Readable + ?Sized), key: &K) -> Result<V::Item> {
        self.get(source, key)?.ok_or_else(|| self.damaged())
    }

    /// Returns true if there is a row with this key.
    pub fn contains(self, source: &(impl Readable + ?Sized), key: &K) -> Result<bool> {
        Ok(source.raw_value(self.name, &key.encoded())?.is_some())
    }

    /// Selects all rows.
    pub fn all<S: Readable + ?Sized>(self, source: &S) -> Rows<'_, K, V, S> {
        Rows::new(self, source, Vec::new())
    }

    /// Selects the rows whose keys start with `prefix`.
    pub fn under<'a, S: Readable + ?Sized>(self, source: &'a S, prefix: &impl Prefix<K>) -> Rows<'a, K, V, S> {
        Rows::new(self, source, prefix.encoded())
    }

    /// Adds or replaces a row.
    pub fn insert(self, tx: &Transaction<'_>, key: &K, value: &V::Item) -> Result {
        let encode = if tx.allows_compact_rows() { V::to_compact_row } else { V::to_row };
        let bytes = encode(value).map_err(|cause| self.damaged().with_source(cause))?;
        self.update_indexes(tx, key, Some(value))?;
        tx.set(self.name, key.encoded(), Some(bytes));
        Ok(())
    }

    /// Inserts the row if there is a value, and removes it otherwise.
    pub fn set(self, tx: &Transaction<'_>, key: &K, value: Option<&V::Item>) -> Result {
        value.map_or_else(|| self.remove(tx, key), |value| self.insert(tx, key, value))
    }

    /// Removes a row, if it exists.
    pub fn remove(self, tx: &Transaction<'_>, key: &K) -> Result {
        self.update_indexes(tx, key, None)?;
        tx.set(self.name, key.encoded(), None);
        Ok(())
    }

    /// Writes the index entries of all existing rows, unless that has been done. Call this before reading an index that
    /// earlier releases did not maintain. `scope` is the one in which rows are changed.
    pub fn backfill_indexes(self, db: &Database, scope: impl Into<Scope> + Copy) -> Result {
        db.backfill(self.name, || {
            let mut last = None;
            while let Some(key) = db.write(scope, |tx| self.backfill_batch(tx, last.as_ref()))? {
                last = Some(key);
            }
            Ok(())
        })
    }

    /// Returns the error for a row that is missing or makes no sense.
    pub fn damaged(self) -> NodeError {
        NodeError::new(Code::NodeStore).with("cause", format_args!("a row of the table {} is damaged", self.name))
    }

    pub(super) fn decode_key(self, bytes: &[u8]) -> Result<K> {
        K::decode_exact(bytes).map_err(|cause| self.undecodable(cause))
    }

    pub(super) fn decode_value(self, bytes: &[u8]) -> Result<V::Item> {
        V::from_row(bytes).map_err(|cause| self.undecodable(cause))
    }

    /// Indexes the next rows after `last`, and returns the key of the last one.
    fn backfill_batch(self, tx: &Transaction<'_>, last: Option<&K>) -> Result<Option<K>> {
        let mut newest = None;
        for row in self.all(tx).after(last).limit(BACKFILL_BATCH_LEN) {
            let (key, value) = row?;
            self.index_entries(&key, Some(&value)).write(tx);
            newest = Some(key);
        }
        Ok(newest)
    }

    fn undecodable(self, cause: CodecError) -> NodeError {
        tracing::error!(table = self.name, "a stored row does not decode");
        self.damaged().with_source(cause)
    }

    fn update_indexes(self, tx: &Transaction<'_>, key: &K, new: Option<&V::Item>) -> Result {
        if self.indexer.is_none() {
            return Ok(());
        }
        let old = self.index_entries(key, self.get(tx, key)?.as_ref());
        let mut new = self.index_entries(key, new);
        for (entry, value) in old.0 {
            match new.0.get(&entry) {
                Some(same) if *same == value => drop(new.0.remove(&entry)),
                Some(_) => {}
                None => tx.set(entry.0, entry.1, None),
            }
        }
        new.write(tx);
        Ok(())
    }

    fn index_entries(self, key: &K, value: Option<&V::Item>) -> IndexEntries {
        let mut entries = IndexEntries::default();
        if let Some((indexer, value)) = self.indexer.zip(value) {
            indexer(key, value, &mut entries);
        }
        entries
    }
}

impl<K, V: Value> Clone for Table<K, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K, V: Value> Copy for Table<K, V> {}

impl IndexEntries {
    /// Adds an entry to `index`. No other row may have an entry with the same key.
    pub fn add<K: Codec, V: Codec>(&mut self, index: Table<K, V>, key: &K, value: &V) {
        self.0.insert((index.name, key.encoded()), value.encoded());
    }

    fn write(self, tx: &Transaction<'_>) {
        for ((table, key), value) in self.0 {
            tx.set(table, key, Some(value));
        }
    }
}

const BACKFILL_BATCH_LEN: usize = 5_000;
