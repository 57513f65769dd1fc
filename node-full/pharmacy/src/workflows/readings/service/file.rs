//! Reads a logger's file with the options of a request.

use super::{
    MINUTE_MS,
    curve::{Curve, period_ms},
    periods::Periods,
};
use crate::workflows::readings::types::{LogImport, ReadingsImport, ReadingsImportResult, TemperaturePeriod};
use base64::{Engine, engine::general_purpose::STANDARD};
use jiff::{Timestamp, civil::DateTime, tz::TimeZone};
use medproof_basics::clock::format_time;
use medproof_core::header::UnixMillis;
use medproof_lists::{
    Code as ListCode, DateOrder, LoggerAlarm, LoggerOptions, MappedLog, OFF_SCALE_MILLICELSIUS, TemperatureLog,
    TemperatureUnit, read_log, time_zone,
};
use medproof_platform::api::{invalid, invalid::to_node_error, problem::Problem};
use medproof_rules::{Rule, body::TemperatureRangeOverTime};

/// The contents of a logger's file in the requested period.
pub(super) struct LoggerFile {
    pub(super) curve: Curve,
    /// The whole curve, oldest first. There is at least one reading.
    pub(super) readings: Vec<TemperatureRangeOverTime>,
    pub(super) range: TemperaturePeriod,
    /// The gaps, and the times at which a probe failed.
    pub(super) unknown: Periods,
    /// The times at which the temperature was beyond the sensor's range.
    pub(super) off_scale: Periods,
    pub(super) alarms: Vec<LoggerAlarm>,
    measurements: usize,
    skipped_rows: Vec<u32>,
    stated_zone: Option<String>,
}

/// Reads the file's columns and rows.
pub(super) fn read(request: &LogImport) -> Result<MappedLog, Problem> {
    let ReadingsImport { file, zone, dates, unit, column, .. } = &request.log;
    let mut options = LoggerOptions::default();
    options.zone = parsed("zone", zone.as_deref(), "invalid.zone", time_zone)?;
    options.dates = parsed("dates", dates.as_deref(), "invalid.date-order", DateOrder::from_name)?;
    options.unit = parsed("unit", unit.as_deref(), "invalid.temperature-unit", TemperatureUnit::from_name)?;
    options.column.clone_from(column);
    options.columns.clone_from(&request.columns);
    options.device.clone_from(&request.device);
    options.heading_row = request.heading_row;
    let bytes = STANDARD.decode(file).map_err(|_| invalid::parameter("file").because("invalid.base64"))?;
    Ok(read_log(&bytes, &options).map_err(|error| to_node_error(&error))?)
}

impl LoggerFile {
    /// Limits a log to the requested period. Refuses measurements after `now`.
    pub(super) fn new(mut log: TemperatureLog, request: &ReadingsImport, now: UnixMillis) -> Result<Self, Problem> {
        let zone = request.zone.as_deref().and_then(time_zone).or_else(|| log.zone.clone());
        let time = |name, text: Option<&str>| parsed(name, text, "invalid.time", |text| moment(text, zone.as_ref()));
        let since = time("since", request.since.as_deref())?.unwrap_or(Timestamp::MIN);
        let until = time("until", request.until.as_deref())?.unwrap_or(Timestamp::MAX);
        log.samples.retain(|sample| (since..=until).contains(&sample.time));
        log.spans.retain(|span| since < until && since < span.period.end && span.period.start < until);
        let starts = log.spans.iter().map(|span| span.period.start).chain(log.samples.last().map(|sample| sample.time));
        if let Some(last) =
            starts.max().map(|time| UnixMillis(period_ms(&(time..time)).start)).filter(|last| *last >= now)
        {
            return Err(Problem::new(Rule::ReadingFuture)
                .because("invalid.future-reading")
                .with("value", format_time(last)));
        }
        // The row for today covers only the time until now.
        let window = Periods::one(period_ms(&(since..until))).intersection(&Periods::one(0..now.0));
        let curve = Curve::new(&log.samples, &log.spans, &window);
        let readings = curve.readings(&Periods::always());
        let range = readings.iter().map(TemperaturePeriod::of).reduce(TemperaturePeriod::union);
        let range = range.ok_or_else(|| Problem::new(ListCode::LoggerEmpty))?;
        let gaps = Periods::one(range.start_ms..range.end_ms).without(&Periods::of_readings(&readings));
        let unknown = log
            .failures
            .iter()
            .map(period_ms)
            .collect::<Periods>()
            .intersection(&window)
            .union(&gaps)
            .union(&long_pauses(&log));
        log.alarms.retain(|alarm| window.overlaps(period_ms(&alarm.period)));
        Ok(Self {
            off_scale: off_scale(&readings),
            curve,
            readings,
            range,
            unknown,
            alarms: log.alarms,
            measurements: log.samples.len() + log.spans.len(),
            skipped_rows: log.skipped_rows,
            stated_zone: log.zone.map(|zone| Timestamp::UNIX_EPOCH.to_zoned_datetime(zone).strftime("%:Q").to_string()),
        })
    }

