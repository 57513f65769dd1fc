//! The node's clock.
//!
//! A demo chain can use simulated time, which starts in the past. Once the simulated time catches up with the wall
//! clock, the wall clock takes over. All other chains use the wall clock, guarded against forward jumps.

use crate::{
    code::Code,
    error::{NodeError, Result},
};
use jiff::tz::TimeZone;
use medproof_core::{header::UnixMillis, identity::Day};
use rustix::time::{ClockId, clock_gettime};
use std::{
    sync::{
        Arc, PoisonError, RwLock,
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
    /// The boot time against which a guarded clock detects jumps.
    trusted: Option<Arc<RwLock<BootTime>>>,
}

impl Clock {
    /// Returns the wall clock.
    pub const fn wall() -> Self {
        Self::shifted(0)
    }

    /// Returns a clock offset by `shift_ms`, for a demo chain.
    pub const fn shifted(shift_ms: i64) -> Self {
        Self { simulated_ms: None, shift_ms, trusted: None }
    }

    /// Returns a wall clock that ignores a forward jump of more than [`MAX_STEP_MS`]. It then counts on by the machine's
    /// uptime, until the wall clock is corrected or [`Self::trust`] is called.
    pub fn guarded() -> Self {
        Self { trusted: Some(Arc::new(RwLock::new(BootTime::current()))), ..Self::wall() }
    }

    /// Returns the boot time of a guarded clock.
    pub fn trusted_boot_time(&self) -> Option<BootTime> {
        self.trusted.as_ref().map(|trusted| *trusted.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// Sets the boot time of a guarded clock.
    pub fn trust(&self, boot_time: BootTime) {
        if let Some(trusted) = &self.trusted {
            *trusted.write().unwrap_or_else(PoisonError::into_inner) = boot_time;
        }
    }

    /// Returns a simulated clock for a demo chain. It stays at `start` until [`Self::set`] is called.
    pub fn injected(start: UnixMillis) -> Self {
        Self { simulated_ms: Some(Arc::new(AtomicU64::new(start.0))), ..Self::wall() }
    }

    /// Returns the current time, in ms since 1970.
    pub fn now(&self) -> UnixMillis {
        if let Some(trusted) = self.trusted_boot_time() {
            let (wall, expected) = (wall_now(), trusted.now());
            return if wall.0 > expected.0.saturating_add_signed(MAX_STEP_MS) { expected } else { wall };
        }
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

/// The time at which the machine booted. Adding the uptime gives a clock that nobody can set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BootTime {
    /// The boot time in Unix ms.
    pub unix_ms: i64,
    /// Whether it was read from the wall clock during this boot. Otherwise it is a lower bound.
    pub is_measured: bool,
}

impl BootTime {
    /// Returns the boot time that the wall clock implies now.
    pub fn current() -> Self {
        Self::measured(Self::estimated(wall_now()).unix_ms)
    }

    /// Wraps a boot time that was measured earlier in this boot.
    pub const fn measured(unix_ms: i64) -> Self {
        Self { unix_ms, is_measured: true }
    }

    /// Returns the earliest possible boot time, given that `past` is not in the future.
    pub fn estimated(past: UnixMillis) -> Self {
        Self { unix_ms: (-uptime_ms()).saturating_add_unsigned(past.0), is_measured: false }
    }

    /// Returns this boot time plus the uptime.
    pub fn now(self) -> UnixMillis {
        UnixMillis(u64::try_from(self.unix_ms.saturating_add(uptime_ms())).unwrap_or(0))
    }

    /// Returns the size of the clock's jump from `earlier` to this boot time; negative if it was set back.
    pub const fn ms_after(self, earlier: Self) -> i64 {
        self.unix_ms.saturating_sub(earlier.unix_ms)
    }
}

/// Fails if the newest block's time is more than `tolerance_ms` ahead of `now`.
pub fn require_not_ahead(newest: UnixMillis, now: UnixMillis, tolerance_ms: u64) -> Result {
    if newest.0.saturating_sub(now.0) <= tolerance_ms {
        return Ok(());
    }
    Err(NodeError::new(Code::NodeChainAhead).with("found", format_second(newest)).with("known", format_second(now)))
}

/// Formats a timestamp for operators: to the second, in the machine's time zone.
pub fn format_second(time: UnixMillis) -> String {
    let time = jiff::Timestamp::from_millisecond(i64::try_from(time.0).unwrap_or(i64::MAX));
    let zoned = jiff::ZonedDateTime::new(time.unwrap_or(jiff::Timestamp::MAX), TimeZone::system());
    zoned.strftime("%F %T UTC%:z").to_string()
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

/// Returns the day that a timestamp has in `zone`.
pub fn day_in(zone: &TimeZone, time: UnixMillis) -> Day {
    let timestamp = i64::try_from(time.0).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    let offset_s = timestamp.map_or(0, |timestamp| zone.to_offset(timestamp).seconds());
    day_of(UnixMillis(time.0.saturating_add_signed(i64::from(offset_s) * 1_000)))
}

/// Returns the first moment of a day in `zone`.
pub fn start_of_day(zone: &TimeZone, day: Day) -> UnixMillis {
    let start = format_day(day).parse::<jiff::civil::Date>().and_then(|date| date.to_zoned_datetime(zone.clone()));
    UnixMillis(start.map_or(u64::MAX, |start| start.timestamp().as_millisecond().try_into().unwrap_or(0)))
}

/// Looks up a time zone by its name. Returns the system's for `None`.
pub fn time_zone(name: Option<&str>) -> Result<TimeZone> {
    let unknown = |cause| NodeError::new(Code::NodeTimeZone).with("cause", cause);
    name.map_or_else(|| Ok(TimeZone::system()), |name| TimeZone::get(name).map_err(unknown))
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

/// Returns the time since boot, including any time in suspend.
fn uptime_ms() -> i64 {
    #[cfg(target_os = "linux")]
    let uptime = clock_gettime(ClockId::Boottime);
    #[cfg(not(target_os = "linux"))]
    let uptime = clock_gettime(ClockId::Monotonic);
    uptime.tv_sec * 1_000 + uptime.tv_nsec / 1_000_000
}

/// The largest forward step that a guarded clock follows at once.
pub const MAX_STEP_MS: i64 = 60_000;

/// Clients give no verdict, by default, if a header is further ahead of their clock than this.
pub const FUTURE_TOLERANCE_MS: u64 = 30_000;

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
