//! Detection of a scan's notation.

use super::{
    ParseMode,
    carrier::{ScanDataKind, ScanEnvelope},
    digital_link, element_string, envelope, epc_urn,
    error::ScanError,
    gtin, printed, pzn,
    reading::{Scan, ScanInterpretation, ScanNotation, ScanRepair},
    split::GS,
    target::InterpretationBuilder,
    trace_code,
};
use alloc::vec::Vec;

impl Scan {
    /// Builds a `Scan` from its distinct interpretations.
    pub(super) fn of(mut readings: Vec<ScanInterpretation>) -> Self {
        if readings.len() > 1 {
            return Self::Ambiguous(readings);
        }
        readings.pop().map_or(Self::Unreadable(ScanError::NotMedicine), Self::Read)
    }
}

/// Parses `text` without repairs. Returns one interpretation, or two if the text is both a valid trace code and a valid
/// element string.
pub(super) fn read(text: &[u8], mode: ParseMode) -> Result<Vec<ScanInterpretation>, ScanError> {
    let ScanEnvelope { symbology, kind, data } = ScanEnvelope::open(text)?;
    let mut draft = InterpretationBuilder::new(mode);
    match kind {
        ScanDataKind::Gs1 => read_elements(data, &mut draft),
        ScanDataKind::Gtin(len) => gtin::read(data, usize::from(len), &mut draft),
        ScanDataKind::Plain | ScanDataKind::Unknown => {
            if digital_link::after_scheme(data).is_some() {
                digital_link::read(data, &mut draft)
            } else if let Some(urn) = epc_urn::strip(data) {
                epc_urn::read(urn, &mut draft)
            } else if let Some(rest) = data.strip_prefix(envelope::OPENING) {
                envelope::read(rest, &mut draft)
            } else {
                read_unmarked(data, kind == ScanDataKind::Plain, &mut draft)
            }
        }
    }?;
    for reading in &mut draft.readings {
        reading.symbology = symbology;
    }
    Ok(draft.readings)
}

/// Parses data that has no distinctive prefix and is not marked as GS1, by trying each possible notation.
fn read_unmarked(data: &[u8], is_plain: bool, draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    if printed::is_bracketed(data, draft.mode) {
        return printed::read(data, draft);
    }
    if draft.mode == ParseMode::Strict {
        return if is_plain { trace_code::read(data, draft) } else { Err(ScanError::NoSymbology) };
    }
    if is_plain && trace_code::read(data, draft).is_ok() {
        return Ok(());
    }
    if let Some(digits) = pzn::strip(data) {
        return pzn::read(digits, draft);
    }
    if let Some(fields) = envelope::strip_partial_header(data) {
        return envelope::read_headless(fields, draft);
    }
    let result = read_elements(data, draft);
    if result == Err(ScanError::PatientData) {
        return result;
    }
    if is_plain {
        for reading in &mut draft.readings {
            reading.repairs = reading.repairs.and(ScanRepair::Unmarked);
        }
    }
    // The same characters may also be a valid trace code, in which case both interpretations are returned.
    if trace_code::read(data, draft).is_ok() || result.is_err() && gtin::read(data, data.len(), draft).is_ok() {
        return Ok(());
    }
    result
}

/// Parses an element string. Tolerant mode skips a leading separator.
fn read_elements(data: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    if draft.mode == ParseMode::Tolerant && printed::is_bracketed(data, draft.mode) {
        return printed::read(data, draft);
    }
    draft.begin(ScanNotation::ElementString);
    let data = match data {
        [GS, rest @ ..] if draft.mode == ParseMode::Tolerant => {
            draft.record_repair(ScanRepair::LeadingByte);
            rest
        }
        _ => data,
    };
    element_string::read_into(data, &mut draft.elements)?;
    draft.finish()
}
