//! Parses text separated by tabs, semicolons, commas or vertical bars, with or without quotes.

use crate::{
    budget::TableSizeBudget,
    cell::{Cell, RawRow, RawTable, is_blank},
    error::{Code, ListError, Result},
    heading,
    limits::{MAX_CELL_BYTES, MAX_COLUMNS, MAX_LINES, MAX_SHEET_COLUMNS, TableLimits},
};
use csv::{ReaderBuilder, StringRecord};
use std::io::{Read, Take};

/// Parses text into a table.
pub(crate) fn table(text: &str, limits: TableLimits) -> Result<RawTable> {
    let (stated, text) = stated_separator(text);
    if text.split('\n').nth(MAX_LINES).is_some() || has_more_rows(text, limits.rows) {
        return Err(ListError::new(Code::Rows).with("most", limits.rows));
    }
    match stated.or_else(|| separator(text)) {
        Some(separator) => Ok(RawTable { records: records(text, separator, limits)?, ..RawTable::default() }),
        None => plain(text, limits),
    }
}

/// Returns true if the lines alone show that there are more than `max` rows, which is much faster than parsing them.
/// Stops counting at a line with an unpaired quote, where a cell may span several lines.
fn has_more_rows(text: &str, max: usize) -> bool {
    let whole_rows =
        text.split('\n').take_while(|line| line.len() < MAX_ROW_BYTES && line.matches('"').count().is_multiple_of(2));
    whole_rows.filter(|line| line.contains(char::is_alphanumeric)).nth(max).is_some()
}

/// Returns the separator from Excel's `sep=;` first line, if present, and the remaining text.
fn stated_separator(text: &str) -> (Option<u8>, &str) {
    let line = text.split('\n').next().unwrap_or_default();
    let stated = line
        .trim_matches('"')
        .strip_prefix("sep=")
        .and_then(|rest| rest.as_bytes().first())
        .filter(|byte| byte.is_ascii());
    (stated.copied(), if stated.is_some() { text.get(line.len()..).unwrap_or_default() } else { text })
}

/// Picks the separator that yields the most recognized headings or, failing that, a consistent column count.
fn separator(text: &str) -> Option<u8> {
    let mut best = (None, 0, 0);
    for separator in SEPARATORS {
        let sample = sample(text, separator);
        let headings =
            sample.iter().map(|record| heading::count(record.iter().take(MAX_COLUMNS))).max().unwrap_or_default();
        let columns = common_len(&sample);
        let is_used = sample.iter().any(|record| record.len() > 1);
        let found = if headings > 1 { (headings, columns) } else { (0, columns) };
        if is_used && (found.0 > 1 || found.1 > 1) && found > (best.1, best.2) {
            best = (Some(separator), found.0, found.1);
        }
    }
    best.0
}

/// Parses the first rows of a text using `separator`.
fn sample(text: &str, separator: u8) -> Vec<StringRecord> {
    let end = (0..=SAMPLE_BYTES.min(text.len())).rfind(|end| text.is_char_boundary(*end)).unwrap_or_default();
    let text = text.get(..end).unwrap_or_default();
    reader(text, separator).into_records().map_while(std::result::Result::ok).take(SAMPLE_ROWS).collect()
}

/// Returns the column count shared by at least 80% of the rows. Returns 0 if there is no such count, or if it is 1.
fn common_len(records: &[StringRecord]) -> usize {
    // Titles above at least two rows do not count.
    let titles = records.iter().take_while(|record| record.len() == 1).count();
    let records = records.get(titles..).filter(|rest| rest.len() > 1).unwrap_or(records);
    let widest = records.iter().map(StringRecord::len).max().unwrap_or_default();
    let alike = |len: usize| records.iter().filter(|record| record.len() == len).count();
    let all = records.len();
    (2..=widest.min(MAX_COLUMNS)).rev().find(|len| alike(*len) * 10 >= all * 8).unwrap_or_default()
}

