//! Infers the fields of columns without headings. Only unambiguous columns are accepted, so two possible serial columns
//! are an error.

use crate::{
    cell::{Cell, Record},
    columns::letter,
    date,
    error::{Code, ListError, Result},
    heading::Field,
    options::Options,
    scan::is_whole_code,
    value,
};

/// Infers the field of each column.
pub(crate) fn fields(records: &[Record], options: &Options) -> Result<Vec<Field>> {
    let len = records.iter().map(|record| record.cells.len()).max().unwrap_or_default();
    if len == 1 {
        return Ok(vec![Field::Serial]);
    }
    let fields: Vec<Option<Field>> = (0..len).map(|index| field(records, index, options)).collect();
    let undecided = |fields: &[Option<Field>]| {
        let undecided = fields.iter().zip(0..).filter(|(field, _)| field.is_none()).map(|(_, index)| index);
        undecided.collect::<Vec<usize>>()
    };
    let has_code = fields.contains(&Some(Field::Code));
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
    let unique_fields = [Field::Product, Field::Expiry, Field::Lot, Field::Code];
    if unique_fields.iter().any(|field| fields.iter().filter(|known| **known == Some(*field)).count() > 1) {
        return Err(ListError::new(Code::Columns).in_row(row));
    }
    Ok(fields.into_iter().map(|field| field.unwrap_or(Field::Serial)).collect())
}

/// Returns a column's field if its cells identify it unambiguously.
fn field(records: &[Record], index: usize, options: &Options) -> Option<Field> {
    let cells = || records.iter().filter_map(|record| record.cells.get(index)).filter(|cell| !cell.is_empty());
    if cells().next().is_none() {
        return Some(Field::Other);
    }
    let text = |cell: &Cell| value::code_text(cell).unwrap_or_default();
    let is_all = |is: &dyn Fn(&Cell) -> bool| cells().all(is);
    if options.lot.as_ref().is_some_and(|lot| is_all(&|cell| text(cell) == lot.as_str())) {
        Some(Field::Lot)
    } else if records
        .iter()
        .zip(1_u32..)
        .all(|(record, count)| record.cells.get(index).is_some_and(|cell| text(cell) == count.to_string()))
    {
        Some(Field::Other)
    } else if is_all(&|cell| is_whole_code(&text(cell))) {
        Some(Field::Code)
    } else if is_all(&|cell| matches!(text(cell).len(), 13 | 14) && value::gtin(&text(cell)).is_some()) {
        Some(Field::Product)
    } else if is_all(&is_date) {
        Some(Field::Expiry)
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
