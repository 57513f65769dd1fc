//! Notes about the parts of a file that an import does not use.

use crate::{
    cell::{RawRow, RawTable},
    columns::ColumnLayout,
    error::{Code, ListError, MAX_VALUE_CHARS},
    heading::ColumnKind,
    options::ListReadOptions,
    row::ParsedRow,
};
use medproof_core::identity::ProductCodeScheme;
use std::collections::BTreeMap;

/// The columns that have a field, but whose value some row could not use, with the first such row.
#[derive(Default)]
pub(crate) struct UnusedValues(BTreeMap<usize, u32>);

impl UnusedValues {
    /// Records the filled cells of `record` that did not become part of `row`.
    pub(crate) fn add(&mut self, columns: &ColumnLayout, record: &RawRow, row: &ParsedRow) {
        let has_code = columns.find(ColumnKind::Code).is_some();
        for (index, (field, cell)) in columns.fields.iter().zip(&record.cells).enumerate() {
            let is_used = match field {
                ColumnKind::Pzn => row.product.scheme() == ProductCodeScheme::Pzn,
                ColumnKind::Product => !has_code || row.product.scheme() != ProductCodeScheme::China,
                field if field.is_limit() => row.info.as_ref().is_some_and(|info| info.limits.is_some()),
                field if field.is_detail() => row.info.is_some(),
                _ => true,
            };
            if !is_used && !cell.is_empty() {
                self.0.entry(index).or_insert(record.number);
            }
        }
    }
}

/// Builds the notes about a list's sheets, encoding and columns.
pub(crate) fn of_list(
    table: &RawTable,
    columns: &ColumnLayout,
    options: &ListReadOptions,
    unused: &UnusedValues,
) -> Vec<ListError> {
    let ignored = columns.columns.iter().filter(|column| column.field == Ok(ColumnKind::Other));
    let mut notes = of_source(table, &ignored.map(|column| column.name.clone()).collect::<Vec<_>>());
    let has = |field| columns.find(field).is_some();
    if has(ColumnKind::Expiry) && !has(ColumnKind::Lot) && !has(ColumnKind::Code) && options.lot.is_none() {
        notes.push(ListError::new(Code::NoteNoLot).with("found", columns.name(ColumnKind::Expiry)));
    }
    notes.extend(columns.notes.iter().cloned());
    notes.extend(unused.0.iter().filter_map(|(index, row)| {
        Some(ListError::new(Code::NoteValues).with("column", columns.names.get(*index)?).in_row(*row))
    }));
    notes
}

/// Builds notes about ignored sheets and columns, and an uncertain encoding.
pub(crate) fn of_source(table: &RawTable, ignored: &[String]) -> Vec<ListError> {
    let mut notes = Vec::new();
    if let Some((sheet, others)) = table.sheet.as_ref().filter(|(_, others)| *others > 0) {
        notes.push(ListError::new(Code::NoteSheet).with("found", sheet).with("count", others));
    }
    if let Some(encoding) = table.encoding {
        notes.push(ListError::new(Code::NoteEncoding).with("found", encoding));
    }
    // A message shortens a long value, so spread the names over as many notes as they need.
    let mut lines: Vec<String> = Vec::new();
    for name in ignored {
        match lines.last_mut().filter(|line| line.chars().count() + 2 + name.chars().count() <= MAX_VALUE_CHARS) {
            Some(line) => *line = format!("{line}, {name}"),
            None => lines.push(name.clone()),
        }
    }
    notes.extend(lines.into_iter().map(|line| ListError::new(Code::NoteColumns).with("found", line)));
    notes
}
