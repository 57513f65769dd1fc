//! The store file together with the view that readers get.

use crate::{engine::Engine, error::StoreError, layers::Layers, remote::RemoteSources, view::StoreView};
use std::sync::{Arc, Mutex, PoisonError, RwLock};

/// The state that the store shares with its flush thread.
pub(crate) struct PublishedState {
    current: RwLock<StoreView>,
    /// Held while the next view is built, so that readers wait only for the exchange.
    publishing: Mutex<()>,
    pub(crate) engine: Engine,
}

impl PublishedState {
    /// Publishes the first view.
    pub(crate) fn new(engine: Engine, layers: Layers) -> Result<Self, StoreError> {
        let view = StoreView::open(layers, Arc::default(), RemoteSources::default())?;
        Ok(Self { current: RwLock::new(view), publishing: Mutex::default(), engine })
    }

    /// Returns the current view.
    pub(crate) fn view(&self) -> StoreView {
        self.current.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Publishes a view with changed layers or remote sources.
    pub(crate) fn publish(&self, change: impl FnOnce(&mut Layers, &mut RemoteSources)) -> Result<(), StoreError> {
        let _publishing = self.publishing.lock().unwrap_or_else(PoisonError::into_inner);
        // The old view outlives the exchange, so that its memory is not freed under the readers' lock.
        let old = self.view();
        let new = old.changed(change)?;
        *self.current.write().unwrap_or_else(PoisonError::into_inner) = new;
        Ok(())
    }

    /// Publishes the last commit of the store file.
    pub(crate) fn publish_file(&self) -> Result<(), StoreError> {
        let file = self.engine.snapshot()?;
        self.publish(|layers, _| layers.file = file)
    }
}
