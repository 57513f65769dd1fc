//! Cron-like query schedules, in the machine's time zone.

use jiff::{Timestamp, civil::Date, tz::TimeZone};
use medproof_core::header::UnixMillis;
use serde::{Deserialize, Serialize};

/// An EPCIS 2.0 schedule of seconds, minutes, hours, days and months. An omitted field normally matches any value.
/// However, if its time unit is smaller than that of every given field, it matches only its lowest value. For example,
/// `hour: 10` alone means 10:00:00 every day.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Schedule {
    #[serde(skip_serializing_if = "Option::is_none")]
    second: Option<ScheduleField>,
    #[serde(skip_serializing_if = "Option::is_none")]
    minute: Option<ScheduleField>,
    #[serde(skip_serializing_if = "Option::is_none")]
    hour: Option<ScheduleField>,
    #[serde(skip_serializing_if = "Option::is_none")]
    day_of_month: Option<ScheduleField>,
    #[serde(skip_serializing_if = "Option::is_none")]
    month: Option<ScheduleField>,
    #[serde(skip_serializing_if = "Option::is_none")]
    day_of_week: Option<ScheduleField>,
}

/// One field of a schedule, written as numbers and ranges: `5`, `1,15` or `[9-17]`. A JSON number is also accepted,
/// because some clients send one.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(from = "RawScheduleField")]
struct ScheduleField(String);

#[derive(Deserialize)]
#[serde(untagged, expecting = "a number or a string")]
enum RawScheduleField {
    Number(u8),
    Text(String),
}

/// A schedule expanded to lists of numbers.
struct ExpandedSchedule {
    months: Vec<i8>,
    days: Vec<i8>,
    weekdays: Vec<i8>,
    hours: Vec<i8>,
    minutes: Vec<i8>,
    seconds: Vec<i8>,
}

impl Schedule {
    /// Reads the schedule from a query's parameters. Returns `None` if there is none.
    pub fn of_parameters<'p>(find: impl Fn(&str) -> Option<&'p str>) -> Option<Self> {
        let field = |name| find(name).map(|text| ScheduleField(text.to_owned()));
        let schedule = Self {
            second: field("second"),
            minute: field("minute"),
            hour: field("hour"),
            day_of_month: field("dayOfMonth"),
            month: field("month"),
            day_of_week: field("dayOfWeek"),
        };
        (schedule != Self::default()).then_some(schedule)
    }

    /// Returns the first scheduled time after `now`, or `None` if the schedule is invalid or never fires.
    pub fn next(&self, now: UnixMillis, zone: &TimeZone) -> Option<UnixMillis> {
        let times = self.times()?;
        let now = Timestamp::from_millisecond(now.0.try_into().ok()?).ok()?;
        let mut day = zone.to_datetime(now).date();
        for _ in 0..MAX_LOOKAHEAD_DAYS {
            if let Some(time) = times.on(day, now, zone) {
                return time.as_millisecond().try_into().ok().map(UnixMillis);
            }
            day = day.tomorrow().ok()?;
        }
        None
    }

    fn times(&self) -> Option<ExpandedSchedule> {
        let fields = [&self.month, &self.day_of_month, &self.hour, &self.minute, &self.second];
        let finest = if self.day_of_week.is_some() { 1 } else { 0 };
        let finest = fields.iter().rposition(|field| field.is_some()).unwrap_or_default().max(finest);
        if *self == Self::default() {
            return None;
        }
        let numbers = |at: usize, first: i8, last: i8| match fields.get(at)? {
            Some(field) => field.numbers(first, last),
            None if at > finest => Some(vec![first]),
            None => Some((first..=last).collect()),
        };
        Some(ExpandedSchedule {
            months: numbers(0, 1, 12)?,
            days: numbers(1, 1, 31)?,
            weekdays: self.day_of_week.as_ref().map_or_else(|| Some((1..=7).collect()), |field| field.numbers(1, 7))?,
            hours: numbers(2, 0, 23)?,
            minutes: numbers(3, 0, 59)?,
            seconds: numbers(4, 0, 59)?,
        })
    }
}