fn records(text: &str, separator: u8, limits: TableLimits) -> Result<Vec<RawRow>> {
    let mut reader = reader(text, separator);
    let (mut records, mut record, mut inner_lines) = (Vec::new(), StringRecord::new(), 0);
    let mut budget = TableSizeBudget::new(limits);
    loop {
        // Bound each row before it is parsed, because every separator takes eight bytes of memory.
        reader.get_mut().set_limit(MAX_ROW_BYTES as u64);
        let mut bytes = record.into_byte_record();
        let has_row = reader.read_byte_record(&mut bytes).map_err(|_| ListError::new(Code::Kind))?;
        // Only a cut can split a character, and a cut row is refused.
        record = StringRecord::from_byte_record_lossy(bytes);
        let is_cut = reader.get_ref().limit() == 0;
        if !is_cut && !has_row {
            return Ok(records);
        }
        // Compute the row number that a spreadsheet would show, where a multi-line cell is still one row. Subtract one
        // more, because the reader is already past this row's line ending.
        inner_lines += record.as_slice().matches('\n').count() as u64;
        let line = reader.position().line().saturating_sub(inner_lines + u64::from(!is_cut));
        let number = u32::try_from(line).unwrap_or(u32::MAX);
        // An unclosed quote consumes the rest of the text, including the final line ending.
        let is_open = reader.position().byte() >= text.len() as u64
            && record.iter().next_back().is_some_and(|cell| cell.ends_with('\n'))
            && !text.trim_end_matches('\n').ends_with('"');
        let is_empty = record.as_slice().chars().all(is_blank);
        if record.len() > if is_empty { MAX_SHEET_COLUMNS } else { MAX_COLUMNS } {
            return Err(ListError::new(Code::Wide).with("most", MAX_COLUMNS).in_row(number));
        }
        let has_long_cell =
            record.as_slice().len() > MAX_CELL_BYTES && record.iter().any(|cell| cell.len() > MAX_CELL_BYTES);
        if is_cut || is_open || has_long_cell {
            return Err(ListError::new(Code::Quote).in_row(number + u32::from(is_open)));
        }
        if is_empty {
            continue;
        }
        budget.charge(record.len(), record.as_slice().len())?;
        push(&mut records, RawRow { number, cells: record.iter().map(Cell::text).collect() }, limits)?;
    }
}

/// Parses text as one value per line. Lines are not split, because a code may contain any separator character.
fn plain(text: &str, limits: TableLimits) -> Result<RawTable> {
    let mut records = Vec::new();
    for (line, number) in text.split('\n').zip(1..) {
        if line.len() > MAX_CELL_BYTES {
            return Err(ListError::new(Code::Quote).in_row(number));
        }
        let quoted = line.trim().strip_prefix('"').and_then(|line| line.strip_suffix('"'));
        let cell = match quoted {
            Some(inner) if !inner.is_empty() => Cell::text(&inner.replace("\"\"", "\"")),
            _ => Cell::text(line),
        };
        push(&mut records, RawRow { number, cells: vec![cell] }, limits)?;
    }
    Ok(RawTable { records, is_plain: true, ..RawTable::default() })
}

/// Adds a row, unless it is empty.
pub(crate) fn push(records: &mut Vec<RawRow>, record: RawRow, limits: TableLimits) -> Result {
    if record.is_empty() {
        return Ok(());
    }
    if records.len() >= limits.rows {
        return Err(ListError::new(Code::Rows).with("most", limits.rows));
    }
    records.push(record);
    Ok(())
}

fn reader(text: &str, separator: u8) -> csv::Reader<Take<&[u8]>> {
    ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator)
        .from_reader(text.as_bytes().take(u64::MAX))
}

const SEPARATORS: [u8; 4] = *b"\t;,|";

/// Maximum size of a row as it is written, with room for doubled quotes.
const MAX_ROW_BYTES: usize = 3 * MAX_COLUMNS * MAX_CELL_BYTES;

/// Number of rows sampled to detect the separator.
const SAMPLE_ROWS: usize = 200;
const SAMPLE_BYTES: usize = 2 << 20;
