//! Calendar days. The conversions are those of Howard Hinnant's "chrono-compatible low-level date algorithms".

use crate::{FromValue, Value};
use alloc::format;
use core::{
    fmt,
    ops::{Add, Sub},
};

/// A day in UTC, counted from 1970-01-01. As a [`Value`] it is the text `YYYY-MM-DD`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Day(pub i64);

impl Day {
    /// Parses `YYYY-MM-DD`.
    pub fn parse(text: &str) -> Option<Self> {
        let (year, rest) = text.split_at_checked(text.len().checked_sub(6)?)?;
        let &[b'-', m1, m2, b'-', d1, d2] = rest.as_bytes() else { return None };
        if !(4..=8).contains(&year.len()) {
            return None;
        }
        let (year, month, day) = (digits(year.as_bytes())?, digits(&[m1, m2])?, digits(&[d1, d2])?);
        let march_year = year - i64::from(month <= 2);
        let (era, year_of_era) = (march_year.div_euclid(400), march_year.rem_euclid(400));
        let day_of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
        let day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
        Some(Self(era * DAYS_PER_ERA + day_of_era - EPOCH_OFFSET)).filter(|parsed| parsed.civil() == (year, month, day))
    }

    /// Returns the year, month and day of the month.
    pub const fn civil(self) -> (i64, i64, i64) {
        let days = self.0 + EPOCH_OFFSET;
        let (era, day_of_era) = (days.div_euclid(DAYS_PER_ERA), days.rem_euclid(DAYS_PER_ERA));
        let year_of_era = (day_of_era - day_of_era / 1_460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
        let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
        let months_since_march = (5 * day_of_year + 2) / 153;
        let month = (months_since_march + 2) % 12 + 1;
        (era * 400 + year_of_era + (month <= 2) as i64, month, day_of_year - (153 * months_since_march + 2) / 5 + 1)
    }
}

/// Adds a number of days.
impl Add<i64> for Day {
    type Output = Self;

    fn add(self, days: i64) -> Self {
        Self(self.0 + days)
    }
}

/// Counts the days between two days.
impl Sub for Day {
    type Output = i64;

    fn sub(self, earlier: Self) -> i64 {
        self.0 - earlier.0
    }
}

impl fmt::Display for Day {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (year, month, day) = self.civil();
        write!(formatter, "{year:04}-{month:02}-{day:02}")
    }
}

impl From<Day> for Value {
    fn from(day: Day) -> Self {
        Self::Text(format!("{day}"))
    }
}

impl FromValue for Day {
    fn from_value(value: Value) -> Option<Self> {
        if let Value::Text(text) = value { Self::parse(&text) } else { None }
    }
}

fn digits(text: &[u8]) -> Option<i64> {
    text.iter().try_fold(0, |number, digit| digit.is_ascii_digit().then(|| number * 10 + i64::from(digit - b'0')))
}

/// Number of days in 400 years.
const DAYS_PER_ERA: i64 = 146_097;
/// Number of days from 0000-03-01 to 1970-01-01.
const EPOCH_OFFSET: i64 = 719_468;
