//! Caller-supplied options for reading a list.

use crate::date::DateOrder;
use medproof_core::identity::{Day, Lot, ProductCode};

/// Defaults and hints for information that the list does not contain.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "callers fill in what they know")]
pub struct ListReadOptions {
    /// The product for rows that do not specify one.
    pub product: Option<ProductCode>,
    /// The lot for rows that do not specify one.
    pub lot: Option<Lot>,
    /// The expiry date for lots that do not specify one.
    pub expiry: Option<Day>,
    /// The date order, for lists in which it is ambiguous.
    pub dates: Option<DateOrder>,
    /// The name of the workbook sheet to read.
    pub sheet: Option<String>,
}
