//! Reads the text files that temperature loggers export.
//!
//! ```text
//! bytes ─ decode ─ layout: separator and columns ─ rows ─ order of day and month ─ time zone ─ samples
//! ```
//!
//! The time zone, the unit and the order of day and month are never guessed. Either the file shows them, or the caller
//! states them.

mod layout;
mod time;

pub use time::time_zone;

use crate::{
    date::DateOrder,
    decode,
    error::{Code, ListError, Result},
};
use jiff::{Timestamp, tz::TimeZone};
use layout::Layout;
use time::WrittenTime;

/// The facts that a logger's file may leave open.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct LoggerOptions {
    /// The zone of times for which the file states none.
    pub zone: Option<TimeZone>,
    /// The order of day, month and year.
    pub dates: Option<DateOrder>,
    /// The unit of temperatures for which the file states none.
    pub unit: Option<TemperatureUnit>,
    /// The heading of the temperature column, or its number counted from 1.
    pub column: Option<String>,
}

/// A unit of temperature.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TemperatureUnit {
    /// Degrees Celsius.
    Celsius,
    /// Degrees Fahrenheit.
    Fahrenheit,
}

/// The measurements in a logger's file.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TemperatureLog {
    /// The samples, oldest first. There is at least one.
    pub samples: Vec<TemperatureSample>,
    /// The numbers of the rows that have a time but no valid temperature, such as sensor errors.
    pub skipped_rows: Vec<u32>,
}

/// One measurement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct TemperatureSample {
    /// The time of the measurement.
    pub time: Timestamp,
    /// The temperature, in 0.001 °C.
    pub millicelsius: i32,
}

/// Reads a logger's file of at most [`MAX_LOGGER_BYTES`] and 100,000 rows.
pub fn read_temperatures(bytes: &[u8], options: &LoggerOptions) -> Result<TemperatureLog> {
    if bytes.len() > MAX_LOGGER_BYTES {
        return Err(ListError::new(Code::Large).with("most", MAX_LOGGER_BYTES >> 20));
    }
    if [&b"PK\x03"[..], b"%PDF", b"\xd0\xcf\x11\xe0"].iter().any(|start| bytes.starts_with(start)) {
        return Err(ListError::new(Code::LoggerColumns));
    }
    let (text, _) = decode::text(bytes)?;
    let layout = Layout::find(&text, options)?;
    let (mut times, mut temperatures, mut skipped_rows) = (Vec::new(), Vec::new(), Vec::new());
    for (line, row) in text.lines().zip(1_u32..).skip(layout.first_line) {
        let cells = layout.cells(line).map_err(|error| error.in_row(row))?;
        let written = layout.time_text(&cells);
        let temperature = layout.millicelsius(&cells).map_err(|error| error.in_row(row));
        match (WrittenTime::parse(row, &written), temperature) {
            (Some(time), Ok(Some(temperature))) => {
                times.push(time);
                temperatures.push(temperature);
            }
            (Some(_), Ok(None)) => skipped_rows.push(row),
            (Some(_), Err(error)) => return Err(error),
            (None, Ok(Some(_))) if written.contains(|c: char| c.is_ascii_digit()) => {
                return Err(ListError::new(Code::LoggerTime).in_row(row).with("found", written));
            }
            // An empty line, a repeated heading or a summary.
            (None, _) => {}
        }
        if times.len() + skipped_rows.len() > MAX_SAMPLES {
            return Err(ListError::new(Code::Rows).with("most", MAX_SAMPLES));
        }
    }
    if times.is_empty() {
        return Err(ListError::new(Code::LoggerEmpty));
    }
    let times = time::resolve(&times, options.dates, layout.zone.as_ref().or(options.zone.as_ref()))?;
    let samples = times.into_iter().zip(temperatures);
    let mut samples: Vec<_> = samples.map(|(time, millicelsius)| TemperatureSample { time, millicelsius }).collect();
    samples.sort_unstable();
    samples.dedup();
    Ok(TemperatureLog { samples, skipped_rows })
}

impl TemperatureUnit {
    /// Parses a unit such as `C`, `°F` or `celsius`.
    pub fn from_name(name: &str) -> Option<Self> {
        match name.trim().to_lowercase().trim_start_matches(['°', 'º', '˚', ' ']) {
            "c" | "℃" | "celsius" | "degc" => Some(Self::Celsius),
            "f" | "℉" | "fahrenheit" | "degf" => Some(Self::Fahrenheit),
            _ => None,
        }
    }

    /// Returns the unit that `text` mentions, unless it mentions both.
    fn mentioned_in(text: &str) -> Option<Self> {
        let text = text.to_lowercase().replace(['º', '˚'], "°").replace("° ", "°");
        let mentions = |marks: [&str; 6]| marks.iter().any(|mark| text.contains(mark));
        let is_celsius = mentions(["°c", "℃", "celsius", "(c)", "[c]", "摄氏"]);
        let is_fahrenheit = mentions(["°f", "℉", "fahrenheit", "(f)", "[f]", "华氏"]);
        (is_celsius != is_fahrenheit).then_some(if is_celsius { Self::Celsius } else { Self::Fahrenheit })
    }
}

/// Maximum size of a logger's file, in bytes.
pub const MAX_LOGGER_BYTES: usize = 8 << 20;

const MAX_SAMPLES: usize = 100_000;
