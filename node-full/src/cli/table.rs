//! Tables with headings and aligned columns.

use super::output::Printer;
use jiff::{Timestamp, tz::TimeZone};
use medproof_basics::text::printable_name;
use unicode_width::UnicodeWidthStr;

/// Formats `rows` as a table. `headings` is the key of a localised phrase that lists the column headings, separated by
/// `|`.
pub(super) fn table<const N: usize>(
    output: &Printer,
    headings: &str,
    rows: impl IntoIterator<Item = [String; N]>,
) -> Vec<String> {
    let headings = output.phrase(headings, &[]).split('|').map(String::from).collect();
    let rows: Vec<Vec<String>> = [headings].into_iter().chain(rows.into_iter().map(Vec::from)).collect();
    let mut lines = align(&rows);
    if rows.len() == 1 {
        lines.push(output.phrase("word.no-rows", &[]));
    }
    lines
}

/// Formats a time to the minute, in this computer's time zone.
pub(super) fn local_time(time: Timestamp) -> String {
    TimeZone::system().to_datetime(time).strftime("%Y-%m-%d %H:%M").to_string()
}

/// Like [`local_time`], for Unix milliseconds.
pub(super) fn local_time_ms(time_ms: u64) -> String {
    local_time(i64::try_from(time_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok()).unwrap_or_default())
}

/// Pads each cell to the display width of its column.
pub(super) fn align(rows: &[Vec<String>]) -> Vec<String> {
    let rows: Vec<Vec<String>> = rows.iter().map(|row| row.iter().map(|cell| printable_name(cell)).collect()).collect();
    let width =
        |column| rows.iter().filter_map(|row| row.get(column)).map(|cell: &String| cell.width()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..rows.first().map_or(0, Vec::len)).map(width).collect();
    let pad = |(cell, width): (&String, &usize)| cell.clone() + &" ".repeat(width + 2 - cell.width());
    rows.iter().map(|row| row.iter().zip(&widths).map(pad).collect::<String>().trim_end().to_owned()).collect()
}
