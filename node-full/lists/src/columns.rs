//! Identifies each column's field from its heading or its contents.

use crate::{
    cell::{Cell, RawRow, RawTable},
    content,
    error::{Code, ListError, Result},
    heading::ColumnKind,
    options::ListReadOptions,
    value,
};

/// The detected meaning and display name of each column in a table.
#[derive(Debug)]
pub(crate) struct ColumnLayout {
    /// The field of each column.
    pub(crate) fields: Vec<ColumnKind>,
    /// Each column's name in messages: its heading or its letter.
    pub(crate) names: Vec<String>,
    /// The index of the heading row, if there is one.
    pub(crate) heading: Option<usize>,
    /// Unrecognized headings.
    pub(crate) unknown: Vec<String>,
}

impl ColumnLayout {
    /// Identifies the columns of a table.
    pub(crate) fn detect(table: &RawTable, options: &ListReadOptions) -> Result<Self> {
        let Some(index) = find_heading_row(&table.records) else {
            let fields = content::fields(&table.records, options)?;
            let names = (0..fields.len()).map(letter).collect();
            return Ok(Self { fields, names, heading: None, unknown: Vec::new() });
        };
        let (above, rest) = table.records.split_at(index);
        let Some((heading, rows)) = rest.split_first() else { return Err(ListError::new(Code::Empty)) };
        if let Some(data) = above.iter().find(|record| is_data(record, heading)) {
            return Err(ListError::new(Code::Above).in_row(data.number).with("heading", heading.number));
        }
        let names: Vec<String> = heading.cells.iter().zip(0..).map(|(cell, at)| name(cell, at)).collect();
        let known = heading.cells.iter().map(|cell| ColumnKind::from_heading(&cell.display_text()));
        let unknown = known.clone().zip(&heading.cells).filter(|(field, cell)| field.is_none() && !cell.is_empty());
        let unknown = unknown.map(|(_, cell)| cell.display_text()).collect();
        let mut fields: Vec<ColumnKind> = known.map(|field| field.unwrap_or(ColumnKind::Other)).collect();
        resolve_duplicates(&mut fields, &names, rows)?;
        Ok(Self { fields, names, heading: Some(index), unknown })
    }

    /// Returns the index of the column for `field`.
    pub(crate) fn find(&self, field: ColumnKind) -> Option<usize> {
        self.fields.iter().position(|known| *known == field)
    }

    /// Returns the name of the column for `field`, for use in messages.
    pub(crate) fn name(&self, field: ColumnKind) -> &str {
        self.find(field).and_then(|index| self.names.get(index)).map_or("", String::as_str)
    }
}

/// Returns the index of the row with the most recognized headings. In a tie, the first row wins. A row qualifies only
/// if one of its headings names a field that we import.
pub(crate) fn find_heading_row(records: &[RawRow]) -> Option<usize> {
    let mut best = (0, None);
    for (record, index) in records.iter().take(HEADING_SEARCH_ROWS).zip(0..) {
        let texts = record
            .cells
            .iter()
            .filter_map(|cell| if let Cell::Text(text) = cell { ColumnKind::from_heading(text) } else { None });
        let known: Vec<ColumnKind> = texts.collect();
        if known.len() > best.0 && known.iter().any(|field| *field != ColumnKind::Other) {
            best = (known.len(), Some(index));
        }
    }
    best.1
}

/// Returns true if a row above the headings holds data instead of a title.
pub(crate) fn is_data(record: &RawRow, heading: &RawRow) -> bool {
    let filled = |record: &RawRow| record.cells.iter().filter(|cell| !cell.is_empty()).count();
    match (filled(heading), filled(record)) {
        (1, 1) => record.cells.iter().any(|cell| {
            let text = cell.display_text();
            !text.is_empty() && text.bytes().any(|c| c.is_ascii_digit()) && text.bytes().all(|c| c.is_ascii_graphic())
        }),
        (columns, cells) => cells >= columns && columns > 1,
    }
}

/// Chooses between columns that map to the same field. If there are several product columns, uses the one with the most
/// valid product codes. If there are several name columns, uses the first. Other duplicates are errors, because we
/// would have to guess.
fn resolve_duplicates(fields: &mut [ColumnKind], names: &[String], rows: &[RawRow]) -> Result {
    for field in [
        ColumnKind::Product,
        ColumnKind::Code,
        ColumnKind::Pzn,
        ColumnKind::Lot,
        ColumnKind::Expiry,
        ColumnKind::Serial,
    ] {
        let indexes: Vec<usize> =
            fields.iter().zip(0..).filter(|(known, _)| **known == field).map(|(_, at)| at).collect();
        let [_, second, ..] = indexes.as_slice() else { continue };
        let codes = |index: usize| rows.iter().take(HEADING_SEARCH_ROWS).filter(|row| is_product(row, index)).count();
        let counts: Vec<usize> = indexes.iter().map(|index| codes(*index)).collect();
        let max_count = counts.iter().copied().max().unwrap_or_default();
        if field != ColumnKind::Product || counts.iter().filter(|count| **count == max_count).count() > 1 {
            let name = |index: Option<&usize>| index.and_then(|index| names.get(*index)).cloned().unwrap_or_default();
            return Err(ListError::new(Code::HeadingTwice)
                .with("column", name(indexes.first()))
                .with("other", name(Some(second))));
        }
        for (index, count) in indexes.iter().zip(counts) {
            if let Some(field) = fields.get_mut(*index).filter(|_| count < max_count) {
                *field = ColumnKind::Other;
            }
        }
    }
    Ok(())
}

fn is_product(record: &RawRow, index: usize) -> bool {
    record.cells.get(index).is_some_and(|cell| value::product(cell).is_ok())
}

fn name(heading: &Cell, index: usize) -> String {
    if heading.is_empty() { letter(index) } else { heading.display_text() }
}

/// Returns a column's spreadsheet letters: A to Z, then AA.
pub(crate) fn letter(index: usize) -> String {
    let last = u8::try_from(index % 26).map_or('?', |of_alphabet| char::from(b'A' + of_alphabet));
    let before = (index / 26).checked_sub(1).map(letter).unwrap_or_default();
    format!("{before}{last}")
}

/// Number of rows searched for headings.
pub(crate) const HEADING_SEARCH_ROWS: usize = 30;
