//! Exponential backoff after wrong passwords. Failures are counted per name and address, so an attacker cannot lock
//! other users out.

use crate::api::{
    code::Code,
    fault::{Fault, Result},
};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

#[derive(Default)]
pub(super) struct Tries(Mutex<HashMap<(String, u64), Wrong>>);

struct Wrong {
    count: u32,
    last: Instant,
}

impl Tries {
    /// Fails if this name and address must still wait.
    pub(super) fn check(&self, name: &str, from: u64) -> Result {
        let wait = self.lock().get(&(name.to_owned(), from)).map_or(Duration::ZERO, Wrong::left);
        if wait.is_zero() {
            return Ok(());
        }
        Err(Fault::new(Code::AccessLoginWait).with("seconds", wait.as_secs() + 1))
    }

    pub(super) fn count(&self, name: &str, from: u64, is_right: bool) {
        let (mut tries, key) = (self.lock(), (name.to_owned(), from));
        if is_right {
            tries.remove(&key);
            return;
        }
        tries.retain(|_, wrong| wrong.last.elapsed() < KEPT);
        // Filling the table means trying many names rather than many passwords. The per-address quota limits that.
        if tries.len() < MOST || tries.contains_key(&key) {
            let wrong = tries.entry(key).or_insert_with(|| Wrong { count: 0, last: Instant::now() });
            (wrong.count, wrong.last) = (wrong.count.saturating_add(1), Instant::now());
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<(String, u64), Wrong>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Wrong {
    /// Returns the remaining delay.
    fn left(&self) -> Duration {
        let Some(beyond) = self.count.checked_sub(FREE) else { return Duration::ZERO };
        let wait = Duration::from_secs(2) * 2_u32.saturating_pow(beyond.min(8));
        wait.min(LONGEST).saturating_sub(self.last.elapsed())
    }
}

/// Number of failures allowed before the backoff starts, to tolerate typos.
const FREE: u32 = 5;
const LONGEST: Duration = Duration::from_secs(300);
const KEPT: Duration = Duration::from_secs(900);
const MOST: usize = 10_000;
