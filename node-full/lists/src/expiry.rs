//! Infers the date order of a column. One unambiguous row can determine it for all.

use crate::{
    cell::{Cell, Record},
    date::{self, DateOrder, Written, written},
    fault::{Code, Fault, Result},
};
use medproof_core::identity::Day;

/// A parser for the dates of one column.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Dates {
    /// The orders that are still possible, indexed like [`DateOrder`].
    may_be: [bool; 3],
}

impl Dates {
    /// Infers the date order from the column at `index`. Fails if a date remains ambiguous, so that the user can
    /// choose.
    pub(crate) fn of(records: &[Record], place: usize, heading: &str, stated: Option<DateOrder>) -> Result<Self> {
        let stated = stated.or_else(|| order_of_heading(heading));
        let only = |order: DateOrder| DateOrder::ALL.map(|known| known == order);
        let mut dates = Self { may_be: stated.map_or([true; 3], only) };
        if stated.is_some() {
            return Ok(dates);
        }
        let cells = || records.iter().filter_map(|record| Some((record.number, record.cells.get(place)?)));
        let open = || cells().filter_map(|(row, cell)| by_order(cell).map(|days| (row, cell, days)));
        for (_, _, days) in open() {
            let mut fits = dates.may_be;
            fits.iter_mut().zip(days).for_each(|(may_be, day)| *may_be &= day.is_some());
            if fits == [false; 3] {
                // The rows use different orders, so they say nothing about the others.
                dates.may_be = [true; 3];
                break;
            }
            dates.may_be = fits;
        }
        for (row, cell, days) in open() {
            if let [first, second, ..] = dates.among(days).as_slice() {
                let asked = Fault::new(Code::Dates).in_row(row).with("column", heading).with("found", cell.shown());
                return Err(asked.with("first", written(*first)).with("second", written(*second)));
            }
        }
        // Excel leaves dates that it cannot parse as text, so the ones that it did parse may have day and month
        // swapped.
        let made = cells().find(|(_, cell)| matches!(cell, Cell::Day(_)));
        if let (Some((row, cell)), Some((other, ..))) = (made, open().next()) {
            let fault = Fault::new(Code::DatesMixed).in_row(row).with("column", heading).with("other", other);
            return Err(fault.with("found", cell.shown()));
        }
        Ok(dates)
    }

    /// Parses the date in a cell.
    pub(crate) fn read(self, cell: &Cell) -> Result<Day> {
        let fault = || Fault::new(Code::Date).with("found", cell.shown());
        let read = match cell {
            Cell::Day(day) => Written::Day(*day),
            Cell::Number(number) if number.fract() == 0.0 && *number >= 0.0 => {
                date::read(&format!("{number:.0}")).ok_or_else(fault)?
            }
            Cell::Text(text) => date::read(text).ok_or_else(fault)?,
            _ => return Err(fault()),
        };
        match read {
            Written::Day(day) => Ok(day),
            Written::ByOrder(days) => self.among(days).first().copied().ok_or_else(fault),
        }
    }

    /// Returns the distinct dates under the orders that are still possible.
    fn among(self, days: [Option<Day>; 3]) -> Vec<Day> {
        let mut found: Vec<Day> =
            days.into_iter().zip(self.may_be).filter_map(|(day, may)| day.filter(|_| may)).collect();
        found.sort_unstable();
        found.dedup();
        found
    }
}

fn by_order(cell: &Cell) -> Option<[Option<Day>; 3]> {
    let text = match cell {
        Cell::Text(text) => text.to_string(),
        Cell::Number(number) => format!("{number:.0}"),
        _ => return None,
    };
    match date::read(&text)? {
        Written::ByOrder(days) => Some(days),
        Written::Day(_) => None,
    }
}

/// Extracts the order from a heading such as `EXP (DD/MM/YYYY)`.
fn order_of_heading(heading: &str) -> Option<DateOrder> {
    let heading = heading.to_lowercase();
    let place = |names: [&str; 3]| names.iter().find_map(|name| heading.find(name));
    let (day, month, year) =
        (place(["dd", "tt", "jj/"])?, place(["mm", "mmm", "mon"])?, place(["yy", "jjjj", "aaaa"])?);
    match (day < month, month < year) {
        (true, true) => Some(DateOrder::Dmy),
        (false, true) if day < year => Some(DateOrder::Mdy),
        (false, false) => Some(DateOrder::Ymd),
        _ => None,
    }
}
