//! Reads OpenDocument spreadsheets (.ods).
//!
//! Calamine's reader for this format drops the displayed text, which tells a month from its first day and keeps a
//! code's leading zeros. It also expands repeated cells far beyond our limits. So this module reads `content.xml`.

use crate::{
    budget::{TableSizeBudget, require},
    cell::{Cell, RawTable},
    date,
    error::{Code, ListError, Result},
    limits::{MAX_CELL_BYTES, MAX_COLUMNS, MAX_NAME_BYTES, TableLimits},
    package::{MAX_DEFINITIONS, MAX_SHEETS, MAX_STYLES, damaged},
    sample::is_digits,
    sheets::{SheetChoice, read_sheets},
    workbook::{SheetRows, text_cell},
};
use calamine::Dimensions;
use quick_xml::{
    Reader, XmlVersion,
    escape::resolve_predefined_entity,
    events::{BytesStart, Event},
};
use std::{
    collections::HashSet,
    io::{BufReader, Cursor, Read},
    iter, mem,
};
use zip::ZipArchive;

/// Reads the chosen sheets of an .ods file whose parts have been measured.
pub(crate) fn tables(bytes: &[u8], sheet: SheetChoice<'_>, limits: TableLimits) -> Result<Vec<RawTable>> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    let mut manifest = String::new();
    let part = archive.by_name("META-INF/manifest.xml").map_err(damaged)?;
    part.take(MAX_MANIFEST_BYTES).read_to_string(&mut manifest).map_err(damaged)?;
    if manifest.contains("encryption-data") {
        return Err(ListError::new(Code::Old));
    }
    if !manifest.contains("opendocument.spreadsheet") {
        return Err(ListError::new(Code::Kind));
    }
    let mut reader = Reader::from_reader(BufReader::new(archive.by_name("content.xml").map_err(damaged)?));
    reader.config_mut().expand_empty_elements = true;
    let (mut content, mut buffer, mut budget) = (Content::default(), Vec::new(), TableSizeBudget::new(limits));
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer).map_err(damaged)? {
            Event::Start(tag) => content.open(&tag)?,
            Event::End(tag) => content.close(tag.local_name().into_inner(), &mut budget)?,
            Event::Text(text) => content.add_text(&text.xml10_content()),
            Event::CData(text) => content.add_text(&text.xml10_content()),
            Event::GeneralRef(name) => match name.resolve_char_ref().map_err(damaged)? {
                Some(character) => content.add_text(character.encode_utf8(&mut [0; 4])),
                None => content.add_text(resolve_predefined_entity(&name).ok_or_else(|| damaged("unknown entity"))?),
            },
            Event::Eof if content.names.len() == content.sheets.len() => break,
            Event::Eof => return Err(damaged("a sheet is incomplete")),
            _ => {}
        }
    }
    read_sheets(&content.names, sheet, |index, _| Ok(content.sheets.get_mut(index).map(mem::take).unwrap_or_default()))
}

/// The state of the reader of `content.xml`.
#[derive(Default)]
struct Content {
    /// Each sheet's name, and whether it is visible.
    names: Vec<(String, bool)>,
    sheets: Vec<RawTable>,
    /// The name of the last style, and the names of the styles that hide a sheet or strike text through.
    style: String,
    hidden_styles: HashSet<String>,
    /// The open sheet's filled cells with their positions, and its merged ranges.
    cells: Vec<((u32, u32), Cell)>,
    merged: Vec<Dimensions>,
    position: (u32, u32),
    row_repeats: u32,
    is_row_marked: bool,
    marked: HashSet<u32>,
    /// The number of non-empty rows in the open sheet.
    filled_rows: usize,
    /// The index in `cells` at which the open row starts.
    row_start: usize,
    /// The number of filled cells in all sheets.
    filled: usize,
    cell: Option<OpenCell>,
    /// The depth inside a comment or drawing, whose text is not the cell's.
    skipped_depth: usize,
}

#[derive(Default)]
struct OpenCell {
    repeats: u32,
    number: Option<f64>,
    date: Option<String>,
    is_error: bool,
    /// The displayed text, up to just over the limit for a cell.
    text: String,
    is_in_paragraph: bool,
}