    /// Builds a log from a location's stored readings, unless it has none. Their gaps and alarms have been reported.
    pub(super) fn stored(readings: &[TemperatureRangeOverTime]) -> Option<Self> {
        let curve = Curve::of_readings(readings);
        let readings = curve.readings(&Periods::always());
        Some(Self {
            range: readings.iter().map(TemperaturePeriod::of).reduce(TemperaturePeriod::union)?,
            off_scale: off_scale(&readings),
            measurements: readings.len(),
            curve,
            readings,
            unknown: Periods::default(),
            alarms: Vec::new(),
            skipped_rows: Vec::new(),
            stated_zone: None,
        })
    }

    /// Returns all of the time that the file is about.
    pub(super) fn extent(&self) -> Periods {
        let alarms =
            self.alarms.iter().filter(|alarm| alarm.millicelsius.is_none()).map(|alarm| period_ms(&alarm.period));
        self.unknown.iter().chain(alarms).chain(std::iter::once(self.range.start_ms..self.range.end_ms)).collect()
    }

    /// Describes the file, before any stock is assessed.
    pub(super) fn summary(&self) -> ReadingsImportResult {
        ReadingsImportResult {
            measurements: self.measurements,
            recorded: 0,
            range: self.range,
            skipped: self.skipped_rows.len(),
            skipped_rows: self.skipped_rows.iter().copied().take(MAX_LISTED_ROWS).collect(),
            gaps: self.unknown.iter().count(),
            gap_minutes: (self.unknown.total_ms() + MINUTE_MS / 2) / MINUTE_MS,
            quarantined: Vec::new(),
            held_batches: Vec::new(),
            stated_zone: self.stated_zone.clone(),
            ends_outside: false,
            unread_columns: Vec::new(),
            stock: Vec::new(),
            alert: None,
        }
    }
}

fn off_scale(readings: &[TemperatureRangeOverTime]) -> Periods {
    let is_off_scale = |value: i16| i32::from(value.abs()) * 100 == OFF_SCALE_MILLICELSIUS;
    Periods::of_readings(
        readings.iter().filter(|it| is_off_scale(it.lowest_decicelsius) || is_off_scale(it.highest_decicelsius)),
    )
}

/// Returns the pauses that are gaps however rarely the log has a row, unless its extremes cover them.
fn long_pauses(log: &TemperatureLog) -> Periods {
    let steps = log.samples.iter().zip(log.samples.iter().skip(1)).map(|(one, next)| period_ms(&(one.time..next.time)));
    let pauses: Periods = steps.filter(|step| step.end - step.start > MAX_PAUSE_MS).collect();
    pauses.without(&log.spans.iter().map(|span| period_ms(&span.period)).collect())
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

const MAX_LISTED_ROWS: usize = 100;

/// The longest pause in a log that is kept once a day.
const MAX_PAUSE_MS: u64 = 36 * 60 * MINUTE_MS;
