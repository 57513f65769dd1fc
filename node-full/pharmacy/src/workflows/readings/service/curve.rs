//! Converts a log to readings.
//!
//! Each pair of consecutive measurements becomes one reading whose range includes both, as for EPCIS documents, so an
//! excursion is never understated. No reading spans a gap.

use super::{MINUTE_MS, periods::Periods};
use jiff::Timestamp;
use medproof_core::{header::UnixMillis, leaf::StorageLimits};
use medproof_lists::{MIN_GAP_MINUTES, TemperatureSample, TemperatureSpan};
use medproof_rules::body::TemperatureRangeOverTime as Reading;
use std::{collections::BTreeSet, ops::Range};

/// The temperatures of a log.
pub(super) struct Curve {
    /// The readings whose times are known, oldest first and without overlaps.
    timed: Vec<Reading>,
    /// The time that `timed` covers.
    covered: Periods,
    untimed: Vec<UntimedExcursion>,
}

/// An excursion of which a daily report gives only the length and the peak.
#[derive(Clone, Copy)]
struct UntimedExcursion {
    day: Reading,
    length_ms: u64,
    peak_ms: u64,
}

impl Curve {
    /// Joins sorted samples, and the parts of spans that lie in `window`.
    pub(super) fn new(samples: &[TemperatureSample], spans: &[TemperatureSpan], window: &Periods) -> Self {
        let mut timed = between(samples);
        let mut untimed = Vec::new();
        for span in spans {
            let Some(period) = window.within(period_ms(&span.period)).next() else { continue };
            let day = reading(period, span.min_millicelsius, span.max_millicelsius);
            match span.part {
                Some((minutes, peak)) => untimed.push(UntimedExcursion {
                    day,
                    length_ms: u64::from(minutes) * MINUTE_MS,
                    peak_ms: time_ms(peak),
                }),
                None => timed.push(day),
            }
        }
        Self { untimed, ..Self::of_readings(&timed) }
    }

    /// Joins the readings of several logs.
    pub(super) fn of_readings(readings: &[Reading]) -> Self {
        Self { covered: Periods::of_readings(readings), timed: flatten(readings), untimed: Vec::new() }
    }

    /// Returns the part of the curve that is outside `limits`.
    pub(super) fn outside(&self, limits: &StorageLimits) -> Self {
        let timed: Vec<_> = self.timed.iter().filter(|reading| reading.is_out_of_range(limits)).copied().collect();
        let untimed = self.untimed.iter().filter(|excursion| excursion.day.is_out_of_range(limits)).copied().collect();
        Self { covered: Periods::of_readings(&timed), timed, untimed }
    }

    /// Returns the readings for stock that was present during `stays`, oldest first.
    pub(super) fn readings(&self, stays: &Periods) -> Vec<Reading> {
        let timed = self
            .timed
            .iter()
            .flat_map(|whole| stays.within(whole.start.0..whole.end.0).map(|part| during(*whole, part)));
        flatten(&timed.chain(self.untimed.iter().flat_map(|excursion| excursion.place(stays))).collect::<Vec<_>>())
    }

    /// Returns the time that [`Self::readings`] covers.
    pub(super) fn periods(&self, stays: &Periods) -> Periods {
        let placed: Vec<_> = self.untimed.iter().flat_map(|excursion| excursion.place(stays)).collect();
        self.covered.intersection(stays).union(&Periods::of_readings(&placed))
    }

    /// Returns all of the time in `stays` at which the curve's temperatures may have occurred.
    pub(super) fn possible_periods(&self, stays: &Periods) -> Periods {
        let days = Periods::of_readings(self.untimed.iter().map(|excursion| &excursion.day));
        self.covered.intersection(stays).union(&days.intersection(stays))
    }
}

