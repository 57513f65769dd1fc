//! Parses codes, lots and serials from cells, including values that a spreadsheet has converted to numbers.

use crate::{
    batch_text::{BatchPart, read_batch_text},
    cell::{Cell, is_blank},
    error::{Code, ListError, Result},
    workbook::MAX_EXACT,
};
use medproof_core::{
    coverage::{LotKey, RecallScope, gs1_lot},
    identity::{Lot, ProductCode, ProductCodeScheme, Serial},
};

/// Recovers the text of a code that a spreadsheet may have converted to a number. Fails if digits were lost.
pub(crate) fn code_text(cell: &Cell) -> Result<String> {
    let lost = || ListError::new(Code::Rounded).with("found", cell.display_text());
    match cell {
        Cell::Text(text) if is_scientific(text) => Err(lost()),
        Cell::Text(text) => Ok(text.to_string()),
        Cell::Number(number) if number.fract() == 0.0 && (0.0..MAX_EXACT).contains(number) => {
            Ok(format!("{number:.0}"))
        }
        Cell::Number(_) => Err(lost()),
        Cell::Day(_) => Err(ListError::new(Code::BecameDate).with("found", cell.display_text())),
        Cell::Invalid(_) => Err(ListError::new(Code::Broken).with("found", cell.display_text())),
    }
}

/// Parses a lot number. Unless it comes from a GS1 code, it may have other characters, and its printed form is returned too.
pub(crate) fn lot(cell: &Cell, is_in_gs1_code: bool) -> Result<(Lot, Option<String>)> {
    let text = code_text(cell)?;
    if let Ok(lot) = Lot::new(&text) {
        return Ok((lot, None));
    }
    // Words without a digit, lists and ranges are not one batch.
    let is_one = |part: &BatchPart| part.single == Some(RecallScope::Lot(LotKey::new(&text)));
    let is_printed =
        !is_in_gs1_code && text.contains(char::is_numeric) && read_batch_text(&text).parts.iter().any(is_one);
    match gs1_lot(&text) {
        Ok(lot) if is_printed => Ok((lot, Some(text))),
        _ => Err(ListError::new(Code::Lot).with("found", text)),
    }
}

/// Parses a serial number.
pub(crate) fn serial(text: &str) -> Result<Serial> {
    Serial::new(text).map_err(|_| ListError::new(Code::Serial).with("found", text))
}

/// Parses a product code: a GTIN of 8 to 14 digits, possibly without leading zeros, or `scheme:code`.
pub(crate) fn product(cell: &Cell) -> Result<ProductCode> {
    let wrong = || ListError::new(Code::Product).with("found", cell.display_text());
    let text = match cell {
        Cell::Text(text) => expand_number(text.trim_start_matches('\''))
            .ok_or_else(|| ListError::new(Code::Rounded).with("found", text))?,
        cell => code_text(cell)?,
    };
    if let Some((scheme, code)) = text.split_once(':') {
        return with_scheme(scheme, code).ok_or_else(wrong);
    }
    gtin(&text).ok_or_else(wrong)
}

/// Parses a German pharmacy product number (PZN) of 8 digits, or 7 digits from before 2013.
pub(crate) fn pzn(cell: &Cell) -> Result<ProductCode> {
    let text = code_text(cell)?;
    let digits: String = text.chars().filter(char::is_ascii_digit).collect();
    ProductCode::new(ProductCodeScheme::Pzn, &format!("{digits:0>8}"))
        .map_err(|_| ListError::new(Code::Pzn).with("found", text))
}

/// Returns true if `text` is in a spreadsheet's scientific notation, such as `9.5E+12`.
pub(crate) fn is_scientific(text: &str) -> bool {
    let Some((mantissa, exponent)) = text.split_once(['E', 'e']) else { return false };
    let is_mantissa = mantissa.starts_with(|c: char| c.is_ascii_digit())
        && mantissa.chars().all(|c| c.is_ascii_digit() || matches!(c, '.' | ','));
    let power = exponent.strip_prefix('+').unwrap_or_default();
    is_mantissa && power.len() >= 2 && power.bytes().all(|c| c.is_ascii_digit())
}

/// Returns true for China's national drug code (药品本位码). It has a GTIN's check digit, but is in no barcode.
pub(crate) fn is_national_code(text: &str) -> bool {
    text.len() == 14 && text.starts_with("869") && text.bytes().all(|c| c.is_ascii_digit())
}

/// Parses a GTIN of 8 to 14 digits with a valid check digit, restoring its leading zeros.
pub(crate) fn gtin(text: &str) -> Option<ProductCode> {
    let digits: String = text.chars().filter(|c| !is_blank(*c) && *c != '-').collect();
    // Accept 11 to 14 digits, because a spreadsheet strips up to three leading zeros, or exactly 8 for a GTIN-8.
    let is_len = matches!(digits.len(), 8 | 11..=14);
    if !is_len || !digits.bytes().all(|c| c.is_ascii_digit()) {
        return None;
    }
    ProductCode::from_gtin14(&format!("{digits:0>14}")).ok()
}

