//! Tracks the first damaged page.
//!
//! After one failed read, the engine fails every operation with a generic error. The original cause is recorded here so
//! that later errors can report it.

use crate::{
    error::{Fault, PageIndex, StoreError},
    record::Record,
};
use std::{error::Error, fmt, io, sync::OnceLock};

/// The first damaged page found in an open store.
#[derive(Debug, Default)]
pub(crate) struct Health(OnceLock<PageIndex>);

impl Health {
    /// Records a damaged page and returns the error for the engine to propagate.
    pub(super) fn damaged(&self, page: PageIndex) -> io::Error {
        let _ = self.0.set(page);
        io::Error::new(io::ErrorKind::InvalidData, Damage(page))
    }

    /// Converts an engine error that occurred while accessing `record` into a store error.
    pub(crate) fn blame(&self, error: impl Into<redb::Error>, record: Record) -> StoreError {
        match error.into() {
            redb::Error::Io(error) => match error.get_ref().and_then(|inner| inner.downcast_ref::<Damage>()) {
                Some(Damage(page)) => StoreError::damaged(record, Fault::Page(*page)),
                None => error.into(),
            },
            redb::Error::Corrupted(_) => StoreError::damaged(record, Fault::Malformed),
            redb::Error::DatabaseAlreadyOpen => StoreError::InUse,
            redb::Error::PreviousIo | redb::Error::DatabaseClosed => self.cause(record),
            other => StoreError::Io { kind: io::ErrorKind::Other, text: other.to_string() },
        }
    }

    /// Returns the damage that stopped the store, if known.
    fn cause(&self, record: Record) -> StoreError {
        self.0.get().map_or(StoreError::Stopped, |page| StoreError::damaged(record, Fault::Page(*page)))
    }
}

/// A page authentication failure, passed through the engine inside an I/O error.
#[derive(Debug)]
struct Damage(PageIndex);

impl fmt::Display for Damage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "page {} does not authenticate", self.0.0)
    }
}

impl Error for Damage {}
