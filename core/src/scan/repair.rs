//! Repairs damage done to a scan by scanners, keyboards and typing, and returns every valid interpretation.
//!
//! The steps are:
//!
//! 1. Convert full-width characters to ASCII, and trim whitespace and control characters.
//! 2. Drop the product's EAN if it was joined to the code and the rest can be parsed.
//! 3. Parse the scan as is, allowing for separators that arrived as other characters.
//! 4. Restore missing separators wherever the result conforms.
//! 5. If nothing could be read, look for a code in typed or pasted text.
//!
//! Steps 3 and 4 also try other keyboard layouts and Caps Lock, unless an intact symbology identifier rules them out.
//! Step 4 runs if step 3 found nothing, or if a value from step 3 may contain further elements.
//!
//! A scan that contains a patient identifier is rejected in step 3 and never repaired.

use super::{
    MAX_READINGS, ParseMode, concatenated, control_names,
    error::ScanError,
    free_text, hint, keyboard, notation,
    reading::{Scan, ScanInterpretation, ScanNotation, ScanRepair, ScanRepairSet, ScanTarget},
    restore,
    split::GS,
};
use crate::identity::is_cset82;
use alloc::{string::String, vec::Vec};

/// Parses `text` with repairs.
pub(super) fn read(text: &str) -> Scan {
    let (text, edges) = cleaned(text);
    // Web pages put no-break and thin spaces between groups of digits.
    let plain_blanks = || text.chars().map(|c| if !c.is_ascii() && is_blank(c) { ' ' } else { c }).collect::<String>();
    match without_ean(text.as_bytes()).or_else(|error| free_text::read(plain_blanks().as_bytes(), error)) {
        Ok(readings) if readings.len() > MAX_READINGS => Scan::Unreadable(ScanError::TooManyReadings),
        Ok(mut readings) => {
            readings.iter_mut().for_each(|reading| reading.repairs = reading.repairs.union(edges));
            Scan::of(readings)
        }
        Err(error) => Scan::Unreadable(error),
    }
}

/// Runs repair steps 2 to 4 from the module documentation, starting with the removal of a joined EAN.
fn without_ean(text: &[u8]) -> Result<Vec<ScanInterpretation>, ScanError> {
    let shorter = concatenated::without_ean(text);
    let mut found = InterpretationSet::default();
    // If the text starts with a symbology identifier, the digits that look like an EAN might be part of the scanned
    // data. So also parse the text with those digits left in.
    if !shorter.is_empty() && text.starts_with(b"]") {
        found.add(parse_or_restore(text).unwrap_or_default(), ScanRepairSet::NONE);
    }
    for shorter in shorter {
        found.add(parse_or_restore(&shorter).unwrap_or_default(), ScanRepairSet::NONE.and(ScanRepair::OtherCode));
    }
    if found.readings.is_empty() { parse_or_restore(text) } else { Ok(found.readings) }
}

/// Runs repair steps 3 and 4: parses the text and, if necessary, restores missing separators.
fn parse_or_restore(text: &[u8]) -> Result<Vec<ScanInterpretation>, ScanError> {
    let shown = parse_complete(text, true);
    if let Err(error @ (ScanError::PatientData | ScanError::TwoKeys | ScanError::TooManyReadings)) = shown {
        return Err(error);
    }
    let typed = keyboard_variants(text, shown.is_ok());
    let mut found = InterpretationSet::default();
    let error = shown.map(|readings| found.add(readings, ScanRepairSet::NONE)).err();
    for (text, repairs) in &typed {
        match parse_complete(text, false) {
            Ok(readings) => found.add(readings, *repairs),
            Err(ScanError::TooManyReadings) => return Err(ScanError::TooManyReadings),
            Err(_) => {}
        }
    }
    if let (Some(error), true) = (error, found.readings.is_empty()) {
        if concatenated::is_double_scan(text) {
            return Err(ScanError::TwoScans);
        }
        found.add(restored(text)?, ScanRepairSet::NONE);
        let typed = if found.readings.is_empty() { typed } else { self::keyboard_variants(text, true) };
        for (text, repairs) in &typed {
            found.add(restored(text)?, *repairs);
        }
        if found.readings.is_empty() {
            return Err(hint::refine_error(text, error));
        }
    }
    Ok(found.readings)
}

/// A list of interpretations without duplicates.
#[derive(Default)]
struct InterpretationSet {
    readings: Vec<ScanInterpretation>,
}

impl InterpretationSet {
    /// Adds each of `readings` that is not in the set yet, and records `repairs` on it.
    fn add(&mut self, readings: Vec<ScanInterpretation>, repairs: ScanRepairSet) {
        for mut reading in readings {
            reading.repairs = reading.repairs.union(repairs);
            if !self.readings.iter().any(|known| known.form == reading.form && known.elements == reading.elements) {
                self.readings.push(reading);
            }
        }
    }
}

/// Runs step 1: normalizes and trims the text.
fn cleaned(text: &str) -> (String, ScanRepairSet) {
    let (mut normalized, mut repairs) = (String::with_capacity(text.len()), ScanRepairSet::NONE);
    for c in text.chars() {
        normalized.push(match c {
            '\u{ff01}'..='\u{ff5e}' => char::from_u32(c as u32 - 0xfee0).unwrap_or(c),
            '【' | '〔' => '(',
            '】' | '〕' => ')',
            '\u{3000}' => ' ',
            _ => c,
        });
    }
    if normalized != text {
        repairs = repairs.and(ScanRepair::FullWidth);
    }
    let rest = normalized.trim_start_matches(is_blank);
    if rest.len() < normalized.len() {
        repairs = repairs.and(ScanRepair::LeadingByte);
    }
    // Keep a trailing GS, RS or EOT control character, because it is part of the barcode's data.
    let data = rest.trim_end_matches(|c| is_blank(c) && !matches!(c, '\u{1d}' | '\u{1e}' | '\u{4}'));
    if data.len() < rest.len() {
        repairs = repairs.and(ScanRepair::TrailingByte);
    }
    (String::from(data), repairs)
}