/// Recovers the digits of a number written with a fraction, thousands separators or an exponent. Returns `None` if
/// digits are missing.
fn expand_number(text: &str) -> Option<String> {
    if is_scientific(text) {
        let (mantissa, power) = text.split_once(['E', 'e'])?;
        let digits: String = mantissa.chars().filter(char::is_ascii_digit).collect();
        // Require the mantissa to have every digit, because the zeros implied by the exponent may hide digits that were
        // rounded away.
        return (digits.len() == power.trim_start_matches('+').parse::<usize>().ok()?.checked_add(1)?)
            .then_some(digits);
    }
    let whole =
        text.split_once('.').filter(|(_, fraction)| !fraction.is_empty() && fraction.bytes().all(|c| c == b'0'));
    let text = whole.map_or(text, |(whole, _)| whole);
    let is_grouped = text.contains(',') && text.split(',').skip(1).all(|group| group.len() == 3);
    Some(if is_grouped { text.replace(',', "") } else { text.to_owned() })
}

fn with_scheme(scheme: &str, code: &str) -> Option<ProductCode> {
    let scheme = match scheme.trim() {
        "1" => return gtin(code),
        "2" => ProductCodeScheme::Pzn,
        "3" => ProductCodeScheme::China,
        "4" => ProductCodeScheme::National,
        _ => return None,
    };
    ProductCode::new(scheme, code.trim()).ok()
}

/// Parses a product code: a GTIN, with or without its leading zeros, or `scheme:code`.
pub fn product_code(text: &str) -> Result<ProductCode> {
    product(&Cell::text(text))
}

/// Formats a product code as a GTIN-14 or `scheme:code`, which `product_code` can parse.
pub fn product_text(product: &ProductCode) -> String {
    match product.scheme() {
        ProductCodeScheme::Gtin => product.code().to_owned(),
        scheme => format!("{}:{}", scheme as u8, product.code()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn product_of(text: &str) -> std::result::Result<String, &'static str> {
        product(&Cell::text(text)).map(|product| product_text(&product)).map_err(|error| error.code().as_str())
    }

    #[test]
    fn a_gtin_gets_its_zeros_back_or_is_refused() {
        for text in [
            "09504000059101",
            "9504000059101",
            "9504000059101.0",
            "9,504,000,059,101",
            "9.504000059101E+12",
            "1:09504000059101",
            "9504000-05910-1",
            "９５０４００００５９１０１",
            "'9504000059101",
        ] {
            assert_eq!(product_of(text), Ok("09504000059101".into()), "{text}");
        }
        // A UPC that begins with 0, and a GTIN-8.
        assert_eq!(product_of("12345678905"), Ok("00012345678905".into()));
        assert_eq!(product_of("96385074"), Ok("00000096385074".into()));
        // Rounded numbers must be rejected even if, like 9.7E+12, they happen to have a valid check digit.
        for text in ["9.5E+12", "9.7E+12", "9.50400005910E+12", "9,504E+12"] {
            assert_eq!(product_of(text), Err("list.rounded"), "{text}");
        }
        for text in ["9504000059102", "950400005910", "x", "", "5:1", "YP00123"] {
            assert_eq!(product_of(text), Err("list.product"), "{text}");
        }
        assert_eq!(
            product(&Cell::Number(9_504_000_059_101.0)).map(|product| product_text(&product)),
            Ok("09504000059101".into())
        );
        assert_eq!(product_of("3:8123X67"), Ok("3:8123X67".into()));
    }

    #[test]
    fn a_code_that_lost_digits_is_refused() {
        let code = |cell| code_text(&cell).map_err(|error| error.code().as_str());
        assert_eq!(code(Cell::text("1E10")), Ok("1E10".into()));
        assert_eq!(code(Cell::text("1.00E+10")), Err("list.rounded"));
        assert_eq!(code(Cell::Number(123.0)), Ok("123".into()));
        assert_eq!(code(Cell::Number(1.5)), Err("list.rounded"));
        assert_eq!(code(Cell::Number(81_234_567_890_123_400_000.0)), Err("list.rounded"));
        assert_eq!(code(Cell::Invalid("#N/A".into())), Err("list.broken"));
    }

    #[test]
    fn a_pzn_gets_its_zero_back() {
        let read =
            |text| pzn(&Cell::text(text)).map(|product| product_text(&product)).map_err(|error| error.code().as_str());
        assert_eq!(read("3752864"), Ok("2:03752864".into()));
        assert_eq!(read("PZN-03752864"), Ok("2:03752864".into()));
        assert_eq!(read("03752863"), Err("list.pzn"));
    }
}
