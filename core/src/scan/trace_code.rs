//! The Chinese drug trace code of 20 characters (NMPAB/T 1002): 7 for the drug, 13 for the unit.
//!
//! The check scheme of the issuing platforms is not public, so only the length and character set (digits and capital
//! letters) are validated.

use super::{error::ScanError, reading::ScanNotation, target::InterpretationBuilder};

/// Number of characters in a trace code.
pub(super) const LEN: usize = 20;

/// Reads `data` if it is a trace code.
pub(super) fn read(data: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    if data.len() != LEN || !data.iter().all(|c| c.is_ascii_digit() || c.is_ascii_uppercase()) {
        return Err(ScanError::NotMedicine);
    }
    draft.begin(ScanNotation::ChinaTrace);
    draft.elements.add(b"", data)?;
    draft.finish()
}
