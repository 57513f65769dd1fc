//! Export and import of tables between stores.
//!
//! ```text
//! part = for each row: key length u32 ‖ key ‖ value length u32 ‖ value
//! ```

use crate::{
    error::{DamageKind, StoreError},
    record::RecordId,
    store::Store,
    tables::{self, ROW_PREFIX},
    view::StoreView,
};
use medproof_core::{
    encoding::{DecodeError, Reader},
    log::LeafIndex,
};

/// Returns the application's own name for an exported table (see [`StoreView::export`]). Returns `None` for built-in
/// tables.
pub fn named_table(table: &str) -> Option<&str> {
    table.strip_prefix(ROW_PREFIX)
}

impl StoreView {
    /// Exports the chain, the log, the state, the application-defined tables listed in `named`, and the events that
    /// `wants_event` accepts. The data is passed to `take` in parts of about 4 MiB, each with the name of its table.
    pub fn export<E: From<StoreError>>(
        &self,
        named: &[&str],
        wants_event: impl Fn(LeafIndex, &[u8]) -> bool,
        mut take: impl FnMut(&str, Vec<u8>) -> Result<(), E>,
    ) -> Result<(), E> {
        for table in self.layers().table_names() {
            if table == tables::UNDECIDED || named_table(table).is_some_and(|name| !named.contains(&name)) {
                continue;
            }
            let (mut part, mut take_error) = (Vec::new(), None);
            let read = self.layers().each_row(table, &mut |key, value| {
                let event = key.try_into().ok().filter(|_| table == tables::EVENT);
                if event.is_none_or(|index| wants_event(LeafIndex(u64::from_be_bytes(index)), value)) {
                    put_field(&mut part, key);
                    put_field(&mut part, value);
                }
                if part.len() >= PART_BYTES {
                    take_error = take(table, std::mem::take(&mut part)).err();
                }
                if take_error.is_some() { Err(StoreError::Stopped) } else { Ok(()) }
            });
            take_error.map_or_else(|| read.map_err(E::from), Err)?;
            if !part.is_empty() {
                take(table, part)?;
            }
        }
        Ok(())
    }
}

impl Store {
    /// Imports one part produced by [`StoreView::export`], without validating it. After the last part, reopen the store
    /// and validate it with [`Self::check`].
    pub fn import(&self, table: &str, part: &[u8]) -> Result<(), StoreError> {
        // An imported successor would let the author of the part replace the validators.
        if [tables::UNDECIDED, tables::WAL, tables::FEED, tables::SUCCESSOR].contains(&table) {
            return Err(StoreError::damaged(RecordId::Engine, DamageKind::Malformed));
        }
        self.fill(table, &mut |put| {
            let mut reader = Reader::new(part);
            while !reader.rest().is_empty() {
                let mut next =
                    || field(&mut reader).map_err(|_| StoreError::damaged(RecordId::Engine, DamageKind::Malformed));
                put(next()?, next()?)?;
            }
            Ok(())
        })
    }

    /// Copies application-defined tables from another store. A table is copied if `wants` returns true for its name.
    pub fn copy_rows(&self, from: &StoreView, wants: impl Fn(&str) -> bool) -> Result<(), StoreError> {
        for table in from.layers().table_names().into_iter().filter(|table| named_table(table).is_some_and(&wants)) {
            self.copy_table(from.layers(), table, &mut || {})?;
        }
        Ok(())
    }
}

/// Appends `bytes` with a length prefix.
pub fn put_field(out: &mut Vec<u8>, bytes: &[u8]) {
    out.extend_from_slice(&(bytes.len() as u32).to_be_bytes());
    out.extend_from_slice(bytes);
}

/// Reads a field written by [`put_field`].
pub fn field<'a>(reader: &mut Reader<'a>) -> Result<&'a [u8], DecodeError> {
    let len_bytes = reader.u32()?;
    reader.take(len_bytes as usize)
}

const PART_BYTES: usize = 4 << 20;
