//! Infers what each column holds when a table has no headings. Only unambiguous tables are accepted: for example, two
//! columns that could both hold serials are an error.

use crate::{
    cell::{Cell, RawRow},
    columns::letter,
    date,
    error::{Code, ListError, Result},
    heading::ColumnKind,
    options::ListReadOptions,
    scan::is_whole_code,
    value,
};

/// Infers the field of each column.
pub(crate) fn fields(records: &[RawRow], options: &ListReadOptions) -> Result<Vec<ColumnKind>> {
    let len = records.iter().map(|record| record.cells.len()).max().unwrap_or_default();
    if len == 1 {
        return Ok(vec![ColumnKind::Serial]);
    }
    let fields: Vec<Option<ColumnKind>> = (0..len).map(|index| infer_field(records, index, options)).collect();
    let undecided = |fields: &[Option<ColumnKind>]| {
        let undecided = fields.iter().zip(0..).filter(|(field, _)| field.is_none()).map(|(_, index)| index);
        undecided.collect::<Vec<usize>>()
    };
    let has_code = fields.contains(&Some(ColumnKind::Code));
    let row = records.first().map_or(1, |record| record.number);
    match undecided(&fields).as_slice() {
        [] if has_code => {}
        [_] if !has_code => {}
        [first, second, ..] => {
            return Err(ListError::new(Code::Columns)
                .in_row(row)
                .with("column", letter(*first))
                .with("other", letter(*second)));
        }
        _ => return Err(ListError::new(Code::Columns).in_row(row)),
    }
    let unique_fields = [ColumnKind::Product, ColumnKind::Expiry, ColumnKind::Lot, ColumnKind::Code];
    if unique_fields.iter().any(|field| fields.iter().filter(|known| **known == Some(*field)).count() > 1) {
        return Err(ListError::new(Code::Columns).in_row(row));
    }
    Ok(fields.into_iter().map(|field| field.unwrap_or(ColumnKind::Serial)).collect())
}

/// Returns a column's field if its cells identify it unambiguously.
fn infer_field(records: &[RawRow], index: usize, options: &ListReadOptions) -> Option<ColumnKind> {
    let cells = || records.iter().filter_map(|record| record.cells.get(index)).filter(|cell| !cell.is_empty());
    if cells().next().is_none() {
        return Some(ColumnKind::Other);
    }
    let text = |cell: &Cell| value::code_text(cell).unwrap_or_default();
    let is_all = |is: &dyn Fn(&Cell) -> bool| cells().all(is);
    if options.lot.as_ref().is_some_and(|lot| is_all(&|cell| text(cell) == lot.as_str())) {
        Some(ColumnKind::Lot)
    } else if records
        .iter()
        .zip(1_u32..)
        .all(|(record, count)| record.cells.get(index).is_some_and(|cell| text(cell) == count.to_string()))
    {
        Some(ColumnKind::Other)
    } else if is_all(&|cell| is_whole_code(&text(cell))) {
        Some(ColumnKind::Code)
    } else if is_all(&|cell| matches!(text(cell).len(), 13 | 14) && value::gtin(&text(cell)).is_some()) {
        Some(ColumnKind::Product)
    } else if is_all(&is_date) {
        Some(ColumnKind::Expiry)
    } else {
        None
    }
}

/// Returns true if a cell is a date. Digit-only text does not count, because it could be a serial.
fn is_date(cell: &Cell) -> bool {
    match cell {
        Cell::Day(_) => true,
        Cell::Text(text) => text.bytes().any(|c| !c.is_ascii_digit()) && date::read(text).is_some(),
        _ => false,
    }
}
