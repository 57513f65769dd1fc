//! Decides which field each column holds, from the user's choices, the headings and the values.

use crate::{
    assign::{self, Assignment},
    cell::{Cell, RawRow, RawTable},
    content,
    error::{Code, ListError, Result},
    heading::{ColumnKind, normalize},
    list::is_total,
    mapping::{ColumnMapping, ListColumn, column_name, position},
    options::ListReadOptions,
    quantity,
    sample::{ColumnValues, is_date, is_gtin, is_number, is_pack_code, is_word},
    stock, term_columns,
    tidy::tidy,
};

/// The meaning and display name of each column in a table.
#[derive(Debug)]
pub(crate) struct ColumnLayout {
    /// The field of each column. It is `Other` while a question about the column is open.
    pub(crate) fields: Vec<ColumnKind>,
    /// Each column's name in messages: its heading or its letter.
    pub(crate) names: Vec<String>,
    /// The number of the heading row, or 0 if there is none.
    pub(crate) heading_row: u32,
    /// The columns that have a heading or a value.
    pub(crate) columns: Vec<ListColumn>,
    /// The questions that the user must answer, each with the field that it concerns.
    pub(crate) questions: Vec<(ColumnKind, ListError)>,
    pub(crate) notes: Vec<ListError>,
    /// False if the quantity column counts something other than packs.
    pub(crate) counts_packs: bool,
    /// The user's choices, restated for later files.
    pub(crate) mapping: ColumnMapping,
}

/// The purpose for which a list is read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// Medicines, lots and packs to register.
    Import,
    /// The codes of packs that are already registered.
    Codes,
}

