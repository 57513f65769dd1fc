//! What was made for somebody and is told once: the same call gets it again for a while, and nothing is made twice.

use crate::api::fault::Result;
use medproof_core::hash::Digest;
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// By the calls' idempotency values, in memory alone.
pub(super) struct Once<T>(Mutex<HashMap<[u8; 32], (Instant, T)>>);

impl<T: Clone> Once<T> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    /// What the call made before, or else what `made` answers. A call without a key is a new one each time.
    pub(super) async fn make(&self, call: &Digest, made: impl Future<Output = Result<T>>) -> Result<T> {
        let before = self.recent().get(&call.0).map(|(_, made)| made.clone());
        if let Some(made) = before {
            return Ok(made);
        }
        let made = made.await?;
        if *call != Digest::ZERO {
            self.recent().insert(call.0, (Instant::now(), made.clone()));
        }
        Ok(made)
    }

    fn recent(&self) -> MutexGuard<'_, HashMap<[u8; 32], (Instant, T)>> {
        let mut recent = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        recent.retain(|_, (made, _)| made.elapsed() < KEPT);
        recent
    }
}

const KEPT: Duration = Duration::from_secs(600);
