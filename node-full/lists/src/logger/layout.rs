//! Finds the table in a logger's file, below its preamble, and reads the cells of its rows.

use super::{
    LoggerOptions, TemperatureUnit,
    time::{self, WrittenTime},
};
use crate::{
    cell::Cell,
    error::{Code, ListError, Result},
    limits::{MAX_CELL_BYTES, MAX_COLUMNS},
};
use jiff::tz::TimeZone;
use std::ops::RangeInclusive;

/// The position and the columns of the table.
pub(super) struct Layout {
    /// The index of the first line after the headings.
    pub(super) first_line: usize,
    /// The zone that the heading of the time states.
    pub(super) zone: Option<TimeZone>,
    separator: char,
    headings: Vec<String>,
    time: TimeColumns,
    temperature: usize,
    /// The unit of temperatures whose own row states none.
    unit: Option<TemperatureUnit>,
}

#[derive(Clone, Copy)]
struct TimeColumns {
    date: usize,
    /// The column of the time of day, unless the date's column includes it.
    clock: Option<usize>,
}

impl Layout {
    /// Finds the first row with a time that closely follows headings for a time and a temperature.
    pub(super) fn find(text: &str, options: &LoggerOptions) -> Result<Self> {
        let lines = text.lines().enumerate().take(MAX_PREAMBLE_LINES);
        let lines: Vec<_> = lines.filter(|(_, line)| line.len() <= MAX_CELL_BYTES && !line.trim().is_empty()).collect();
        for (at, (_, line)) in lines.iter().enumerate().filter(|(_, (_, line))| time::has_clock(line)) {
            let above = lines.get(..at).unwrap_or_default();
            for (heading_line, heading) in above.iter().rev().take(MAX_HEADING_DISTANCE) {
                for separator in SEPARATORS {
                    let headings = split(heading, separator);
                    let Some(time) = TimeColumns::find(&headings, &split(line, separator)) else { continue };
                    let Some(temperature) = temperature_column(&headings, options.column.as_deref())? else { continue };
                    if time.columns().any(|column| column == temperature) {
                        continue;
                    }
                    let zone = time.columns().find_map(|column| time::zone_in_heading(cell(&headings, column)));
                    let preamble = || above.iter().map(|(_, line)| *line).collect::<Vec<_>>().join("\n");
                    let units_row = above.last().map(|(_, line)| split(line, separator)).unwrap_or_default();
                    let unit = unit_in_heading(cell(&headings, temperature))
                        .or_else(|| unit_in_heading(cell(&units_row, temperature)))
                        .or(options.unit)
                        .or_else(|| TemperatureUnit::mentioned_in(&preamble()));
                    let first_line = heading_line + 1;
                    return Ok(Self { first_line, zone, separator, headings, time, temperature, unit });
                }
            }
        }
        Err(ListError::new(Code::LoggerColumns))
    }

    /// Splits a row. Fails if a decimal comma may have split a temperature in two.
    pub(super) fn cells(&self, line: &str) -> Result<Vec<String>> {
        let cells = split(line, self.separator);
        let width = self.headings.iter().rposition(|heading| !heading.is_empty()).map_or(0, |last| last + 1);
        let is_digits = |text: &str| !text.is_empty() && text.chars().all(|c| c.is_ascii_digit());
        let may_be_split = self.separator == ','
            && is_digits(cell(&cells, self.temperature).trim_start_matches('-'))
            && cell(&cells, self.temperature + 1).starts_with(|c: char| c.is_ascii_digit());
        match cells.iter().skip(width).find(|extra| may_be_split && !extra.is_empty()) {
            Some(extra) => Err(ListError::new(Code::Cells).with("found", extra)),
            None => Ok(cells),
        }
    }

    pub(super) fn time_text(&self, cells: &[String]) -> String {
        self.time.text(cells)
    }

    /// Returns a row's temperature in 0.001 °C, or `None` if the cell is empty or shows a sensor error.
    pub(super) fn millicelsius(&self, cells: &[String]) -> Result<Option<i32>> {
        let (written, heading) = (cell(cells, self.temperature), cell(&self.headings, self.temperature));
        // `>70` is the end of the sensor's range, and an asterisk marks an alarm.
        let text = written.trim_matches(['<', '>', '*', ' ']).replace(['−', '–', '－'], "-").replace([',', '．'], ".");
        let (number, suffix) = text.split_at(text.find(|c| !"+-.0123456789 ".contains(c)).unwrap_or(text.len()));
        // An error code such as `E01` has digits too. `(0.5)` and `about 9.5` are temperatures, and must not be dropped.
        let is_error_code = text.starts_with(char::is_alphabetic) && !text.contains('.');
        if is_error_code || text.starts_with('#') || !text.contains(|c: char| c.is_ascii_digit()) {
            return Ok(None);
        }
        let own_unit = TemperatureUnit::from_name(suffix);
        let number = number.trim().parse::<f64>().ok().filter(|_| suffix.is_empty() || own_unit.is_some());
        let number =
            number.ok_or_else(|| ListError::new(Code::Number).with("column", heading).with("found", written))?;
        let unit = own_unit.or_else(|| TemperatureUnit::from_name(cell(cells, self.temperature + 1))).or(self.unit);
        let celsius = match unit.ok_or_else(|| ListError::new(Code::LoggerUnit).with("column", heading))? {
            TemperatureUnit::Celsius => number,
            TemperatureUnit::Fahrenheit => (number - 32.0) / 1.8,
        };
        Ok(MEASURABLE_CELSIUS.contains(&celsius).then(|| (celsius * 1000.0).round() as i32))
    }
}

