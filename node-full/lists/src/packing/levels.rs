//! Reads a table's columns for the packing level and the parent code, so that a case never becomes a pack.

use super::{Hierarchy, PackedCode, item_code, level};
use crate::{
    cell::{Cell, RawRow, RawTable},
    columns::HEADING_SEARCH_ROWS,
    error::{Code, ListError, Result},
    heading::normalize,
    list::ParsedList,
};
use medproof_core::identity::PackId;
use std::collections::{HashMap, HashSet};

/// The packing information that was taken out of a table.
#[derive(Default)]
pub(crate) struct PackingColumns {
    /// The rows that describe cases.
    cases: Vec<PackedCode>,
    /// The parent code in each pack's row, by row number.
    parents: HashMap<u32, PackId>,
    /// The rows of cases that have no code of their own, such as a GTIN and a serial in two columns.
    uncoded: Vec<u32>,
}

impl PackingColumns {
    /// Removes the rows that describe cases from `table`, and empties the columns that it has read.
    pub(crate) fn take(table: &mut RawTable) -> Result<Self> {
        let mut packing = Self::default();
        let level_column = find_column(table, LEVEL_HEADINGS);
        // A column such as 箱码 may also hold the supplier's own numbers, which name no case.
        let parent_column = find_column(table, PARENT_HEADINGS).filter(|column| {
            table.records.iter().filter_map(|record| column.text(record)).all(|text| item_code(&text).is_ok())
        });
        let mut removed = HashSet::new();
        for record in table.records.iter().filter(|_| level_column.is_some() || parent_column.is_some()) {
            let row = record.number;
            let parent = parent_column.as_ref().and_then(|column| item_code(&column.text(record)?).ok());
            let level = level_column.as_ref().map_or(Ok(1), |column| column.level(record))?;
            if level == 1 {
                packing.parents.extend(parent.map(|parent| (row, parent)));
                continue;
            }
            removed.insert(row);
            let is_own = |index: &usize| parent_column.as_ref().is_none_or(|column| column.index != *index);
            let mut cells = record.cells.iter().enumerate().filter(|(index, _)| is_own(index));
            match cells.find_map(|(_, cell)| item_code(&cell.display_text()).ok()) {
                Some(code) => packing.cases.push(PackedCode { row, code, level, parent }),
                None => packing.uncoded.push(row),
            }
        }
        table.records.retain(|record| !removed.contains(&record.number));
        [level_column, parent_column].iter().flatten().for_each(|column| column.clear(table));
        Ok(packing)
    }

    /// Adds the cases to the list that was read from the rest of the table.
    pub(crate) fn add_to(mut self, list: &mut ParsedList) -> Result {
        list.notes.extend(
            self.uncoded
                .first()
                .map(|row| ListError::new(Code::NoteCaseRows).in_row(*row).with("count", self.uncoded.len())),
        );
        if self.cases.is_empty() && self.parents.is_empty() {
            return Ok(());
        }
        let mut hierarchy = Hierarchy::default();
        for pack in &list.packs {
            let Some(product) = list.products.get(pack.product) else { continue };
            let code = PackId { product: product.code.clone(), serial: pack.serial.clone() };
            hierarchy.add(PackedCode { row: pack.row, code, level: 1, parent: self.parents.remove(&pack.row) })?;
        }
        for case in self.cases {
            hierarchy.add(case)?;
        }
        add_unlisted_parents(&mut hierarchy)?;
        let (cases, note) = hierarchy.into_cases()?;
        list.cases = cases;
        list.notes.extend(note);
        Ok(())
    }
}

/// Adds the cases that appear only in the parent column, one level above their highest contents.
fn add_unlisted_parents(hierarchy: &mut Hierarchy) -> Result {
    let unlisted = hierarchy.codes.iter().filter_map(|child| {
        let code = child.parent.clone().filter(|parent| !hierarchy.indexes.contains_key(parent))?;
        Some(PackedCode { row: child.row, code, level: child.level + 1, parent: None })
    });
    let mut unlisted: Vec<PackedCode> = unlisted.collect();
    unlisted.sort_by_key(|parent| std::cmp::Reverse(parent.level));
    for parent in unlisted {
        if !hierarchy.indexes.contains_key(&parent.code) {
            hierarchy.add(parent)?;
        }
    }
    Ok(())
}

/// A column, found by its heading.
struct Column {
    index: usize,
    heading: String,
    heading_row: u32,
}

impl Column {
    /// Returns the text of a row's cell, unless it is empty, a placeholder, a heading or above the headings.
    fn text(&self, record: &RawRow) -> Option<String> {
        let text = record.cells.get(self.index).filter(|_| record.number > self.heading_row).map(Cell::display_text);
        text.filter(|text| !matches!(text.as_str(), "" | "-" | "/" | "N/A" | "无") && *text != self.heading)
    }

    /// Returns a row's packing level. A row without one describes a pack.
    fn level(&self, record: &RawRow) -> Result<u8> {
        let level = self.text(record).map_or(Ok(1), |text| level(&text));
        level.map_err(|error| error.with("column", &self.heading).in_row(record.number))
    }

    fn clear(&self, table: &mut RawTable) {
        let records = table.records.iter_mut().filter(|record| record.number >= self.heading_row);
        records.filter_map(|record| record.cells.get_mut(self.index)).for_each(|cell| *cell = Cell::text(""));
    }
}

fn find_column(table: &RawTable, headings: &str) -> Option<Column> {
    table.records.iter().take(HEADING_SEARCH_ROWS).find_map(|record| {
        let mut cells = record.cells.iter().map(Cell::display_text).enumerate();
        let is_known = |text: &str| {
            let name = normalize(text.split('(').next().unwrap_or_default());
            headings.split(' ').any(|known| known == name)
        };
        let (index, heading) = cells.find(|(_, text)| is_known(text))?;
        Some(Column { index, heading, heading_row: record.number })
    })
}

const LEVEL_HEADINGS: &str = "包装级别 包装层级 包装等级 包装层次 码级别 码等级 码层级 packlayer packlevel packinglevel packaginglevel packagelevel codelevel";

const PARENT_HEADINGS: &str = "上级码 上级追溯码 上级包装码 父码 父级码 箱码 parentcode parent casecode";
