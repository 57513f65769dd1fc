//! Text forms of product codes and states, as the API and the PostgreSQL tables use them.

use medproof_core::{
    identity::{ProductCode, ProductCodeScheme},
    leaf::{State, StateCode},
    scan::{ParseMode, Scan, ScanTarget, parse},
};

/// Parses a GTIN of 12 to 14 digits, or `scheme:code`.
pub fn parse_product(text: &str) -> Option<ProductCode> {
    let (scheme, code) = text.split_once(':').unwrap_or(("1", text));
    match parse_scheme(scheme)? {
        ProductCodeScheme::Gtin => ProductCode::from_gtin14(&pad_gtin(code)).ok(),
        scheme => ProductCode::new(scheme, code).ok(),
    }
}

/// Like [`parse_product`], but also accepts a Chinese trace code, and its first seven digits without a scheme.
pub fn parse_typed_product(text: &str) -> Option<ProductCode> {
    let is_trace_code = || match parse(text, ParseMode::Tolerant) {
        Scan::Read(reading) => products_of(reading.target).iter().any(|code| code.scheme() == ProductCodeScheme::China),
        _ => false,
    };
    let is_chinese = text.bytes().all(|byte| byte.is_ascii_digit())
        && ((text.len() == 7 && text.starts_with('8')) || (text.len() == 20 && is_trace_code()));
    if is_chinese { ProductCode::new(ProductCodeScheme::China, text.get(..7)?).ok() } else { parse_product(text) }
}

/// Returns the codes of the products that `text` can name, as a product code or as a scan.
pub fn named_products(text: &str) -> Vec<ProductCode> {
    let scanned = parse(text, ParseMode::Tolerant).plausible().into_iter();
    parse_typed_product(text).into_iter().chain(scanned.flat_map(|reading| products_of(reading.target))).collect()
}

fn products_of(target: ScanTarget) -> Vec<ProductCode> {
    match target {
        ScanTarget::Pack(packs) => packs.into_iter().map(|pack| pack.product).collect(),
        ScanTarget::Lot { products, .. } | ScanTarget::Product(products) => products,
        _ => Vec::new(),
    }
}

/// Parses the numeric ID of a product code scheme: `1` for GTIN, `2` for PZN, `3` for China, `4` for national.
pub fn parse_scheme(text: &str) -> Option<ProductCodeScheme> {
    match text {
        "1" => Some(ProductCodeScheme::Gtin),
        "2" => Some(ProductCodeScheme::Pzn),
        "3" => Some(ProductCodeScheme::China),
        "4" => Some(ProductCodeScheme::National),
        _ => None,
    }
}

/// Formats a product code as `scheme:code`.
pub fn product_text(product: &ProductCode) -> String {
    format!("{}:{}", product.scheme() as u8, product.code())
}

/// Returns the stable name of a state, or `newer` for one that this version does not know.
pub fn state_name(code: StateCode) -> &'static str {
    code.known().map_or("newer", State::name)
}

/// Pads a 12- or 13-digit GTIN to 14 digits, because barcodes and spreadsheets drop leading zeros. An 8-digit code is
/// not padded, because it might not be a GTIN.
fn pad_gtin(gtin: &str) -> String {
    let is_short = matches!(gtin.len(), 12 | 13) && gtin.bytes().all(|byte| byte.is_ascii_digit());
    if is_short { format!("{gtin:0>14}") } else { gtin.to_owned() }
}