impl TimeColumns {
    /// Picks the columns whose headings name a date or time, and from which `row` yields both.
    fn find(headings: &[String], row: &[String]) -> Option<Self> {
        if headings.iter().any(|heading| WrittenTime::parse(0, heading).is_some()) {
            return None;
        }
        let is_time = |column: &usize| {
            let heading = cell(headings, *column).to_lowercase();
            TIME_WORDS.iter().any(|word| heading.contains(word)) && !has_word(&heading, &DURATION_WORDS)
        };
        let columns: Vec<usize> = (0..headings.len()).filter(is_time).collect();
        let date = columns.iter().copied().find(|column| WrittenTime::parse(0, cell(row, *column)).is_some())?;
        let clock = columns.into_iter().find(|column| time::is_clock_only(cell(row, *column)));
        (clock.is_some() || time::has_clock(cell(row, date))).then_some(Self { date, clock })
    }

    fn columns(self) -> impl Iterator<Item = usize> {
        self.clock.into_iter().chain([self.date])
    }

    fn text(self, cells: &[String]) -> String {
        let date = cell(cells, self.date);
        match self.clock.map(|clock| cell(cells, clock)) {
            // Without the mark, a row that lacks its time would be read as midnight.
            Some(clock) if !time::has_clock(clock) => format!("{} ?:{clock}", time::without_clock(date)),
            Some(clock) => format!("{} {clock}", time::without_clock(date)),
            None => date.to_owned(),
        }
    }
}

/// Returns the column that `chosen` names or, without a choice, the only column of measured temperatures.
fn temperature_column(headings: &[String], chosen: Option<&str>) -> Result<Option<usize>> {
    let is_match = |column: &usize| {
        let heading = cell(headings, *column).to_lowercase();
        if let Some(chosen) = chosen {
            return heading == chosen.trim().to_lowercase() || chosen.trim().parse() == Ok(column + 1);
        }
        let is_named =
            (has_word(&heading, &["temp", "温度"]) && heading != "temps") && !has_word(&heading, &["unit", "单位"]);
        (is_named || TemperatureUnit::mentioned_in(&heading).is_some()) && !has_word(&heading, &NOT_MEASURED_WORDS)
    };
    let columns: Vec<usize> = (0..headings.len()).filter(is_match).collect();
    if columns.len() > 1 {
        let names: Vec<_> =
            columns.iter().map(|column| format!("{} {}", column + 1, cell(headings, *column))).collect();
        return Err(ListError::new(Code::LoggerSensors).with("found", names.join("; ")));
    }
    Ok(columns.first().copied())
}

fn unit_in_heading(heading: &str) -> Option<TemperatureUnit> {
    TemperatureUnit::mentioned_in(heading).or_else(|| TemperatureUnit::from_name(heading.rsplit([' ', '_']).next()?))
}

/// Returns true if a word of `heading` starts with one of `stems`. Chinese stems match anywhere.
fn has_word(heading: &str, stems: &[&str]) -> bool {
    let starts_word = |stem: &str| heading.split(|c: char| !c.is_ascii_alphabetic()).any(|word| word.starts_with(stem));
    stems.iter().any(|stem| if stem.is_ascii() { starts_word(stem) } else { heading.contains(stem) })
}

/// Splits one line at the separators outside quotes. A CSV reader would let a stray quote in the preamble swallow the
/// lines after it.
fn split(line: &str, separator: char) -> Vec<String> {
    let mut is_quoted = false;
    let cells = line.split(|c| {
        is_quoted ^= c == '"';
        c == separator && !is_quoted
    });
    cells.take(MAX_COLUMNS).map(|text| Cell::text(text.trim().trim_matches('"')).display_text()).collect()
}

fn cell(cells: &[String], column: usize) -> &str {
    cells.get(column).map_or("", String::as_str)
}

const SEPARATORS: [char; 4] = ['\t', ';', ',', '|'];
const MAX_PREAMBLE_LINES: usize = 200;

/// Maximum number of lines from the headings to the first row. Units or a rule may come between them.
const MAX_HEADING_DISTANCE: usize = 3;

/// Loggers write values outside this range, such as -999, for a failed sensor.
const MEASURABLE_CELSIUS: RangeInclusive<f64> = -200.0..=200.0;

const TIME_WORDS: [&str; 9] = ["date", "datum", "time", "zeit", "heure", "temps", "日期", "时间", "时刻"];
const DURATION_WORDS: [&str; 8] = ["elapsed", "duration", "interval", "zone", "时区", "时长", "间隔", "持续"];

/// Words that mark a limit, a statistic or another quantity.
const NOT_MEASURED_WORDS: [&str; 26] = [
    "max", "min", "high", "low", "upper", "alarm", "limit", "range", "avg", "average", "mean", "mkt", "set", "status",
    "dew", "taupunkt", "最", "平均", "上限", "下限", "报警", "告警", "范围", "设定", "状态", "露点",
];