impl ExpandedSchedule {
    /// Returns the first scheduled time on `day` that is after `now`.
    fn on(&self, day: Date, now: Timestamp, zone: &TimeZone) -> Option<Timestamp> {
        let is_day = self.months.contains(&day.month())
            && self.days.contains(&day.day())
            && self.weekdays.contains(&day.weekday().to_monday_one_offset());
        if !is_day {
            return None;
        }
        let hours = self.hours.iter().flat_map(|hour| self.minutes.iter().map(move |minute| (*hour, *minute)));
        let mut times = hours.flat_map(|(hour, minute)| self.seconds.iter().map(move |second| (hour, minute, *second)));
        times.find_map(|(hour, minute, second)| {
            let time = zone.to_timestamp(day.at(hour, minute, second, 0)).ok()?;
            (time > now).then_some(time)
        })
    }
}

impl ScheduleField {
    /// Returns the field's numbers in ascending order, or `None` if one is invalid.
    fn numbers(&self, first: i8, last: i8) -> Option<Vec<i8>> {
        let number = |text: &str| text.trim().parse().ok().filter(|number| (first..=last).contains(number));
        let mut numbers = Vec::new();
        for part in self.0.split(',') {
            let range = part.trim().strip_prefix('[').and_then(|range| range.strip_suffix(']'));
            match range.map(|range| range.split_once('-')) {
                None => numbers.push(number(part)?),
                Some(range) => {
                    let (from, to) = range?;
                    let (from, to) = (number(from)?, number(to)?);
                    numbers.extend(from..=to);
                }
            }
        }
        numbers.sort_unstable();
        numbers.dedup();
        (!numbers.is_empty()).then_some(numbers)
    }
}

impl From<RawScheduleField> for ScheduleField {
    fn from(raw: RawScheduleField) -> Self {
        Self(match raw {
            RawScheduleField::Number(number) => number.to_string(),
            RawScheduleField::Text(text) => text,
        })
    }
}

/// Number of days searched ahead. It covers the rarest schedule, 29 February on a given weekday, which can take 40
/// years to recur.
const MAX_LOOKAHEAD_DAYS: u32 = 41 * 366;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    /// Returns the next scheduled time after 10:00 on Monday 21 December 2026 in Shanghai.
    fn next(schedule: &str) -> Option<String> {
        let schedule: Schedule = serde_json::from_str(schedule).expect("a schedule");
        let zone = TimeZone::fixed(jiff::tz::offset(8));
        let now: Timestamp = "2026-12-21T10:00:00+08:00".parse().expect("a time");
        let next = schedule.next(UnixMillis(now.as_millisecond().try_into().expect("after 1970")), &zone)?;
        let next = Timestamp::from_millisecond(next.0.try_into().expect("a time")).expect("a time");
        Some(zone.to_datetime(next).to_string())
    }

    #[test]
    fn computes_the_next_scheduled_time() {
        for (schedule, expected) in [
            (r#"{"hour":"1","minute":"5"}"#, "2026-12-22T01:05:00"),
            (r#"{"hour":10}"#, "2026-12-22T10:00:00"),
            (r#"{"minute":"0,30"}"#, "2026-12-21T10:30:00"),
            (r#"{"second":"[10-12]"}"#, "2026-12-21T10:00:10"),
            (r#"{"dayOfWeek":"1"}"#, "2026-12-28T00:00:00"),
            (r#"{"dayOfMonth":"31","hour":"6"}"#, "2026-12-31T06:00:00"),
            (r#"{"month":"2"}"#, "2027-02-01T00:00:00"),
            (r#"{"month":"2","dayOfMonth":"29","dayOfWeek":"1"}"#, "2044-02-29T00:00:00"),
        ] {
            assert_eq!(next(schedule).as_deref(), Some(expected), "{schedule}");
        }
    }

    #[test]
    fn invalid_or_impossible_schedules_never_fire() {
        for schedule in [
            "{}",
            r#"{"month":"2","dayOfMonth":"30"}"#,
            r#"{"hour":"24"}"#,
            r#"{"hour":""}"#,
            r#"{"minute":"*/5"}"#,
            r#"{"minute":"[5]"}"#,
            r#"{"minute":"[9-5]"}"#,
        ] {
            assert_eq!(next(schedule), None, "{schedule}");
        }
    }
}
