//! Rate limits for gossip messages other than blocks, such as pending events.

use arc_malachitebft_app::types::PeerId;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

/// A rate limiter that counts each peer's gossip messages and bytes in one-second windows.
#[derive(Debug)]
pub(crate) struct GossipRateLimiter {
    since: Instant,
    delivered: BTreeMap<PeerId, (usize, usize)>,
}

impl GossipRateLimiter {
    pub(crate) fn new() -> Self {
        Self { since: Instant::now(), delivered: BTreeMap::new() }
    }

    /// Counts a message of `len_bytes` from `peer` and returns true if it is within the limits.
    pub(crate) fn admits(&mut self, peer: PeerId, len_bytes: usize) -> bool {
        if self.since.elapsed() >= Duration::from_secs(1) {
            *self = Self::new();
        }
        let (count, sum) = self.delivered.entry(peer).or_default();
        *count += 1;
        *sum = sum.saturating_add(len_bytes);
        len_bytes <= MAX_MESSAGE_BYTES && *count <= MAX_PER_SECOND && *sum <= MAX_BYTES_PER_SECOND
    }
}

/// Maximum size of a gossip message, equal to the capacity of one block.
pub const MAX_MESSAGE_BYTES: usize = 8 * 1024 * 1024;

const MAX_PER_SECOND: usize = 5_000;
const MAX_BYTES_PER_SECOND: usize = 32 * 1024 * 1024;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_the_rate_per_peer() {
        let peer = |number: u8| PeerId::from_bytes(&[&[0, 36, 8, 1, 18, 32], &[number; 32][..]].concat());
        let (one, other) = (peer(1).expect("an id"), peer(2).expect("an id"));
        let mut meter = GossipRateLimiter::new();
        assert!(!meter.admits(one, MAX_MESSAGE_BYTES + 1));
        let admitted = (0..2 * MAX_PER_SECOND).filter(|_| meter.admits(one, 1)).count();
        // The limiter's one-second window might reset during the test, so accept a range.
        assert!((MAX_PER_SECOND - 1..=2 * MAX_PER_SECOND - 2).contains(&admitted), "{admitted}");
        assert!(meter.admits(other, 1));
    }
}
