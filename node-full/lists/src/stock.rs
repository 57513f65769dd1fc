//! The unit and location columns. Their texts are passed on as typed, because only the node knows pack sizes and wards.

use crate::{
    assign::{Assignment, Column},
    cell::RawRow,
    columns::ColumnLayout,
    error::{Code, ListError, Result},
    heading::{ColumnKind, bracketed},
    quantity::has_heading,
    row,
};

/// The stock without serials of one lot, in one unit and at one location.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "plain data")]
pub struct ListedQuantity {
    /// The first row that adds to it.
    pub row: u32,
    /// The index of its lot in the list.
    pub lot: usize,
    /// The sum of the rows' quantities, in `unit`.
    pub quantity: u64,
    /// The text of the unit column, or else the unit in the quantity's heading. Without one, the quantity counts packs.
    pub unit: Option<String>,
    /// The text of the location column.
    pub location: Option<String>,
}

/// Assigns the unit column if the list has quantities, and the location column if it has any stock.
pub(crate) fn assign(assignment: &mut Assignment<'_>) {
    if assignment.has(|field| field == ColumnKind::Quantity) {
        assign_unit(assignment);
    }
    if assignment.has(|field| matches!(field, ColumnKind::Quantity | ColumnKind::Serial | ColumnKind::Code)) {
        assign_clearest(assignment, ColumnKind::Location, &LOCATION_HEADINGS);
    }
}

/// A column such as 最小单位 may describe the medicine instead of the quantity, so it is a question.
fn assign_unit(assignment: &mut Assignment<'_>) {
    assign_clearest(assignment, ColumnKind::Unit, &UNIT_HEADINGS);
    let is_stated =
        |column: &Column<'_>| column.answer == Some(Ok(ColumnKind::Quantity)) && bracketed(column.name).is_some();
    let unclear =
        assignment.free().find(|(_, it)| !it.values.is_empty() && has_heading(it.name, &UNCLEAR_UNIT_HEADINGS));
    if let Some((index, _)) = unclear
        && !assignment.has(|field| field == ColumnKind::Unit)
        && !assignment.columns.iter().any(is_stated)
    {
        assignment.ask_about(index, ColumnKind::Unit, Code::ColumnUnused);
    }
}

/// Returns the trimmed text of a row's unit or location.
pub(crate) fn text(columns: &ColumnLayout, record: &RawRow, field: ColumnKind) -> Result<Option<String>> {
    let Some(cell) = columns.find(field).and_then(|index| record.cells.get(index)) else { return Ok(None) };
    row::text(cell).map_err(|error| error.with("column", columns.name(field)))?;
    Ok(Some(cell.display_text().trim().to_owned()).filter(|text| !text.is_empty()))
}

/// Gives `field` to a column of the first group of headings that has one. Asks if that group's columns differ.
pub(crate) fn assign_clearest(assignment: &mut Assignment<'_>, field: ColumnKind, groups: &[&[&str]]) {
    if assignment.columns.iter().any(|column| column.answer == Some(Ok(field))) {
        return;
    }
    for headings in groups {
        let found: Vec<_> = assignment
            .free()
            .filter(|(_, column)| !column.values.is_empty() && has_heading(column.name, headings))
            .map(|(index, column)| (index, column.name, column.values))
            .collect();
        let Some(&(index, name, values)) = found.first() else { continue };
        match found.iter().find(|(_, _, other)| other.cells != values.cells) {
            None => assignment.set(index, field),
            Some(&(other_index, other, _)) => {
                let question = ListError::new(Code::HeadingTwice).with("column", name).with("other", other);
                assignment.ask(field, &[index, other_index], question);
            }
        }
        return;
    }
}

/// Headings of a column that gives the unit of each row's quantity, the clearest first.
pub(crate) const UNIT_HEADINGS: [&[&str]; 2] = [
    &["stockunit", "quantityunit", "qtyunit", "库存单位", "数量单位"],
    &["unit", "uom", "unitofmeasure", "单位", "计量单位"],
];
const UNCLEAR_UNIT_HEADINGS: [&str; 7] =
    ["baseunit", "issueunit", "最小单位", "基本单位", "发药单位", "药房单位", "拆零单位"];

/// Headings of wards, then stores, then places in a store. A shelf (货位) is never a ward, so its column is not used.
const LOCATION_HEADINGS: [&[&str]; 4] = [
    &["ward", "wardname", "病区", "病区名称"],
    &["department", "dept", "科室", "科室名称"],
    &["location", "storagelocation", "stocklocation", "库房", "库房名称", "仓库", "存放地点", "存放位置"],
    &["库位"],
];
