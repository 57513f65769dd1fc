//! A short-lived cache for responses that contain secrets. A retried request gets the same response, and nothing is
//! created twice.

use crate::api::fault::Result;
use medproof_core::hash::Digest;
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// Responses by idempotency value, held in memory only.
pub(super) struct Once<T>(Mutex<HashMap<[u8; 32], (Instant, T)>>);

impl<T: Clone> Once<T> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    /// Returns the cached response for `call`, or awaits `made`. Requests without an idempotency key are never cached.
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
