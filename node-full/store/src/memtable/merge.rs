//! Reads several runs as one.

use super::run::{KeyBounds, Row, Run};
use std::{
    cmp::Ordering,
    ops::{Bound, Range},
    sync::Arc,
};

/// An iterator over the newest row for each key in some runs. It includes removals.
pub(crate) struct MergedRows<'a> {
    /// One cursor for each run that has rows left, newest first.
    cursors: Vec<Cursor<'a>>,
    reverse: bool,
}

struct Cursor<'a> {
    row: Row<'a>,
    run: &'a Run,
    rest: Range<usize>,
}

impl<'a> MergedRows<'a> {
    /// Merges the rows within `bounds`. `runs` lists the newest run first.
    pub(crate) fn new(runs: impl IntoIterator<Item = &'a Arc<Run>>, bounds: KeyBounds<'_>, reverse: bool) -> Self {
        let open = |run: &'a Arc<Run>| {
            let mut cursor = Cursor { row: (&[], None), run, rest: run.positions(bounds) };
            cursor.advance(reverse).then_some(cursor)
        };
        Self { cursors: runs.into_iter().filter_map(open).collect(), reverse }
    }

    /// Merges all rows, in ascending order.
    pub(crate) fn all(runs: impl IntoIterator<Item = &'a Arc<Run>>) -> Self {
        Self::new(runs, (Bound::Unbounded, Bound::Unbounded), false)
    }
}

impl<'a> Iterator for MergedRows<'a> {
    type Item = Row<'a>;

    fn next(&mut self) -> Option<Row<'a>> {
        let reverse = self.reverse;
        let first = if reverse { Ordering::Greater } else { Ordering::Less };
        let rows = self.cursors.iter().map(|cursor| cursor.row);
        let row = rows.reduce(|newer, older| if older.0.cmp(newer.0) == first { older } else { newer })?;
        self.cursors.retain_mut(|cursor| cursor.row.0 != row.0 || cursor.advance(reverse));
        Some(row)
    }
}

impl Cursor<'_> {
    /// Moves to the next row. Returns false if there is none.
    fn advance(&mut self, reverse: bool) -> bool {
        let position = if reverse { self.rest.next_back() } else { self.rest.next() };
        position.and_then(|position| self.run.row(position)).map(|row| self.row = row).is_some()
    }
}
