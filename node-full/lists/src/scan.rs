//! Parses complete pack codes in cells: GS1 element strings, Chinese drug trace codes and URLs.

use crate::error::{Code, ListError, Result};
use medproof_core::{
    identity::{Day, Lot, ProductCode, Serial},
    scan::{ParseMode, Scan, ScanError, ScanRepair, ScanTarget, parse},
    verdict::codes,
};

/// The fields of a parsed code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScannedCode {
    pub(crate) product: ProductCode,
    pub(crate) serial: Option<Serial>,
    pub(crate) lot: Option<Lot>,
    pub(crate) expiry: Option<Day>,
}

/// Returns true if `text` is a complete code that includes the product, instead of a bare serial.
pub(crate) fn is_whole_code(text: &str) -> bool {
    let starts = ["(01)", "(00)", "]", "[)>", "http://", "https://", "urn:epc:", "\u{1d}"];
    starts.iter().any(|start| text.starts_with(start)) || (text.len() > MAX_SERIAL && text.starts_with("01"))
}

/// Parses a code with the same parser as scanner input. Ambiguous codes are rejected.
pub(crate) fn read(text: &str) -> Result<ScannedCode> {
    let refused = |code: &str| ListError::new(Code::Scan).with("found", text).with("cause", code);
    let reading = match parse(text, ParseMode::Tolerant) {
        // Words beside a code may say that the pack is void, so a cell must hold the code alone.
        Scan::Read(reading) if reading.repairs.contains(ScanRepair::SurroundingText) => {
            return Err(refused(ScanError::NotMedicine.code()));
        }
        Scan::Read(reading) => reading,
        Scan::Ambiguous(_) => return Err(refused(codes::AMBIGUOUS)),
        Scan::Unreadable(error) => return Err(refused(error.code())),
        _ => return Err(refused("scan.unreadable")),
    };
    let (product, serial) = match reading.target {
        ScanTarget::Pack(packs) => packs.into_iter().next().map(|pack| (pack.product, Some(pack.serial))),
        ScanTarget::Lot { products, .. } | ScanTarget::Product(products) => {
            products.into_iter().next().map(|code| (code, None))
        }
        _ => None,
    }
    .ok_or_else(|| refused("identifier.scan.no-key"))?;
    Ok(ScannedCode { product, serial, lot: reading.lot, expiry: reading.expiry })
}

/// Maximum length of a serial. Longer text that starts with `01` is treated as a complete code.
const MAX_SERIAL: usize = 20;