impl ColumnLayout {
    /// Identifies the columns of a table, and leaves only its tidied data rows in it.
    pub(crate) fn detect(
        table: &mut RawTable,
        options: &ListReadOptions,
        mapping: &ColumnMapping,
        purpose: Purpose,
    ) -> Result<Self> {
        let (heading_row, headings) = take_headings(&mut table.records, mapping)?;
        let changes = tidy(&mut table.records);
        let chosen = mapping.resolve(&headings)?;
        let names: Vec<String> = headings.iter().zip(0..).map(|(heading, at)| column_name(heading, at)).collect();
        let values: Vec<_> = (0..names.len()).map(|index| ColumnValues::of(&table.records, index)).collect();
        let mut assignment = Assignment::new(&names, &values, &chosen);
        let mut notes = Vec::new();
        let mut counts_packs = true;
        if heading_row > 0 {
            if purpose == Purpose::Import {
                term_columns::assign(&mut assignment);
            }
            assign::by_headings(&mut assignment, &headings, options);
            counts_packs = quantity::assign(&mut assignment, &mut notes);
            assign::ask_about_unused(&mut assignment, &headings, options);
            // This comes last, so that a location such as "Quarantine" is still a question about the status.
            if purpose == Purpose::Import {
                stock::assign(&mut assignment);
            }
        } else {
            content::assign(&mut assignment, &table.records, options, purpose);
        }
        let (fields, questions, answers) = assignment.finish();
        let mut columns = Vec::new();
        for (index, ((field, name), values)) in answers.into_iter().zip(&names).zip(&values).enumerate() {
            if field != Ok(ColumnKind::Other) {
                notes.extend(changes.notes(index, name));
            }
            if !values.is_empty() || headings.get(index).is_some_and(|heading| !heading.is_empty()) {
                let (name, is_chosen) = (name.clone(), chosen.get(index).is_some_and(Option::is_some));
                columns.push(ListColumn { number: index + 1, name, examples: values.examples(), field, is_chosen });
            }
        }
        let mapping = mapping.restated(&chosen, &headings);
        Ok(Self { fields, names, heading_row, columns, questions, notes, counts_packs, mapping })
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

/// Removes titles, headings and totals from `records`. Returns the heading row's number and each column's heading.
fn take_headings(records: &mut Vec<RawRow>, mapping: &ColumnMapping) -> Result<(u32, Vec<String>)> {
    let (mut number, mut headings) = (0, Vec::new());
    let heading = heading_index(records, mapping)?.and_then(|index| records.drain(..=index).next_back());
    if let Some(heading) = heading {
        records.retain(|record| record.cells != heading.cells);
        (number, headings) = (heading.number, heading.cells.iter().map(Cell::display_text).collect());
    }
    records.retain(|record| !is_total(record));
    let widest = records.iter().map(|record| record.cells.len()).max().ok_or_else(|| ListError::new(Code::Empty))?;
    // A cell beyond the headings usually comes from an unquoted separator, so its row is refused. But the user may
    // choose such a column.
    let chosen = mapping.columns.iter().filter_map(|choice| position(&choice.column)).max();
    let width = if number == 0 { widest } else { chosen.map_or(0, |index| widest.min(index + 1)) };
    headings.resize(width.max(headings.len()), String::new());
    Ok((number, headings))
}

fn heading_index(records: &[RawRow], mapping: &ColumnMapping) -> Result<Option<usize>> {
    if let Some(number) = mapping.heading_row {
        let index = records.iter().position(|record| record.number == number);
        let error = || ListError::new(Code::HeadingRow).with("heading", number);
        return if number == 0 { Ok(None) } else { index.map(Some).ok_or_else(error) };
    }
    let named: Vec<&str> = mapping.columns.iter().map(|choice| &*choice.column).collect();
    let index = find_heading_row(records, &named).or_else(|| find_unknown_headings(records));
    if let Some((above, [heading, ..])) = index.map(|index| records.split_at(index))
        && let Some(data) = above.iter().find(|record| is_data(record, heading))
    {
        return Err(ListError::new(Code::Above).in_row(data.number).with("heading", heading.number));
    }
    Ok(index)
}

/// Returns the index of the row with the most headings that are recognized or `named` by the user. In a tie, the first
/// row wins. A row qualifies only if one of its headings names a field that we import, and it has no code.
pub(crate) fn find_heading_row(records: &[RawRow], named: &[&str]) -> Option<usize> {
    let is_reference = |name: &&str| position(name).is_some() || name.len() == 1;
    let named: Vec<String> = named.iter().filter(|name| !is_reference(name)).map(|name| normalize(name)).collect();
    let is_imported = |text: &str| {
        let field = ColumnKind::from_heading(text);
        if named.contains(&normalize(text)) { Some(true) } else { field.map(|field| !field.is_repeatable()) }
    };
    let mut best = (0, None);
    for (record, index) in records.iter().take(HEADING_SEARCH_ROWS).zip(0..) {
        let texts: Vec<String> = record.cells.iter().filter(|cell| !cell.is_empty()).map(Cell::display_text).collect();
        let known: Vec<bool> = texts.iter().filter_map(|text| is_imported(text)).collect();
        let has_code = texts.iter().any(|text| is_gtin(text) || is_pack_code(text));
        if known.len() > best.0 && known.contains(&true) && !has_code {
            best = (known.len(), Some(index));
        }
    }
    best.1
}

/// Returns the index of the first wide row, if it has only words while a column below it has numbers, dates or codes.
pub(crate) fn find_unknown_headings(records: &[RawRow]) -> Option<usize> {
    let first = records.get(..HEADING_SEARCH_ROWS).unwrap_or(records);
    let widest = first.iter().map(filled).max()?;
    if widest == 1 {
        let is_heading = |record: &RawRow| record.cells.iter().any(|cell| is_word(&cell.display_text()));
        return matches!(first, [heading, next, ..] if is_heading(heading) && !is_heading(next)).then_some(0);
    }
    let index = first.iter().position(|record| filled(record) * 2 > widest)?;
    let (heading, below) = first.get(index..)?.split_first()?;
    let is_value = |text: &str| is_number(text) || is_date(text) || is_pack_code(text);
    let has_values = (0..heading.cells.len()).any(|column| ColumnValues::of(below, column).mostly(is_value));
    (has_values && !heading.cells.iter().any(|cell| is_value(&cell.display_text()))).then_some(index)
}

/// Returns true if a row above the headings holds data instead of a title.
pub(crate) fn is_data(record: &RawRow, heading: &RawRow) -> bool {
    match (filled(heading), filled(record)) {
        (1, 1) => record.cells.iter().any(|cell| {
            let text = cell.display_text();
            !text.is_empty() && text.bytes().any(|c| c.is_ascii_digit()) && text.bytes().all(|c| c.is_ascii_graphic())
        }),
        (columns, cells) => cells >= columns && columns > 1,
    }
}

fn filled(record: &RawRow) -> usize {
    record.cells.iter().filter(|cell| !cell.is_empty()).count()
}

/// Number of rows searched for headings.
pub(crate) const HEADING_SEARCH_ROWS: usize = 30;
