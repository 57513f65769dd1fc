//! Reads the list of trace codes that a hospital's system has uploaded to the insurer. Such lists also name patients, so
//! only two columns are read: the code and the flag for split packs.

use crate::{
    cell::{Cell, RawRow},
    columns::HEADING_SEARCH_ROWS,
    error::{Code, ListError, Result},
    heading::{ColumnKind, normalize},
    options::ListReadOptions,
    scan, table,
    value::code_text,
};
use std::collections::BTreeSet;

/// One code in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UploadedCode {
    /// The row's number.
    pub row: u32,
    /// The text in the code column.
    pub code: String,
    /// Whether a part of the pack was sold, if the list says so.
    pub is_split: Option<bool>,
}

/// Reads the codes. Rows without one are left out, because split packs may have none.
pub fn uploaded_codes(bytes: &[u8], options: &ListReadOptions) -> Result<Vec<UploadedCode>> {
    let rows = table(bytes, options)?.records;
    let (headings, column) = find_codes(&rows).ok_or_else(|| ListError::new(Code::NoCodes))?;
    let split_column = headings.and_then(|row| position(row, |name| is_listed(SPLIT_HEADINGS, name)));
    let name = headings.and_then(|row| row.cells.get(column)).map(Cell::display_text).unwrap_or_default();
    let mut codes = Vec::new();
    for row in rows.iter().filter(|row| headings.is_none_or(|headings| row.number > headings.number)) {
        let Some(cell) = row.cells.get(column).filter(|cell| !cell.is_empty()) else { continue };
        let text = code_text(cell).map_err(|error| error.in_row(row.number).with("column", &name))?;
        let flag = split_column.and_then(|column| row.cells.get(column)).filter(|cell| !cell.is_empty());
        let is_split = flag.map(split_flag).transpose().map_err(|error| error.in_row(row.number))?;
        codes.extend(codes_in(&text).map(|code| UploadedCode { row: row.number, code: code.to_owned(), is_split }));
    }
    Ok(codes)
}

/// Finds the row of headings, if there is one, and the column of codes.
fn find_codes(rows: &[RawRow]) -> Option<(Option<&RawRow>, usize)> {
    let top = || rows.iter().take(HEADING_SEARCH_ROWS);
    let is_heading = |name: &str| {
        is_listed("drugtraccodg", name)
            || (ColumnKind::from_heading(name) == Some(ColumnKind::Code) && !is_listed("code", name))
    };
    if let Some((row, column)) = top().find_map(|row| Some((row, position(row, is_heading)?))) {
        return Some((Some(row), column));
    }
    let is_code = |text: &str| codes_in(text).any(|code| scan::read(code).is_ok_and(|code| code.serial.is_some()));
    let columns: BTreeSet<_> = top().flat_map(|row| positions(row, is_code)).collect();
    let column = columns.first().copied().filter(|_| columns.len() == 1)?;
    let has_digits =
        |row: &RawRow| row.cells.get(column).is_some_and(|cell| cell.display_text().contains(char::is_numeric));
    Some((top().take_while(|row| !has_digits(row)).last(), column))
}

fn position(row: &RawRow, is_wanted: impl Fn(&str) -> bool) -> Option<usize> {
    positions(row, is_wanted).next()
}

fn positions(row: &RawRow, is_wanted: impl Fn(&str) -> bool) -> impl Iterator<Item = usize> {
    let cells = row.cells.iter().enumerate();
    cells.filter(move |(_, cell)| matches!(cell, Cell::Text(text) if is_wanted(text))).map(|(column, _)| column)
}

/// Splits a cell with several Chinese trace codes. Other codes may contain the separators.
fn codes_in(text: &str) -> impl Iterator<Item = &str> {
    let is_separator = |c: char| c.is_whitespace() || ",;|，；、".contains(c);
    let text = text.trim_start_matches('\'');
    let is_code = |part: &str| part.len() == TRACE_CODE_DIGITS && part.bytes().all(|byte| byte.is_ascii_digit());
    let is_list = text.split(is_separator).all(|part| part.is_empty() || is_code(part));
    text.split(move |c| is_list && is_separator(c)).filter(|part| !part.is_empty())
}

fn split_flag(cell: &Cell) -> Result<bool> {
    match cell.display_text() {
        text if is_listed("1 是 拆零 y yes true", &text) => Ok(true),
        text if is_listed("0 否 非拆零 未拆零 整盒 n no false", &text) => Ok(false),
        text => Err(ListError::new(Code::SplitFlag).with("found", text)),
    }
}

fn is_listed(words: &str, text: &str) -> bool {
    let text = normalize(text);
    words.split(' ').any(|word| word == text)
}

const SPLIT_HEADINGS: &str = "trdnflag 拆零 拆零标志 拆零标识 是否拆零 split splitflag splitpack";
const TRACE_CODE_DIGITS: usize = 20;
