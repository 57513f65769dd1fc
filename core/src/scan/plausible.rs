//! Lists the interpretations of a scan that are worth looking up on the ledger.

use super::{
    MAX_READINGS, ParseMode, parse,
    reading::{Scan, ScanInterpretation, ScanNotation, ScanRepair},
    target::InterpretationBuilder,
    write,
};
use alloc::{string::String, vec::Vec};

impl Scan {
    /// Returns every interpretation of the scan. For manually typed text, also returns its uppercase, lowercase and
    /// swapped-case variants.
    ///
    /// The list has at most [`MAX_READINGS`] entries, and is empty for an unreadable scan. If there are several
    /// entries, each has a [code](ScanInterpretation::code).
    pub fn plausible(&self) -> Vec<ScanInterpretation> {
        let mut all = match self {
            Self::Read(reading) => Vec::from([reading.clone()]),
            Self::Ambiguous(readings) => readings.clone(),
            Self::Unreadable(_) => Vec::new(),
        };
        for at in 0..all.len() {
            for change in [u8::to_ascii_uppercase, u8::to_ascii_lowercase, swap_case] {
                let other =
                    all.get(at).filter(|reading| reading.is_typed()).and_then(|reading| map_values(reading, change));
                if let Some(other) = other
                    && !all.iter().any(|known| known.elements == other.elements)
                {
                    all.push(other);
                }
            }
        }
        if all.len() > 1 {
            all.retain(|reading| reading.code().is_some());
        }
        all.truncate(MAX_READINGS);
        all
    }
}

impl ScanInterpretation {
    /// Returns true if the code was typed or given in a human-readable form: with brackets, in groups or in a text.
    pub const fn is_typed(&self) -> bool {
        self.repairs.contains(ScanRepair::Brackets)
            || self.repairs.contains(ScanRepair::DigitGroups)
            || self.repairs.contains(ScanRepair::SurroundingText)
    }

    /// Returns an unambiguous code in scanner format that parses to exactly this interpretation, if there is one.
    pub fn code(&self) -> Option<String> {
        let codes = match self.form {
            ScanNotation::ChinaTrace => [self.elements.get("").map(|code| write::joined("]C0", code)), None],
            ScanNotation::IfaPpn => [Some(write::envelope(&self.elements)), None],
            _ => {
                let mut string = write::element_string(&self.elements).map(|data| write::joined("]d2", &data));
                // Add a trailing separator, so that the parser does not search this code for lost separators.
                string.iter_mut().for_each(|code| code.push('\u{1d}'));
                [string.ok(), write::digital_link(&self.elements, write::CANONICAL_STEM).ok()]
            }
        };
        codes.into_iter().flatten().find(|code| match parse(code, ParseMode::Tolerant) {
            Scan::Read(other) => {
                (other.target, other.lot, other.expiry) == (self.target.clone(), self.lot.clone(), self.expiry)
            }
            _ => false,
        })
    }
}

const fn swap_case(c: &u8) -> u8 {
    if c.is_ascii_alphabetic() { *c ^ 0x20 } else { *c }
}

/// Returns `reading` with `change` applied to every character of its values.
fn map_values(reading: &ScanInterpretation, change: impl Fn(&u8) -> u8) -> Option<ScanInterpretation> {
    let mut draft = InterpretationBuilder::new(ParseMode::Tolerant);
    draft.begin(reading.form);
    draft.repairs = reading.repairs.and(ScanRepair::LetterCase);
    for element in reading.elements.iter() {
        let value: Vec<u8> = element.value.bytes().map(|c| change(&c)).collect();
        draft.elements.add(element.label.bytes(), &value).ok()?;
    }
    draft.finish().ok()?;
    draft.readings.pop()
}