impl Content {
    fn open(&mut self, tag: &BytesStart<'_>) -> Result {
        let name = tag.local_name().into_inner();
        if self.skipped_depth > 0 || self.cell.as_ref().is_some_and(|cell| !cell.is_in_paragraph && name != "p") {
            self.skipped_depth += 1;
            return Ok(());
        }
        match (name, &mut self.cell) {
            ("p", Some(cell)) => {
                cell.text.extend((!cell.text.is_empty()).then_some('\n'));
                cell.is_in_paragraph = true;
            }
            ("s" | "tab", Some(_)) => self.add_text(" "),
            ("line-break", Some(_)) => self.add_text("\n"),
            ("style", None) => self.style = attribute(tag, "style:name")?.unwrap_or_default(),
            ("table-properties", None) if attribute(tag, "table:display")?.as_deref() == Some("false") => {
                self.hidden_styles.insert(mem::take(&mut self.style));
            }
            ("text-properties", None)
                if attribute(tag, "style:text-line-through-style")?.is_some_and(|it| it != "none") =>
            {
                self.hidden_styles.insert(mem::take(&mut self.style));
            }
            ("table", None) => {
                let is_hidden =
                    attribute(tag, "table:style-name")?.is_some_and(|own| self.hidden_styles.contains(&own));
                self.names.push((attribute(tag, "table:name")?.unwrap_or_default(), !is_hidden));
                self.position = (0, 0);
                self.filled_rows = 0;
            }
            ("table-row", None) => {
                self.is_row_marked = attribute(tag, "table:visibility")?.is_some_and(|it| it != "visible");
                (self.row_repeats, self.row_start) = (count(tag, "table:number-rows-repeated")?, self.cells.len());
            }
            ("table-cell" | "covered-table-cell", None) => self.open_cell(tag)?,
            _ => {}
        }
        require(self.hidden_styles.len(), MAX_STYLES)?;
        require(self.names.len(), MAX_SHEETS)
    }

    fn open_cell(&mut self, tag: &BytesStart<'_>) -> Result {
        let (row, column) = self.position;
        let rows = count(tag, "table:number-rows-spanned")?;
        if rows > 1 {
            self.merged.push(Dimensions::new(self.position, (row.saturating_add(rows - 1), column)));
        }
        self.is_row_marked |= attribute(tag, "table:style-name")?.is_some_and(|own| self.hidden_styles.contains(&own))
            && attribute(tag, "office:value-type")?.is_some();
        self.cell = Some(OpenCell {
            repeats: count(tag, "table:number-columns-repeated")?,
            number: attribute(tag, "office:value")?.map(|text| text.parse().map_err(damaged)).transpose()?,
            date: attribute(tag, "office:date-value")?,
            is_error: attribute(tag, "calcext:value-type")?.as_deref() == Some("error"),
            ..OpenCell::default()
        });
        require(self.merged.len(), MAX_DEFINITIONS)
    }

    fn add_text(&mut self, text: &str) {
        let is_open = |cell: &&mut OpenCell| cell.is_in_paragraph && cell.text.len() <= MAX_CELL_BYTES;
        if let Some(cell) = self.cell.as_mut().filter(is_open) {
            cell.text.push_str(text);
        }
    }

    fn close(&mut self, name: &str, budget: &mut TableSizeBudget) -> Result {
        if self.skipped_depth > 0 {
            self.skipped_depth -= 1;
            return Ok(());
        }
        match (name, &mut self.cell) {
            ("p", Some(cell)) => cell.is_in_paragraph = false,
            ("table-cell" | "covered-table-cell", Some(_)) => self.close_cell(budget)?,
            ("table-row", None) => self.close_row(budget)?,
            ("table", None) => {
                let mut rows = SheetRows::new(mem::take(&mut self.merged));
                self.cells.drain(..).try_for_each(|(position, cell)| rows.add(position, cell, budget))?;
                self.sheets.push(RawTable { marked: mem::take(&mut self.marked), ..rows.finish(budget)? });
            }
            _ => {}
        }
        Ok(())
    }

