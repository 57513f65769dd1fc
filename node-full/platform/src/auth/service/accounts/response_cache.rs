//! A short-lived cache for responses that contain secrets. A retried request gets the same response, and nothing is
//! created twice.

use medproof_basics::error::Result;
use medproof_core::hash::Digest;
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// An in-memory cache of responses, keyed by the request's idempotency digest.
pub(super) struct ResponseCache<T>(Mutex<HashMap<[u8; 32], (Instant, T)>>);

impl<T: Clone> ResponseCache<T> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    /// Returns the cached response for the idempotency digest `call`, or else awaits `response` and caches it. Requests
    /// without an idempotency key are never cached.
    pub(super) async fn get_or_create(&self, call: &Digest, response: impl Future<Output = Result<T>>) -> Result<T> {
        let before = self.recent().get(&call.0).map(|(_, response)| response.clone());
        if let Some(response) = before {
            return Ok(response);
        }
        let response = response.await?;
        if *call != Digest::ZERO {
            self.recent().insert(call.0, (Instant::now(), response.clone()));
        }
        Ok(response)
    }

    fn recent(&self) -> MutexGuard<'_, HashMap<[u8; 32], (Instant, T)>> {
        let mut recent = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        recent.retain(|_, (response, _)| response.elapsed() < CACHE_TTL);
        recent
    }
}

const CACHE_TTL: Duration = Duration::from_secs(600);
