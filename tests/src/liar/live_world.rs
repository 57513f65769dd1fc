//! Adds blocks to the lying node's chains as time passes, but avoids doing so while a client is checking a scan.

use super::LyingNodeChains;
use std::sync::Arc;

/// The minimum pause between requests, in ms, that allows a new block to be produced. It is longer than a test client's
/// request timeout.
const PAUSE_MS: u64 = 2_000;

/// The maximum age of the newest block, in ms. At this age, a new block is produced even if requests keep arriving. A
/// minute later, clients would consider the old block stale.
const MAX_BLOCK_AGE_MS: u64 = 240_000;

/// A [`LyingNodeChains`] that produces new blocks during pauses between client requests.
///
/// A client queries all nodes at once, and can detect a fork only from two headers of the same height. If a new block
/// were produced between those requests, the forked header would merely look older.
#[derive(Debug)]
pub struct BlockProducingChains {
    world: Arc<LyingNodeChains>,
    last_request_ms: u64,
}

impl BlockProducingChains {
    /// Wraps a [`LyingNodeChains`] that has not served any requests yet.
    pub fn new(world: LyingNodeChains) -> Self {
        Self { world: Arc::new(world), last_request_ms: 0 }
    }

    /// Returns the chains to serve for a request that arrives at `now_ms`, after adding a new block if one is due.
    pub fn at(&mut self, now_ms: u64) -> Arc<LyingNodeChains> {
        let is_pause = now_ms.saturating_sub(self.last_request_ms) >= PAUSE_MS;
        if is_pause || self.world.age_ms(now_ms) >= MAX_BLOCK_AGE_MS {
            Arc::make_mut(&mut self.world).advance(now_ms);
        }
        self.last_request_ms = now_ms;
        Arc::clone(&self.world)
    }
}
