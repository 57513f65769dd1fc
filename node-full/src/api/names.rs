//! How requests and answers name things: products, lots, units, days.

pub(crate) use super::invalid::parameter;

use super::{invalid, problem::Problem};
use medproof_core::{
    identity::{Day, Lot, ProductCode, Scheme, Sscc},
    leaf::{State, StateCode},
};

/// A product code: a GTIN of 12 to 14 digits, or `scheme:code` with scheme `1` GTIN, `2` PZN, `3` China, `4` national.
pub fn product(text: &str) -> Result<ProductCode, Problem> {
    let (scheme, code) = text.split_once(':').unwrap_or(("1", text));
    if scheme == "1" {
        let read = |gtin: &str| ProductCode::from_gtin14(&with_zeros(gtin));
        return read(code)
            .map_err(|_| invalid::numeric_code("product", code, "GTIN", "12–14", |gtin| read(gtin).is_ok()));
    }
    let scheme = scheme_of(scheme).ok_or_else(|| invalid::value("product", text, "invalid.scheme"))?;
    let is_valid = |code: &str| ProductCode::new(scheme, code).is_ok();
    ProductCode::new(scheme, code).map_err(|_| match scheme {
        Scheme::Pzn => invalid::numeric_code("product", code, "PZN", "8", is_valid),
        Scheme::China => invalid::value("product", code, "invalid.china-code"),
        _ => invalid::value("product", code, "invalid.national-code"),
    })
}

/// A GTIN with its first zeros, which bar codes and spreadsheets leave out. One of 8 digits may be another code as well.
fn with_zeros(gtin: &str) -> String {
    let is_short = matches!(gtin.len(), 12 | 13) && gtin.bytes().all(|byte| byte.is_ascii_digit());
    if is_short { format!("{gtin:0>14}") } else { gtin.to_owned() }
}

/// A product code as [`product`] reads it.
pub(crate) fn product_text(product: &ProductCode) -> String {
    format!("{}:{}", product.scheme() as u8, product.code())
}

/// A lot number.
pub fn lot(text: &str) -> Result<Lot, Problem> {
    Lot::new(text).map_err(|error| invalid::opaque_text("lot", text, error))
}

/// An SSCC of 18 digits.
pub(crate) fn sscc(text: &str) -> Result<Sscc, Problem> {
    Sscc::new(text).map_err(|_| invalid::numeric_code("sscc", text, "SSCC", "18", |sscc| Sscc::new(sscc).is_ok()))
}

/// A day as `YYYY-MM-DD`.
pub fn day(text: &str) -> Result<Day, Problem> {
    let mut parts = text.splitn(3, '-').map(|part| part.parse::<u32>().ok());
    let mut part = || parts.next().flatten();
    let date = (part(), part(), part());
    let (Some(year), Some(month), Some(day)) = date else {
        return Err(invalid::value("day", text, "invalid.date-format"));
    };
    Day::from_date(year, month, day).ok_or_else(|| invalid::value("day", text, "invalid.date"))
}

fn scheme_of(text: &str) -> Option<Scheme> {
    Some(match text {
        "2" => Scheme::Pzn,
        "3" => Scheme::China,
        "4" => Scheme::National,
        _ => return None,
    })
}

/// The stable name of a state; `newer` for one that this node does not know.
pub(crate) fn state_name(code: StateCode) -> &'static str {
    code.known().map_or("newer", State::name)
}
