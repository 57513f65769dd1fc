//! What a store asks other servers for, because its own file does not hold it.

use crate::{error::StoreError, rows::KeyValue, view::View};
use medproof_core::header::Height;
use std::sync::Arc;

/// The servers of one store.
#[derive(Clone, Default)]
#[expect(clippy::exhaustive_structs, reason = "the caller names them")]
pub struct Remote {
    /// Holds some of the named tables.
    pub rows: Option<Arc<dyn RemoteRows>>,
    /// Holds the events that were moved out.
    pub events: Option<Arc<dyn RemoteEvents>>,
}

/// Named tables on another server.
pub trait RemoteRows: Send + Sync {
    /// Whether it holds this table.
    fn holds(&self, table: &str) -> bool;

    /// The rows whose keys begin with `prefix`, ascending, as they were after `view`'s newest block.
    fn under(&self, view: &View, table: &str, prefix: &[u8]) -> Result<Vec<KeyValue>, StoreError>;
}

/// Events on another server. The store compares each with its own log.
pub trait RemoteEvents: Send + Sync {
    /// The event at `place` in the block of `height`.
    fn event(&self, view: &View, height: Height, place: u32) -> Result<Vec<u8>, StoreError>;
}
