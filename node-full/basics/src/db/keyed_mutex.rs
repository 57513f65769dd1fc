//! Asynchronous mutexes that exist only while somebody uses them.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError, Weak},
};

/// A mutex that may be held across `await`.
pub type AsyncMutex = Arc<tokio::sync::Mutex<()>>;

/// The mutexes in use, by name and key.
#[derive(Debug, Default)]
pub(super) struct KeyedMutexes(Mutex<HashMap<MutexKey, Weak<tokio::sync::Mutex<()>>>>);

type MutexKey = (&'static str, Vec<u8>);

impl KeyedMutexes {
    pub(super) fn get(&self, key: MutexKey) -> AsyncMutex {
        let mut in_use = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(mutex) = in_use.get(&key).and_then(Weak::upgrade) {
            return mutex;
        }
        in_use.retain(|_, mutex| mutex.strong_count() > 0);
        let mutex = AsyncMutex::default();
        in_use.insert(key, Arc::downgrade(&mutex));
        mutex
    }
}
