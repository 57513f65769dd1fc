//! The symbology identifier in front of a scan (ISO/IEC 15424).

use super::error::ScanError;
#[doc(hidden)]
pub use crate::compat::in_scan_carrier::*;

/// A scan split into symbology identifier and data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScanEnvelope<'a> {
    /// The three-character symbology identifier, if present.
    pub symbology: Option<[u8; 3]>,
    /// The kind of data that the identifier indicates.
    pub kind: ScanDataKind,
    /// The data after the identifier.
    pub data: &'a [u8],
}

/// The kind of data indicated by a symbology identifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ScanDataKind {
    /// There is no identifier.
    Unknown,
    /// Data that is not marked as GS1.
    Plain,
    /// A GS1 element string: `]C1 ]e0 ]d2 ]d8 ]Q3 ]J1`.
    Gs1,
    /// A GTIN with the given number of digits: 13 for `]E0`, 8 for `]E4`, 14 for `]I0` and `]I1`.
    Gtin(u8),
}

impl<'a> ScanEnvelope<'a> {
    /// Splits `scan`. It has a symbology identifier if it starts with `]`.
    pub fn open(scan: &'a [u8]) -> Result<Self, ScanError> {
        if scan.first() != Some(&b']') {
            return Ok(Self { symbology: None, kind: ScanDataKind::Unknown, data: scan });
        }
        let (id, data) = scan.split_first_chunk::<3>().ok_or(ScanError::Symbology)?;
        let [_, letter, modifier] = *id;
        if !is_symbology_letter(letter) || !modifier.is_ascii_digit() {
            return Err(ScanError::Symbology);
        }
        let marks = |ids: &[u8]| ids.as_chunks::<2>().0.contains(&[letter, modifier]);
        let kind = match letter {
            _ if marks(b"C1J1e0d2d8Q3") => ScanDataKind::Gs1,
            b'E' if modifier == b'0' => ScanDataKind::Gtin(13),
            b'E' if modifier == b'4' => ScanDataKind::Gtin(8),
            _ if marks(b"I0I1") => ScanDataKind::Gtin(14),
            _ => ScanDataKind::Plain,
        };
        if data.is_empty() && kind != ScanDataKind::Plain {
            return Err(ScanError::Empty);
        }
        Ok(Self { symbology: Some(*id), kind, data })
    }
}

/// Returns true if `letter` is the ISO/IEC 15424 code of a barcode symbology used on medicines and their cases.
const fn is_symbology_letter(letter: u8) -> bool {
    matches!(letter, b'A' | b'C' | b'E'..=b'G' | b'I'..=b'L' | b'O' | b'Q' | b'U' | b'X' | b'Z' | b'd' | b'e' | b'z')
}
