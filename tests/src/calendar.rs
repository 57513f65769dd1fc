//! Dates for fixtures that run against the real clock, where a fixed date would eventually expire.

use medproof_core::identity::Day;
use std::{sync::LazyLock, time::UNIX_EPOCH};

/// Returns today's date in UTC. The value is cached on first use, so that fixtures do not change at midnight.
pub fn today() -> Day {
    static TODAY: LazyLock<Day> = LazyLock::new(|| {
        let seconds = UNIX_EPOCH.elapsed().expect("a clock after 1970").as_secs();
        Day(u32::try_from(seconds / 86_400).expect("a day"))
    });
    *TODAY
}

/// Returns the year in which the fixtures' lots expire: four years from now.
pub fn expiry_year() -> u32 {
    let has_begun = |year: &u32| Day::from_date(*year, 1, 1).is_some_and(|first| first <= today());
    (2000..).take_while(has_begun).last().expect("a clock after 2000") + 4
}

/// Returns 31 May of [`expiry_year`].
pub fn expiry_day() -> Day {
    Day::from_date(expiry_year(), 5, 31).expect("a date")
}

/// Formats [`expiry_day`] as `YYYY-MM-DD`.
pub fn expiry_date() -> String {
    format!("{}-05-31", expiry_year())
}

/// Formats [`expiry_day`] as `YYMMDD`, as in a GS1 code.
pub fn expiry_yymmdd() -> String {
    format!("{:02}0531", expiry_year() % 100)
}
