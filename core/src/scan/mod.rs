//! The scan parser. Every notation of a pack parses to the same identity.
//!
//! ```text
//! scan ── carrier ── notation ── elements ── target
//!           ]d2      GS1 element string      01 … 21 …        pack, lot, product or logistic unit
//!                    bare GTIN
//!                    GS1 Digital Link
//!                    EPC URN
//!                    IFA PPN in ISO/IEC 15434
//!                    Chinese trace code
//!                    (01)… as printed or typed
//!                    PC: … SN: … as labelled text
//! ```
//!
//! *Strict* mode accepts only conforming data. *Tolerant* mode also handles damage from scanners and keyboards. It
//! never changes text that already parses, and repairs other text only if the repair has exactly one interpretation
//! ([`ScanInterpretation`]). Otherwise the result is *ambiguous* and lists all interpretations.
//!
//! Lot and serial numbers are opaque and case-sensitive. A link's host is displayed as untrusted and never contacted.
//! Two-digit years in GS1 dates mean 2000 to 2099.
//!
//! ```
//! use medproof_core::scan::{Mode, Scan, Target, parse};
//! let scan = parse("]d2010950400005910121ABC123\u{1d}17280531", Mode::Strict);
//! let Scan::Read(reading) = scan else { return };
//! assert!(matches!(reading.target, Target::Pack(packs) if packs[0].serial.as_str() == "ABC123"));
//! ```
//!
//! Limits: 2,048 bytes, 64 elements and 16 interpretations. Lost separators are restored only in scans of up to 256
//! bytes. Time and memory are linear in the input, except for the search for lost separators, which has a fixed step
//! limit.

pub mod carrier;
pub mod digital_link;
pub mod element_string;
pub mod pairing;
pub mod write;

mod ai;
mod ai_table;
mod concatenated;
mod control_names;
mod elements;
mod envelope;
mod epc_urn;
mod error;
mod free_text;
mod gtin;
mod hint;
mod keyboard;
mod labels;
mod notation;
mod plausible;
mod printed;
mod printed_date;
mod pzn;
mod reading;
mod repair;
mod restore;
mod split;
mod target;
#[cfg(test)]
#[expect(clippy::panic, clippy::expect_used, clippy::indexing_slicing, reason = "tests")]
mod tests;
mod trace_code;

#[doc(hidden)]
pub use crate::compat::in_scan::*;
pub use elements::{ElementIdentifier, ScanElement, ScanElements};
pub use error::ScanError;
pub use reading::{CryptoTailStatus, Scan, ScanInterpretation, ScanNotation, ScanRepair, ScanRepairSet, ScanTarget};

/// Maximum length of a scan, in bytes.
pub const MAX_LEN_BYTES: usize = 2048;

/// Maximum number of interpretations of an ambiguous scan.
pub const MAX_READINGS: usize = 16;

const MAX_ELEMENTS: usize = 64;

/// The strictness of the parser.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ParseMode {
    /// Accepts only conforming data that has a symbology identifier or is in a self-identifying notation, such as a
    /// URL.
    Strict,
    /// Also accepts data that has no symbology identifier, follows older editions or was damaged in transmission.
    Tolerant,
}

/// Parses the text of a scan.
pub fn parse(text: &str, mode: ParseMode) -> Scan {
    if text.is_empty() {
        return Scan::Unreadable(ScanError::Empty);
    }
    if text.len() > MAX_LEN_BYTES {
        return Scan::Unreadable(ScanError::TooLong);
    }
    match mode {
        ParseMode::Strict => match notation::read(text.as_bytes(), mode) {
            Ok(readings) => Scan::of(readings),
            Err(error) => Scan::Unreadable(error),
        },
        ParseMode::Tolerant => repair::read(text),
    }
}