    fn close_cell(&mut self, budget: &mut TableSizeBudget) -> Result {
        let Some(open) = self.cell.take() else { return Ok(()) };
        let ((row, first), cell) = (self.position, open.value());
        self.position.1 = first.saturating_add(open.repeats);
        if cell.is_empty() {
            return Ok(());
        }
        if self.position.1 as usize > MAX_COLUMNS {
            return Err(ListError::new(Code::Wide).with("most", MAX_COLUMNS).in_row(row.saturating_add(1)));
        }
        (first..self.position.1).try_for_each(|column| self.add((row, column), &cell, budget))
    }

    fn close_row(&mut self, budget: &mut TableSizeBudget) -> Result {
        let (first, cells) = (self.position.0, self.cells.get(self.row_start..).unwrap_or_default().to_vec());
        // Rows nested in a damaged file must not copy these cells again.
        self.row_start = usize::MAX;
        self.position = (first.saturating_add(self.row_repeats), 0);
        if cells.is_empty() {
            return Ok(());
        }
        self.filled_rows = self.filled_rows.saturating_add(self.row_repeats as usize);
        if self.filled_rows > budget.limits.rows {
            return Err(ListError::new(Code::Rows).with("most", budget.limits.rows));
        }
        require(cells.len().saturating_mul(self.row_repeats as usize), budget.limits.cells)?;
        if self.is_row_marked {
            self.marked.extend((first..self.position.0).map(|row| row + 1));
        }
        let mut copies = (first..self.position.0).skip(1).flat_map(|row| iter::repeat(row).zip(&cells));
        copies.try_for_each(|(row, ((_, column), cell))| self.add((row, *column), cell, budget))
    }

    /// Adds a copy of a cell, after counting it against the limits.
    fn add(&mut self, position: (u32, u32), cell: &Cell, budget: &mut TableSizeBudget) -> Result {
        self.filled += 1;
        require(self.filled, budget.limits.cells)?;
        budget.charge(0, cell.len_bytes())?;
        self.cells.push((position, cell.clone()));
        Ok(())
    }
}

impl OpenCell {
    /// Returns the value that the sheet displays.
    fn value(&self) -> Cell {
        let is_padded = |number: f64| {
            self.text.len() > 1
                && self.text.starts_with('0')
                && is_digits(&self.text)
                && self.text.parse() == Ok(number)
        };
        match (&self.date, self.number) {
            _ if self.is_error => Cell::Invalid(self.text.as_str().into()),
            (Some(stored), _) => self.day(stored).unwrap_or_else(|| Cell::Invalid(stored.as_str().into())),
            (None, Some(number)) if !is_padded(number) => Cell::Number(number),
            _ => text_cell(&self.text),
        }
    }

    /// Converts a date, using the last of the month if the cell shows no day. One with a time stays ISO 8601 text.
    fn day(&self, stored: &str) -> Option<Cell> {
        let day = date::day(stored)?;
        let end = date::day(stored.get(.."YYYY-MM".len())?)?;
        if day != end && date::day(&self.text) == Some(end) {
            return Some(Cell::Day(end));
        }
        let has_time = stored.split_once('T').is_some_and(|(_, time)| !time.starts_with("00:00:00"));
        Some(if has_time { Cell::text(stored) } else { Cell::Day(day) })
    }
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Result<Option<String>> {
    let Some(found) = tag.try_get_attribute(name).map_err(damaged)? else { return Ok(None) };
    require(found.value.len(), MAX_NAME_BYTES)?;
    Ok(Some(found.normalized_value(XmlVersion::Implicit1_0).map_err(damaged)?.into_owned()))
}

/// Reads a number of repetitions, which is 1 unless it is stated.
fn count(tag: &BytesStart<'_>, name: &str) -> Result<u32> {
    attribute(tag, name)?.map_or(Ok(1), |text| text.parse().map_err(damaged))
}

const MAX_MANIFEST_BYTES: u64 = 1 << 20;
