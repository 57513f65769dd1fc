//! Access to data that is held on remote servers instead of in the store file.

use crate::{error::StoreError, rows::KeyValue, view::StoreView};
use medproof_core::header::Height;
use std::sync::Arc;

/// The remote servers used by a store.
#[derive(Clone, Default)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct RemoteSources {
    /// The server that holds some of the caller's own tables.
    pub rows: Option<Arc<dyn RemoteRowReader>>,
    /// The server that holds the events that were moved out of the store file.
    pub events: Option<Arc<dyn RemoteEventReader>>,
}

/// Read access to application-defined tables that are held on a remote server.
pub trait RemoteRowReader: Send + Sync {
    /// Returns true if the server holds `table`.
    fn holds(&self, table: &str) -> bool;

    /// Returns the rows whose keys start with `prefix`, in ascending order, as of `view`'s newest block.
    fn under(&self, view: &StoreView, table: &str, prefix: &[u8]) -> Result<Vec<KeyValue>, StoreError>;
}

/// Read access to events held on a remote server. The store verifies each event against its own log.
pub trait RemoteEventReader: Send + Sync {
    /// Returns one event of the block at `height`, given the event's index within that block.
    fn event(&self, view: &StoreView, height: Height, place: u32) -> Result<Vec<u8>, StoreError>;
}
