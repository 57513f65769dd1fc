//! Decides whether a recall covers an item. Nodes and devices share this matcher; consensus does not use it.
//!
//! | the item | answer |
//! |---|---|
//! | meets the [scope](RecallScope), ignoring case and spaces | covered |
//! | has a [similar](LotKey::is_similar) batch number, or lacks the value that the scope tests | possibly covered |
//! | has a neighbouring number, such as `250612` for `250611` | not covered |
//!
//! The caller establishes that the recall is about the item's medicine.
//!
//! ```
//! use medproof_core::coverage::{Coverage, ItemLabel, LotKey, RecallScope};
//!
//! let recall = RecallScope::Lot(LotKey::new("A2601"));
//! let coverage = |lot| recall.coverage(&ItemLabel::of_lot(lot));
//! assert_eq!(coverage("a2601"), Coverage::Covered);
//! assert_eq!(coverage("A-2601"), Coverage::Possibly);
//! assert_eq!(coverage("A2602"), Coverage::NotCovered);
//! ```

mod lot_key;
mod range;
#[cfg(test)]
mod tests;

pub use lot_key::{LotKey, gs1_lot, is_same_lot, narrow};
pub use range::LotRange;

use crate::identity::{Day, Serial};
use alloc::string::String;
use core::ops::RangeInclusive;

/// The matcher's answer. The larger value is the more certain one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_enums, reason = "yes, no and cannot tell")]
pub enum Coverage {
    /// The item is outside the recall.
    #[default]
    NotCovered,
    /// A person must decide.
    Possibly,
    /// The item is recalled.
    Covered,
}

/// The items of one medicine that a recall names.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RecallScope {
    /// Every batch, also future ones.
    All,
    /// One batch.
    Lot(LotKey),
    /// The batches between two numbers.
    Range(LotRange),
    /// The batches whose numbers start like this.
    Prefix(LotKey),
    /// The batches whose numbers end like this.
    Suffix(LotKey),
    /// The batches that expire on one of these days.
    Expiry(RangeInclusive<Day>),
    /// One pack. Its batch, if known, clears the items of other batches that show no serial.
    Serial(Serial, Option<LotKey>),
}

/// The values printed on an item, as far as they are known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ItemLabel {
    /// The batch number.
    pub lot: Option<LotKey>,
    /// The expiry date.
    pub expiry: Option<Day>,
    /// The serial number.
    pub serial: Option<Serial>,
}

impl ItemLabel {
    /// Describes an item by its batch number. An empty text or a placeholder such as `N/A` counts as none.
    pub fn of_lot(lot: &str) -> Self {
        Self { lot: Some(LotKey::new(lot)).filter(|lot| !lot.is_placeholder()), ..Self::default() }
    }
}

impl RecallScope {
    /// Matches an item.
    pub fn coverage(&self, item: &ItemLabel) -> Coverage {
        let of_lot = |test: &dyn Fn(&LotKey) -> Coverage| item.lot.as_ref().map_or(Coverage::Possibly, test);
        match self {
            Self::All => Coverage::Covered,
            Self::Lot(recalled) => of_lot(&|lot| recalled.coverage(lot)),
            Self::Range(range) => of_lot(&|lot| range.coverage(lot)),
            Self::Prefix(start) => of_lot(&|lot| lot.has_affix(start, |lot, start| lot.starts_with(start))),
            Self::Suffix(end) => of_lot(&|lot| lot.has_affix(end, |lot, end| lot.ends_with(end))),
            Self::Expiry(days) => item.expiry.map_or(Coverage::Possibly, |day| grade(days.contains(&day), || false)),
            Self::Serial(recalled, batch) => match (&item.serial, batch) {
                (Some(serial), _) => grade(serial_key(serial) == serial_key(recalled), || false),
                (None, Some(batch)) => of_lot(&|lot| batch.coverage(lot)).min(Coverage::Possibly),
                (None, None) => Coverage::Possibly,
            },
        }
    }
}

/// Returns the form in which recalled serials are compared. People type them from a letter, so it ignores case, and takes O
/// for 0 and I for 1.
pub fn serial_key(serial: &Serial) -> String {
    serial.as_str().chars().map(|character| lot_key::as_digit(character.to_ascii_uppercase())).collect()
}

fn grade(is_covered: bool, is_possible: impl FnOnce() -> bool) -> Coverage {
    if is_covered {
        Coverage::Covered
    } else if is_possible() {
        Coverage::Possibly
    } else {
        Coverage::NotCovered
    }
}
