//! A world that produces blocks over time, but never during a scan.

use super::ServedChains;
use std::sync::Arc;

/// The idle time before a block is produced, in ms. It is longer than a test client's request timeout.
const PAUSE_MS: u64 = 2_000;

/// The block age at which a new block is produced even without idle time, in ms. Clients would consider the block stale
/// a minute later.
const MAX_BLOCK_AGE_MS: u64 = 240_000;

/// A [`ServedChains`] that produces its blocks in the pauses between scans.
///
/// A client queries all nodes at once and detects a fork only from two headers of the same height. If a block came
/// between those requests, the forked header would merely look older.
#[derive(Debug)]
pub struct LiveChains {
    world: Arc<ServedChains>,
    last_request_ms: u64,
}

impl LiveChains {
    /// Wraps a world that has served no requests yet.
    pub fn new(world: ServedChains) -> Self {
        Self { world: Arc::new(world), last_request_ms: 0 }
    }

    /// Returns the world for a request that arrives at `now_ms`.
    pub fn at(&mut self, now_ms: u64) -> Arc<ServedChains> {
        let is_pause = now_ms.saturating_sub(self.last_request_ms) >= PAUSE_MS;
        if is_pause || self.world.age_ms(now_ms) >= MAX_BLOCK_AGE_MS {
            Arc::make_mut(&mut self.world).advance(now_ms);
        }
        self.last_request_ms = now_ms;
        Arc::clone(&self.world)
    }
}