/// Returns true for whitespace, control and zero-width characters. No notation starts or ends with them.
const fn is_blank(c: char) -> bool {
    matches!(c, '\0'..=' ' | '\u{7f}'..='\u{a0}' | '\u{2000}'..='\u{200f}' | '\u{2028}'..='\u{202f}' | '\u{2060}' | '\u{feff}')
}

/// Returns the texts that the scanner may have sent under other keyboard settings. Returns none if the text already
/// parses and has a symbology identifier.
fn keyboard_variants(text: &[u8], is_readable: bool) -> Vec<(Vec<u8>, ScanRepairSet)> {
    if is_readable && text.starts_with(b"]") {
        return Vec::new();
    }
    let exchanged =
        control_names::replace_names(text).or_else(|| replace_substitute_separator(text).filter(|_| is_readable));
    let Some(exchanged) = exchanged else { return keyboard::variants(text, is_readable) };
    let mut typed = keyboard::variants(&exchanged, is_readable);
    for (_, repairs) in &mut typed {
        *repairs = repairs.and(ScanRepair::SeparatorReplaced);
    }
    typed
}

/// Runs repair step 3 on one text. Accepts spelled-out separators such as `<GS>`. If `as_shown` is true, also accepts a
/// substitute character in place of the separator.
fn parse_complete(text: &[u8], as_shown: bool) -> Result<Vec<ScanInterpretation>, ScanError> {
    let shown = notation::read(text, ParseMode::Tolerant);
    let named = control_names::replace_names(text);
    let other = if named.is_none() && shown.is_err() && as_shown { replace_substitute_separator(text) } else { named };
    let Some(other) = other else { return shown.and_then(|readings| with_split_values(text, readings)) };
    match (shown, notation::read(&other, ParseMode::Tolerant)) {
        (Err(ScanError::PatientData), _) | (_, Err(ScanError::PatientData)) => Err(ScanError::PatientData),
        (shown, Err(_)) => shown,
        (shown, Ok(replaced)) => {
            let mut readings = shown.unwrap_or_default();
            readings.extend(with_repair(replaced, ScanRepair::SeparatorReplaced));
            Ok(readings)
        }
    }
}

/// Adds interpretations in which a value is split into further elements. This applies only to a scan without any
/// separators, which may have lost them.
fn with_split_values(text: &[u8], mut readings: Vec<ScanInterpretation>) -> Result<Vec<ScanInterpretation>, ScanError> {
    if let [reading] = readings.as_slice()
        && reading.form == ScanNotation::ElementString
        && !reading.repairs.contains(ScanRepair::Brackets)
        && !text.contains(&GS)
    {
        let others =
            restore::restored(text).map(|others| others.into_iter().filter(|other| is_more_complete(other, reading)));
        match others.map(Vec::from_iter) {
            Ok(others) if others.len() < MAX_READINGS => {
                readings.extend(with_repair(others, ScanRepair::SeparatorRestored))
            }
            // There are too many ways to restore separators. A scan with a symbology identifier is valid as it stands,
            // so keep its unrepaired interpretation instead of rejecting it.
            _ if text.starts_with(b"]") => {}
            _ => return Err(ScanError::TooManyReadings),
        }
    }
    Ok(readings)
}

/// Returns true if `other` identifies a pack and adds data that `reading` lacks. The added data must be a serial, an
/// expiry or a lot. A lot counts only if `other` also has an expiry.
fn is_more_complete(other: &ScanInterpretation, reading: &ScanInterpretation) -> bool {
    let is_pack = |reading: &ScanInterpretation| matches!(reading.target, ScanTarget::Pack(_));
    is_pack(other)
        && (!is_pack(reading)
            || other.expiry.is_some() && (reading.expiry.is_none() || reading.lot.is_none() && other.lot.is_some()))
}

/// Runs repair step 4 on one text: restores missing separators.
fn restored(text: &[u8]) -> Result<Vec<ScanInterpretation>, ScanError> {
    let replaced = control_names::replace_names(text).or_else(|| replace_substitute_separator(text));
    let readings = restore::restored(replaced.as_deref().unwrap_or(text)).map_err(|_| ScanError::TooManyReadings)?;
    let readings = with_repair(readings, ScanRepair::SeparatorRestored);
    Ok(if replaced.is_some() { with_repair(readings, ScanRepair::SeparatorReplaced) } else { readings })
}

fn with_repair(mut readings: Vec<ScanInterpretation>, repair: ScanRepair) -> Vec<ScanInterpretation> {
    for reading in &mut readings {
        reading.repairs = reading.repairs.and(repair);
    }
    readings
}

/// Replaces a substitute separator with GS. The substitute is the first character that is invalid in GS1 values.
/// Returns `None` if there is no such character, if it is non-ASCII or already GS, or if the text also has a different
/// invalid character.
fn replace_substitute_separator(text: &[u8]) -> Option<Vec<u8>> {
    let (id, data) = text.split_at_checked(if text.starts_with(b"]") { 3 } else { 0 })?;
    let first = *data.iter().find(|c| !is_cset82(**c))?;
    if first == GS || !first.is_ascii() || data.iter().any(|c| !is_cset82(*c) && *c != first) {
        return None;
    }
    let mut out = Vec::from(id);
    out.extend(data.iter().map(|c| if *c == first { GS } else { *c }));
    Some(out)
}
