//! A world that goes on while clients ask, and stands still during one scan.

use super::World;
use std::sync::Arc;

/// How long nobody must have asked before a block is made, in ms. Longer than a test's client waits for an answer.
const PAUSE_MS: u64 = 2_000;

/// The age at which a block is made without such a pause, in ms. A minute later clients would call the newest one stale.
const OLDEST_MS: u64 = 240_000;

/// Makes its blocks in the pauses between scans.
///
/// A client asks all nodes at once, and sees a fork only in two headers of one height. With a block between those requests, the
/// forked header would be just an older one.
#[derive(Debug)]
pub struct Running {
    world: Arc<World>,
    asked_ms: u64,
}

impl Running {
    /// Nobody has asked yet.
    pub fn new(world: World) -> Self {
        Self { world: Arc::new(world), asked_ms: 0 }
    }

    /// The world from which to answer a request that comes at `now_ms`.
    pub fn at(&mut self, now_ms: u64) -> Arc<World> {
        let is_pause = now_ms.saturating_sub(self.asked_ms) >= PAUSE_MS;
        if is_pause || self.world.age_ms(now_ms) >= OLDEST_MS {
            Arc::make_mut(&mut self.world).go_on(now_ms);
        }
        self.asked_ms = now_ms;
        Arc::clone(&self.world)
    }
}
