//! Codes that people type or paste: digits in groups, labelled values, and a trace code inside other text or a link.
//!
//! This is the last step of tolerant reading. It sees only text that no notation could read.

use super::{
    ParseMode,
    carrier::{ScanDataKind, ScanEnvelope},
    digital_link,
    error::ScanError,
    labels::LabelledValues,
    notation, printed,
    reading::{ScanInterpretation, ScanRepair},
    split::{GS, digit_groups, is_digits, is_group_separator},
    target::InterpretationBuilder,
    trace_code,
};
use alloc::vec::Vec;

/// Finds a code in `text`. Returns `error`, the reason why no notation fits, unless there is a more specific one.
pub(super) fn read(text: &[u8], error: ScanError) -> Result<Vec<ScanInterpretation>, ScanError> {
    let Ok(ScanEnvelope { symbology, kind: ScanDataKind::Unknown | ScanDataKind::Plain, data }) =
        ScanEnvelope::open(text)
    else {
        return Err(error);
    };
    let is_final = matches!(error, ScanError::PatientData | ScanError::TwoScans | ScanError::Urn);
    if is_final || data.contains(&GS) || printed::is_bracketed(data, ParseMode::Tolerant) {
        return Err(error);
    }
    let (mut readings, repair) = match digit_groups(data) {
        Some(digits) => (read_digits(&digits, error)?, ScanRepair::DigitGroups),
        None => (read_text(data, error)?, ScanRepair::SurroundingText),
    };
    for reading in &mut readings {
        (reading.symbology, reading.repairs) = (symbology, reading.repairs.and(repair));
    }
    Ok(readings)
}

/// Reads the digits of a text that consists only of digit groups.
fn read_digits(digits: &[u8], error: ScanError) -> Result<Vec<ScanInterpretation>, ScanError> {
    match (digits.first(), digits.len()) {
        (_, trace_code::LEN) => notation::read(digits, ParseMode::Tolerant),
        (Some(&DRUG_PREFIX), len) if len.is_multiple_of(trace_code::LEN) => Err(ScanError::TwoScans),
        (Some(&DRUG_PREFIX), 15..=25) if error != ScanError::NoKey => Err(ScanError::TraceCodeLength),
        _ => Err(error),
    }
}

fn read_text(data: &[u8], error: ScanError) -> Result<Vec<ScanInterpretation>, ScanError> {
    let mut draft = InterpretationBuilder::new(ParseMode::Tolerant);
    if let Some(link) = digital_link::after_scheme(data) {
        let is_other_link = matches!(error, ScanError::NoKey | ScanError::CompressedLink | ScanError::Link);
        let link = digital_link::unescape(link, true).unwrap_or_else(|_| Vec::from(link));
        let code = if is_other_link { find_trace_code(&link)? } else { None };
        trace_code::read(&code.ok_or(error)?, &mut draft)?;
        return Ok(draft.readings);
    }
    let labelled = LabelledValues::of(data);
    match (labelled.trace_code, labelled.product) {
        (Some(value), _) if printed::is_bracketed(value, draft.mode) => printed::read(value, &mut draft)?,
        (Some(value), _) => {
            let mut digits = digit_groups(value).unwrap_or_default();
            // Packs print the code in two parts: the drug's seven digits, and the serial.
            if digits.len() == 7 {
                digits.extend(labelled.serial.and_then(digit_groups).unwrap_or_default());
            }
            let cause = if digits.is_empty() { ScanError::Labels } else { ScanError::TraceCodeLength };
            let found = find_trace_code(data)?;
            let code = if digits.len() == trace_code::LEN { digits } else { found.ok_or(cause)? };
            trace_code::read(&code, &mut draft)?;
        }
        (None, Some(product)) => labelled.read_gs1(product, &mut draft)?,
        (None, None) => {
            let code = if labelled.serial.is_none() { find_trace_code(data)? } else { None };
            let cause = if labelled.starts_with_label { ScanError::NoProduct } else { error };
            trace_code::read(&code.ok_or(cause)?, &mut draft)?;
        }
    }
    Ok(draft.readings)
}

/// Finds a drug trace code in `text`, in one piece or in groups. Fails if there are two different ones.
fn find_trace_code(text: &[u8]) -> Result<Option<Vec<u8>>, ScanError> {
    let words = || text.split(|c| !c.is_ascii_alphanumeric());
    // Beside a GTIN or an SSCC, 20 digits are a GS1 serial number.
    if words().any(|word| word.len() >= 13 && word.starts_with(b"0") && is_digits(word.get(..13).unwrap_or(word))) {
        return Ok(None);
    }
    let runs = text.split(|c| !c.is_ascii_digit() && !is_group_separator(c));
    let groups = runs.filter(|run| !is_digits(run.trim_ascii()));
    let mut found = None;
    for digits in words().chain(groups).filter_map(digit_groups) {
        if digits.len() == trace_code::LEN && digits.first() == Some(&DRUG_PREFIX) {
            if found.is_some_and(|other| other != digits) {
                return Err(ScanError::TwoScans);
            }
            found = Some(digits);
        }
    }
    Ok(found)
}

/// The first digit of a drug's trace code. Without a label, it tells the code from an order or tracking number.
const DRUG_PREFIX: u8 = b'8';
