//! Parsing and formatting of the API's identifiers: products, lots, units and dates.

pub use super::invalid::parameter;
use super::{invalid, problem::Problem};
use medproof_basics::identifiers;
pub use medproof_basics::identifiers::{product_text, state_name};
use medproof_core::identity::{Day, Lot, ProductCode, ProductCodeScheme, Sscc};

/// Parses a product code: either a GTIN of 12 to 14 digits, or `scheme:code`. The scheme is `1` for GTIN, `2` for PZN,
/// `3` for a Chinese code or `4` for another national code. A Chinese code needs no scheme, and may be a whole trace
/// code.
pub fn product(text: &str) -> Result<ProductCode, Problem> {
    identifiers::parse_typed_product(text).ok_or_else(|| invalid_product(text))
}

/// Explains why `text` is not a product code.
fn invalid_product(text: &str) -> Problem {
    let (scheme, code) = text.split_once(':').unwrap_or(("1", text));
    let is_valid = |code: &str| identifiers::parse_product(&format!("{scheme}:{code}")).is_some();
    match identifiers::parse_scheme(scheme) {
        None => invalid::value("product", text, "invalid.scheme"),
        Some(ProductCodeScheme::Gtin) => invalid::numeric_code("product", code, "GTIN", "12–14", is_valid),
        Some(ProductCodeScheme::Pzn) => invalid::numeric_code("product", code, "PZN", "8", is_valid),
        Some(ProductCodeScheme::China) => invalid::value("product", code, "invalid.china-code"),
        Some(_) => invalid::value("product", code, "invalid.national-code"),
    }
}

/// Parses a lot number as it is printed, and returns its GS1 form.
pub fn lot(text: &str) -> Result<Lot, Problem> {
    medproof_core::coverage::gs1_lot(text).or_else(|_| issued_lot(text))
}

/// Parses the number of a lot that a member issues. It goes into barcodes, so it must have GS1's characters.
pub fn issued_lot(text: &str) -> Result<Lot, Problem> {
    Lot::new(text).map_err(|error| invalid::opaque_text("lot", text, error))
}

/// Parses an 18-digit SSCC.
pub fn sscc(text: &str) -> Result<Sscc, Problem> {
    Sscc::new(text).map_err(|_| invalid::numeric_code("sscc", text, "SSCC", "18", |sscc| Sscc::new(sscc).is_ok()))
}

/// Parses a `YYYY-MM-DD` date.
pub fn day(text: &str) -> Result<Day, Problem> {
    let mut parts = text.splitn(3, '-').map(|part| part.parse::<u32>().ok());
    let mut part = || parts.next().flatten();
    let date = (part(), part(), part());
    let (Some(year), Some(month), Some(day)) = date else {
        return Err(invalid::value("day", text, "invalid.date-format"));
    };
    Day::from_date(year, month, day).ok_or_else(|| invalid::value("day", text, "invalid.date"))
}
