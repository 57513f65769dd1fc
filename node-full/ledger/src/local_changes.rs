//! Notifications of changes that are in no block.

use medproof_core::identity::MemberId;
use std::{
    collections::HashSet,
    mem,
    sync::{Mutex, PoisonError},
};
use tokio::sync::Notify;

/// The changes that the background task has not taken yet. Repeated changes count once.
#[derive(Debug, Default)]
pub struct LocalChanges {
    pending: Mutex<HashSet<(MemberId, LocalChange)>>,
    notify: Notify,
}

/// The data that has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::exhaustive_enums, reason = "a new kind of change must be handled")]
pub enum LocalChange {
    /// Stock without serials, or a reorder level.
    Stock,
    /// An outside order, a receipt that was booked on an order, or a trade document.
    Orders,
    /// A node contract or one of its proposals.
    Contracts,
}

impl LocalChanges {
    /// Notes a change that has been stored.
    pub fn note(&self, member: MemberId, change: LocalChange) {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner).insert((member, change));
        self.notify.notify_one();
    }

    /// Removes and returns all changes.
    pub fn take(&self) -> HashSet<(MemberId, LocalChange)> {
        mem::take(&mut *self.pending.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Waits for a change since the last wait.
    pub async fn wait(&self) {
        self.notify.notified().await;
    }
}
