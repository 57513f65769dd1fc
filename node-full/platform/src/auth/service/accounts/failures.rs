//! Rate limit for wrong passwords, per IP address. Correct passwords are not counted, so a whole hospital can share one
//! address.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// A leaky bucket per address. Unlike the middleware's limiter, it can be checked without consuming quota.
pub(super) struct AuthFailureLimiter {
    /// The time after which one failure is forgotten.
    interval: Duration,
    burst: u32,
    /// The time at which each address regains its full quota.
    empty_at: Mutex<HashMap<u64, Instant>>,
}

impl AuthFailureLimiter {
    /// Allows `per_minute` failures per minute, with a burst of half that number.
    pub(super) fn new(per_minute: u32) -> Self {
        let interval = Duration::from_secs(60) / per_minute.max(1);
        Self { interval, burst: (per_minute / 2).max(1), empty_at: Mutex::default() }
    }

    /// Refuses an address that has used up its quota.
    pub(super) fn check(&self, address: u64, now: Instant) -> Result {
        let level = self.lock().get(&address).map_or(Duration::ZERO, |empty| empty.saturating_duration_since(now));
        let wait = level.saturating_sub(self.interval * (self.burst - 1));
        if wait.is_zero() {
            Ok(())
        } else {
            Err(NodeError::new(Code::AccessLoginWait).with("seconds", wait.as_secs() + 1))
        }
    }

    /// Counts a wrong password.
    pub(super) fn count(&self, address: u64, now: Instant) {
        let mut empty_at = self.lock();
        empty_at.retain(|_, empty| *empty > now);
        *empty_at.entry(address).or_insert(now) += self.interval;
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<u64, Instant>> {
        self.empty_at.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_failures_use_the_quota_and_it_refills() {
        let (failures, start) = (AuthFailureLimiter::new(60), Instant::now());
        for _ in 0..30 {
            assert!((0..10).all(|_| failures.check(1, start).is_ok()));
            failures.count(1, start);
        }
        assert!(failures.check(1, start).is_err() && failures.check(2, start).is_ok());
        let later = start + Duration::from_secs(1);
        assert_eq!(failures.check(1, later), Ok(()));
        failures.count(1, later);
        assert!(failures.check(1, later).is_err());
    }
}
