//! Removes what is not data from a list's cells: placeholders for a missing value, and the apostrophe with which a
//! spreadsheet marks text.

use crate::{
    cell::{Cell, RawRow},
    error::{Code, ListError},
};
use std::collections::BTreeMap;

/// The first change of each kind in each column.
pub(crate) struct Changes(BTreeMap<(usize, bool), ListError>);

impl Changes {
    /// Returns a note for each change in the column at `index`.
    pub(crate) fn notes<'a>(&'a self, index: usize, name: &'a str) -> impl Iterator<Item = ListError> + 'a {
        self.0.range((index, false)..=(index, true)).map(move |(_, note)| note.clone().with("column", name))
    }
}

/// Empties placeholders and removes leading apostrophes.
pub(crate) fn tidy(rows: &mut [RawRow]) -> Changes {
    let mut changes = BTreeMap::new();
    for record in rows {
        for (index, cell) in record.cells.iter_mut().enumerate() {
            let Cell::Text(text) = &*cell else { continue };
            let bare = without_apostrophe(text);
            let is_missing = is_placeholder(bare);
            if is_missing || bare.len() < text.len() {
                let code = if is_missing { Code::NotePlaceholder } else { Code::NoteApostrophe };
                let note = || ListError::new(code).in_row(record.number).with("found", text);
                changes.entry((index, is_missing)).or_insert_with(note);
                *cell = Cell::text(if is_missing { "" } else { bare });
            }
        }
    }
    Changes(changes)
}

/// Returns true for a text that lists use in place of an empty cell.
pub(crate) fn is_placeholder(text: &str) -> bool {
    let inner = text.trim_matches(['(', ')', '<', '>', '[', ']']);
    !inner.is_empty()
        && (inner.chars().all(|c| "-–—－_/／\\?？.*".contains(c))
            || PLACEHOLDERS.iter().any(|word| word.eq_ignore_ascii_case(inner)))
}

/// Removes the apostrophe before a code, number or date. Words such as `'t Hooft` keep theirs.
fn without_apostrophe(text: &str) -> &str {
    let Some(rest) = text.strip_prefix(APOSTROPHES) else { return text };
    let is_value = rest.starts_with(|c: char| c.is_ascii_digit()) || !rest.contains(' ');
    if is_value { rest.strip_suffix(APOSTROPHES).unwrap_or(rest) } else { text }
}

const APOSTROPHES: [char; 5] = ['\'', '‘', '’', '＇', '`'];

const PLACEHOLDERS: [&str; 27] = [
    "n/a",
    "#n/a",
    "na",
    "n.a.",
    "n.a",
    "n/d",
    "null",
    "\\N",
    "nil",
    "none",
    "nan",
    "undefined",
    "unknown",
    "blank",
    "empty",
    "tbd",
    "tba",
    "not applicable",
    "not available",
    "k.a.",
    "无",
    "暂无",
    "无码",
    "空",
    "未知",
    "不详",
    "不适用",
];
