//! The node's clock.
//!
//! A demo chain can use simulated time, which starts in the past. Once the simulated time catches up with the wall
//! clock, the wall clock takes over. All other chains always use the wall clock.

use medproof_core::{header::UnixMillis, identity::Day};
use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::{SystemTime, UNIX_EPOCH},
};

/// The node's time source. Clones share the same time.
#[derive(Clone, Debug, Default)]
pub struct Clock {
    /// The simulated time; 0 means the wall clock.
    simulated_ms: Option<Arc<AtomicU64>>,
    /// The offset from the wall clock.
    shift_ms: i64,
}

impl Clock {
    /// Returns the wall clock.
    pub const fn wall() -> Self {
        Self::shifted(0)
    }

    /// Returns a clock offset by `shift_ms`, for a demo chain.
    pub const fn shifted(shift_ms: i64) -> Self {
        Self { simulated_ms: None, shift_ms }
    }

    /// Returns a simulated clock for a demo chain. It stays at `start` until [`Self::set`] is called.
    pub fn injected(start: UnixMillis) -> Self {
        Self { simulated_ms: Some(Arc::new(AtomicU64::new(start.0))), shift_ms: 0 }
    }

    /// Returns the current time, in ms since 1970.
    pub fn now(&self) -> UnixMillis {
        let injected = self.simulated_ms.as_ref().map_or(0, |ms| ms.load(Ordering::Acquire));
        UnixMillis(if injected == 0 { wall_now().0.saturating_add_signed(self.shift_ms) } else { injected })
    }

    /// Sets the time of a simulated clock. If `time` is not in the past, switches to the wall clock instead.
    pub fn set(&self, time: UnixMillis) {
        if let Some(ms) = &self.simulated_ms {
            let is_past = time.0 < wall_now().0;
            ms.store(if is_past { time.0 } else { 0 }, Ordering::Release);
        }
    }

    /// Switches a simulated clock to the wall clock.
    pub fn follow_wall(&self) {
        self.set(UnixMillis(u64::MAX));
    }
}

/// Formats a timestamp as RFC 3339.
pub fn format_time(time: UnixMillis) -> String {
    let ms = i64::try_from(time.0).unwrap_or(i64::MAX);
    jiff::Timestamp::from_millisecond(ms).map(|time| time.to_string()).unwrap_or_default()
}

/// Returns the UTC day of a timestamp.
pub const fn day_of(time: UnixMillis) -> Day {
    Day((time.0 / DAY_MS) as u32)
}

/// Formats a day as `YYYY-MM-DD`.
pub fn format_day(day: Day) -> String {
    let date =
        jiff::Span::new().try_days(i64::from(day.0)).and_then(|days| jiff::civil::date(1970, 1, 1).checked_add(days));
    date.map_or_else(|_| day.0.to_string(), |date| date.to_string())
}

fn wall_now() -> UnixMillis {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    UnixMillis(u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}

const DAY_MS: u64 = 86_400_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn injected_clock_is_fixed_until_it_reaches_the_present() {
        let clock = Clock::injected(UnixMillis(1_000));
        let same = clock.clone();
        assert_eq!(clock.now(), UnixMillis(1_000));
        clock.set(UnixMillis(5_000));
        assert_eq!(same.now(), UnixMillis(5_000));
        clock.follow_wall();
        assert!(same.now().0 > 1_700_000_000_000);
        Clock::wall().set(UnixMillis(1));
        assert!(Clock::wall().now().0 > 1_700_000_000_000);
    }
}
