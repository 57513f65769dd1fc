//! Detects codes that a spreadsheet corrupted by treating them as numbers. This is often visible only across a whole
//! column.

use crate::{
    cell::{Cell, RawRow},
    columns::ColumnLayout,
    error::{Code, ListError, Result},
    heading::ColumnKind,
};

/// The non-empty cells of a column, with their row numbers.
type ColumnCells<'a> = Vec<(u32, &'a Cell)>;

/// Rejects code columns that have lost digits, or may have. If the only evidence is that some text serials are shorter
/// than the rest, returns a note instead of an error.
pub(crate) fn check(columns: &ColumnLayout, rows: &[RawRow], is_typed: bool) -> Result<Option<ListError>> {
    let mut note = None;
    for field in [ColumnKind::Code, ColumnKind::Serial, ColumnKind::Lot] {
        let Some(index) = columns.find(field) else { continue };
        let cells = rows.iter().filter_map(|record| Some((record.number, record.cells.get(index)?)));
        let column: ColumnCells<'_> = cells.filter(|(_, cell)| !cell.is_empty()).collect();
        let cell_error = |code, (row, cell): (u32, &Cell)| {
            ListError::new(code).in_row(row).with("column", columns.name(field)).with("found", cell.display_text())
        };
        let shorter = first_too_short(&column).filter(|_| field == ColumnKind::Serial);
        let lost = first_rounded(&column).or_else(|| first_formatted(&column).filter(|_| !is_typed));
        let lost = lost.or(shorter.filter(|(_, cell)| matches!(cell, Cell::Number(_))));
        if let Some(cell) = lost {
            return Err(cell_error(Code::Rounded, cell));
        }
        note = note.or(shorter.filter(|_| !is_typed).map(|cell| cell_error(Code::NoteZeros, cell)));
    }
    Ok(note)
}

/// Returns the first number that a spreadsheet appears to have rounded to 15 digits. Rounding is suspected only if
/// every longer number in the column has nothing but zeros after its 15th digit.
fn first_rounded<'a>(column: &ColumnCells<'a>) -> Option<(u32, &'a Cell)> {
    let tail = |cell: &Cell| digits(cell).and_then(|digits| digits.get(15..).map(str::to_owned)).unwrap_or_default();
    let long = || column.iter().map(|(_, cell)| tail(cell)).filter(|tail| !tail.is_empty());
    let is_rounded = long().all(|tail| tail.bytes().all(|digit| digit == b'0'));
    let zeros: usize = long().map(|tail| tail.len()).sum();
    column.iter().find(|(_, cell)| !tail(cell).is_empty()).filter(|_| is_rounded && zeros >= MIN_ROUNDED_ZEROS).copied()
}

/// Returns the first number with a fraction (`1007.0`) or thousands separators (`1,007`), if the whole column fits that
/// format.
fn first_formatted<'a>(column: &ColumnCells<'a>) -> Option<(u32, &'a Cell)> {
    let text = |cell: &'a Cell| if let Cell::Text(text) = cell { &**text } else { "" };
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|c| c.is_ascii_digit());
    let has_fraction = |cell: &'a Cell| {
        text(cell).split_once('.').is_some_and(|(whole, rest)| is_digits(whole) && rest.trim_matches('0').is_empty())
    };
    let is_grouped = |cell: &'a Cell| {
        let mut groups = text(cell).split(',');
        let first = groups.next().unwrap_or_default();
        is_digits(first) && first.len() <= 3 && groups.all(|group| is_digits(group) && group.len() == 3)
    };
    let is_all = column.iter().all(|&(_, cell)| has_fraction(cell)) || column.iter().all(|&(_, cell)| is_grouped(cell));
    column.iter().find(|&&(_, cell)| text(cell).contains(['.', ','])).filter(|_| is_all).copied()
}

/// Returns the first number that is slightly shorter than most others, which suggests lost leading zeros.
fn first_too_short<'a>(column: &ColumnCells<'a>) -> Option<(u32, &'a Cell)> {
    let lengths: Vec<usize> =
        column.iter().map(|(_, cell)| digits(cell).map(|digits| digits.len())).collect::<Option<_>>()?;
    let longest = lengths.iter().copied().max()?;
    let full = lengths.iter().filter(|len| **len == longest).count();
    let is_padded = longest >= MIN_PADDED_DIGITS && full * 10 >= lengths.len() * 7;
    let index = lengths.iter().position(|len| *len < longest && *len + MAX_LOST_ZEROS >= longest)?;
    column.get(index).filter(|_| is_padded).copied()
}

/// Returns the cell's text if it consists only of digits.
fn digits(cell: &Cell) -> Option<String> {
    let text = cell.display_text();
    text.bytes().all(|c| c.is_ascii_digit()).then_some(text)
}

/// Minimum number of trailing zeros that indicates rounding. Fewer may occur by chance.
const MIN_ROUNDED_ZEROS: usize = 3;

/// Minimum length for the leading zero check. Shorter serials are usually sequential, so their lengths vary.
const MIN_PADDED_DIGITS: usize = 10;

/// Maximum number of leading zeros assumed to be lost.
const MAX_LOST_ZEROS: usize = 4;

#[cfg(test)]
mod tests {
    use super::*;

    fn found(column: &[Cell], look: for<'a> fn(&ColumnCells<'a>) -> Option<(u32, &'a Cell)>) -> Option<u32> {
        look(&(1..).zip(column).collect()).map(|(row, _)| row)
    }

    fn texts<const N: usize>(texts: [&str; N]) -> [Cell; N] {
        texts.map(Cell::text)
    }

    #[test]
    fn detects_corrupted_numbers_across_a_column() {
        assert_eq!(found(&texts(["1007.0", "18.0"]), first_formatted), Some(1));
        assert_eq!(found(&texts(["18", "1,007"]), first_formatted), Some(2));
        for genuine in [["18", "1007"], ["10.0", "10A"], ["1,007", "2,1"], ["1.5", "2.0"]] {
            assert_eq!(found(&texts(genuine), first_formatted), None, "{genuine:?}");
        }
        assert_eq!(
            found(&texts(["812345678901", "012345678901", "12345678901", "912345678901"]), first_too_short),
            Some(3)
        );
        assert_eq!(found(&texts(["1", "2", "10"]), first_too_short), None);
        assert_eq!(found(&texts(["812345678901", "A2345678901"]), first_too_short), None);
        assert_eq!(found(&texts(["81234567890123400000", "81234567890123500000"]), first_rounded), Some(1));
        assert_eq!(found(&texts(["81234567890123400000", "81234567890123500001"]), first_rounded), None);
    }
}
