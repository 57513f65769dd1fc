//! Exponential backoff after wrong passwords. Failures are counted per account name and IP address, so an attacker
//! cannot lock other users out.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

#[derive(Default)]
pub(super) struct LoginBackoff(Mutex<HashMap<(String, u64), FailedAttempts>>);

struct FailedAttempts {
    count: u32,
    last: Instant,
}

impl LoginBackoff {
    /// Fails if the backoff delay for this account name and IP address has not yet passed.
    pub(super) fn check(&self, name: &str, from: u64) -> Result {
        let wait = self.lock().get(&(name.to_owned(), from)).map_or(Duration::ZERO, FailedAttempts::remaining_delay);
        if wait.is_zero() {
            return Ok(());
        }
        Err(NodeError::new(Code::AccessLoginWait).with("seconds", wait.as_secs() + 1))
    }

    pub(super) fn count(&self, name: &str, from: u64, is_correct: bool) {
        let (mut entries, key) = (self.lock(), (name.to_owned(), from));
        if is_correct {
            entries.remove(&key);
            return;
        }
        entries.retain(|_, attempts| attempts.last.elapsed() < ENTRY_TTL);
        // If the table is full, do not track new names and addresses. An attacker cannot easily fill the table: that
        // would need failed logins under many names, and failed logins are rate-limited per IP address.
        if entries.len() < MAX_ENTRIES || entries.contains_key(&key) {
            let attempts = entries.entry(key).or_insert_with(|| FailedAttempts { count: 0, last: Instant::now() });
            (attempts.count, attempts.last) = (attempts.count.saturating_add(1), Instant::now());
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<(String, u64), FailedAttempts>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl FailedAttempts {
    /// Returns the remaining delay.
    fn remaining_delay(&self) -> Duration {
        let Some(beyond) = self.count.checked_sub(FREE_ATTEMPTS) else { return Duration::ZERO };
        let wait = Duration::from_secs(2) * 2_u32.saturating_pow(beyond.min(8));
        wait.min(MAX_DELAY).saturating_sub(self.last.elapsed())
    }
}

/// Number of failures allowed before the backoff starts, to tolerate typos.
const FREE_ATTEMPTS: u32 = 5;
const MAX_DELAY: Duration = Duration::from_secs(300);
const ENTRY_TTL: Duration = Duration::from_secs(900);
const MAX_ENTRIES: usize = 10_000;