impl UntimedExcursion {
    /// Places the excursion in each stay of its day, as near to its peak as it fits.
    fn place(self, stays: &Periods) -> impl Iterator<Item = Reading> {
        stays.within(self.day.start.0..self.day.end.0).map(move |stay| {
            let length_ms = self.length_ms.min(stay.end - stay.start);
            let start = self.peak_ms.saturating_sub(length_ms / 2).clamp(stay.start, stay.end - length_ms);
            during(self.day, start..start + length_ms)
        })
    }
}

/// Converts a period. A single moment lasts one millisecond.
pub(super) fn period_ms(period: &Range<Timestamp>) -> Range<u64> {
    time_ms(period.start)..time_ms(period.end).max(time_ms(period.start) + 1)
}

/// Builds a reading from temperatures in 0.001 °C, rounding outwards.
pub(super) const fn reading(period: Range<u64>, min: i32, max: i32) -> Reading {
    Reading {
        start: UnixMillis(period.start),
        end: UnixMillis(period.end),
        lowest_decicelsius: min.div_euclid(100) as i16,
        highest_decicelsius: (max + 99).div_euclid(100) as i16,
    }
}

/// Splits readings where they overlap. Each part gets the extremes of all readings that cover it.
pub(super) fn flatten(readings: &[Reading]) -> Vec<Reading> {
    let mut edges: Vec<_> = readings
        .iter()
        .enumerate()
        .flat_map(|(id, reading)| [(reading.start, id, reading), (reading.end, id, reading)])
        .collect();
    edges.sort_unstable_by_key(|(time, ..)| *time);
    let mut open = BTreeSet::new();
    let mut flat = Vec::with_capacity(readings.len());
    for (&(start, id, reading), &(end, ..)) in edges.iter().zip(edges.iter().skip(1)) {
        for temperature in [reading.lowest_decicelsius, reading.highest_decicelsius] {
            if start == reading.start {
                open.insert((temperature, id));
            } else {
                open.remove(&(temperature, id));
            }
        }
        if let (true, Some(lowest), Some(highest)) = (start < end, open.first(), open.last()) {
            flat.push(Reading { start, end, lowest_decicelsius: lowest.0, highest_decicelsius: highest.0 });
        }
    }
    flat
}

/// Returns the readings between sorted samples.
fn between(samples: &[TemperatureSample]) -> Vec<Reading> {
    let point = |same: &[TemperatureSample]| {
        let (lowest, highest) = same.first().zip(same.last())?;
        Some(reading(period_ms(&(lowest.time..lowest.time)), lowest.millicelsius, highest.millicelsius))
    };
    let points: Vec<_> = samples.chunk_by(|one, next| one.time == next.time).filter_map(point).collect();
    let mut steps: Vec<_> =
        points.iter().zip(points.iter().skip(1)).map(|(one, next)| next.start.0 - one.start.0).collect();
    steps.sort_unstable();
    let median = steps.get(steps.len().saturating_sub(1) / 2).copied().unwrap_or(0);
    let max_step = (GAP_STEPS * median).max(u64::from(MIN_GAP_MINUTES) * MINUTE_MS);
    let mut readings = Vec::with_capacity(points.len());
    for run in points.chunk_by(|one, next| next.start.0 - one.start.0 <= max_step) {
        if let [single] = run {
            readings.push(*single);
        }
        readings.extend(run.iter().zip(run.iter().skip(1)).map(|(one, next)| Reading {
            start: one.start,
            end: next.start,
            lowest_decicelsius: one.lowest_decicelsius.min(next.lowest_decicelsius),
            highest_decicelsius: one.highest_decicelsius.max(next.highest_decicelsius),
        }));
    }
    readings
}

const fn during(reading: Reading, period: Range<u64>) -> Reading {
    Reading { start: UnixMillis(period.start), end: UnixMillis(period.end), ..reading }
}

fn time_ms(time: Timestamp) -> u64 {
    u64::try_from(time.as_millisecond()).unwrap_or(0)
}

/// A gap is longer than this many of the logger's usual intervals, and longer than [`MIN_GAP_MINUTES`].
const GAP_STEPS: u64 = 3;
