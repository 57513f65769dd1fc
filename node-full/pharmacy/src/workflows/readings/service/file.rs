//! Converts a logger's file to readings.
//!
//! Each pair of consecutive measurements becomes one reading whose range includes both, as for EPCIS documents, so an
//! excursion is never understated. No reading spans a gap.

use super::MINUTE_MS;
use crate::workflows::readings::types::ReadingsImport;
use base64::{Engine, engine::general_purpose::STANDARD};
use jiff::{Timestamp, civil::DateTime, tz::TimeZone};
use medproof_core::header::UnixMillis;
use medproof_lists::{
    Code as ListCode, DateOrder, LoggerOptions, TemperatureSample, TemperatureUnit, read_temperatures, time_zone,
};
use medproof_platform::api::{invalid, invalid::to_node_error, problem::Problem};
use medproof_rules::body::TemperatureRangeOverTime;

/// The contents of a logger's file.
pub(super) struct LoggerFile {
    pub(super) measurements: usize,
    /// The readings, oldest first.
    pub(super) readings: Vec<TemperatureRangeOverTime>,
    pub(super) skipped_rows: Vec<u32>,
    /// The length of each gap.
    pub(super) gaps_ms: Vec<u64>,
}

impl LoggerFile {
    pub(super) fn read(request: &ReadingsImport) -> Result<Self, Problem> {
        let mut options = LoggerOptions::default();
        options.zone = parsed("zone", request.zone.as_deref(), "invalid.zone", time_zone)?;
        options.dates = parsed("dates", request.dates.as_deref(), "invalid.date-order", DateOrder::from_name)?;
        options.unit = parsed("unit", request.unit.as_deref(), "invalid.temperature-unit", TemperatureUnit::from_name)?;
        options.column.clone_from(&request.column);
        let time =
            |name, text: Option<&str>| parsed(name, text, "invalid.time", |text| moment(text, options.zone.as_ref()));
        let since = time("since", request.since.as_deref())?.unwrap_or(Timestamp::MIN);
        let until = time("until", request.until.as_deref())?.unwrap_or(Timestamp::MAX);
        let bytes = STANDARD.decode(&request.file).map_err(|_| invalid::parameter("file").because("invalid.base64"))?;
        let mut log = read_temperatures(&bytes, &options).map_err(|error| to_node_error(&error))?;
        log.samples.retain(|sample| (since..=until).contains(&sample.time));
        if log.samples.is_empty() {
            return Err(Problem::new(ListCode::LoggerEmpty));
        }
        let (readings, gaps_ms) = readings(&log.samples);
        Ok(Self { measurements: log.samples.len(), readings, skipped_rows: log.skipped_rows, gaps_ms })
    }
}

fn parsed<T>(
    name: &str,
    text: Option<&str>,
    cause: &'static str,
    parse: impl FnOnce(&str) -> Option<T>,
) -> Result<Option<T>, Problem> {
    text.map(|text| parse(text).ok_or_else(|| invalid::value(name, text, cause))).transpose()
}

fn moment(text: &str, zone: Option<&TimeZone>) -> Option<Timestamp> {
    // Require a time of day, because `until` with a date alone would silently drop that day.
    let local = || zone?.to_timestamp(text.parse::<DateTime>().ok().filter(|_| text.contains(':'))?).ok();
    text.parse().ok().or_else(local)
}

/// Returns the readings between the sorted `samples`, and the lengths of the gaps.
fn readings(samples: &[TemperatureSample]) -> (Vec<TemperatureRangeOverTime>, Vec<u64>) {
    let points: Vec<_> = samples.chunk_by(|one, next| one.time == next.time).filter_map(point).collect();
    let steps = || points.iter().zip(points.iter().skip(1)).map(|(one, next)| next.start.0 - one.start.0);
    let mut sorted_steps: Vec<u64> = steps().collect();
    sorted_steps.sort_unstable();
    let median = sorted_steps.get(sorted_steps.len().saturating_sub(1) / 2).copied().unwrap_or(0);
    let max_step = MIN_GAP_MS.max(GAP_STEPS * median);
    let mut readings = Vec::with_capacity(points.len());
    for run in points.chunk_by(|one, next| next.start.0 - one.start.0 <= max_step) {
        if let [single] = run {
            readings.push(*single);
        }
        readings.extend(run.iter().zip(run.iter().skip(1)).map(|(one, next)| TemperatureRangeOverTime {
            start: one.start,
            end: next.start,
            lowest_decicelsius: one.lowest_decicelsius.min(next.lowest_decicelsius),
            highest_decicelsius: one.highest_decicelsius.max(next.highest_decicelsius),
        }));
    }
    (readings, steps().filter(|step| *step > max_step).collect())
}

/// Converts the sorted samples of one moment to a reading of one millisecond, rounding outwards.
fn point(samples: &[TemperatureSample]) -> Option<TemperatureRangeOverTime> {
    let (lowest, highest) = (samples.first()?, samples.last()?);
    let start = u64::try_from(lowest.time.as_millisecond()).ok()?;
    Some(TemperatureRangeOverTime {
        start: UnixMillis(start),
        end: UnixMillis(start + 1),
        lowest_decicelsius: lowest.millicelsius.div_euclid(100).try_into().ok()?,
        highest_decicelsius: (highest.millicelsius + 99).div_euclid(100).try_into().ok()?,
    })
}

/// A gap is longer than this many of the logger's usual intervals, and longer than [`MIN_GAP_MS`].
const GAP_STEPS: u64 = 3;
const MIN_GAP_MS: u64 = 30 * MINUTE_MS;
