//! Finds the rows that share one merged quantity, so that it counts once.

use crate::{
    cell::{RawRow, RawTable},
    columns::ColumnLayout,
    error::{Code, ListError, Result},
    field::ColumnKind,
};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The rows of a table whose quantity cell is merged with others.
#[derive(Default)]
pub(crate) struct MergedQuantities {
    /// The rows that continue the stock line above them.
    continuations: HashSet<u32>,
    /// The rows that share a quantity with different stock, each with the first and last row of its range.
    conflicts: HashMap<u32, (u32, u32)>,
}

impl MergedQuantities {
    pub(crate) fn find(table: &RawTable, columns: &ColumnLayout) -> Self {
        let column = columns.find(ColumnKind::Quantity);
        let ranges = table.merged.iter().filter(|range| Some(range.start.1 as usize) == column);
        let ends: BTreeMap<u32, u32> = ranges.map(|range| (range.start.0, range.end.0)).collect();
        let continues = |record: &RawRow| {
            let row = record.number.saturating_sub(1);
            ends.range(..row).next_back().is_some_and(|(_, end)| row <= *end)
        };
        let mut merged = Self::default();
        for rows in table.records.chunk_by(|_, next| continues(next)) {
            let [first, .., last] = rows else { continue };
            if rows.iter().all(|row| is_same_stock(first, row, columns)) {
                merged.continuations.extend(rows.iter().skip(1).map(|row| row.number));
            } else {
                merged.conflicts.extend(rows.iter().map(|row| (row.number, (first.number, last.number))));
            }
        }
        merged
    }

    /// Returns how much of the `quantity` in a row counts. Fails if the list does not say how to divide it.
    pub(crate) fn share(&self, row: u32, quantity: u64) -> Result<u64> {
        match self.conflicts.get(&row).filter(|_| quantity > 0) {
            Some((first, last)) => Err(ListError::new(Code::QuantityMerged).with("first", first).with("second", last)),
            None => Ok(if self.continuations.contains(&row) { 0 } else { quantity }),
        }
    }
}

/// Returns true unless `row` names another medicine, batch, unit, location or status than `first`.
fn is_same_stock(first: &RawRow, row: &RawRow, columns: &ColumnLayout) -> bool {
    use ColumnKind::{Expiry, Location, Lot, Status, Unit};
    columns.fields.iter().zip(&row.cells).enumerate().all(|(index, (field, cell))| {
        let identifies_stock =
            field.is_identifier() || matches!(field, ColumnKind::OwnCode | Lot | Expiry | Unit | Location | Status);
        !identifies_stock || cell.is_empty() || first.cells.get(index) == Some(cell)
    })
}
