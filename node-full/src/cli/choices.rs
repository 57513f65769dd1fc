//! Names for the numeric codes of `docs/reference/events.md`. Options accept the name or the number.

use super::output::Printer;
use clap::{
    Arg, Command,
    builder::{PossibleValue, PossibleValuesParser, TypedValueParser},
};
use std::{ffi::OsStr, str::FromStr};

/// The names for a range of consecutive numeric codes. It can be used as the value parser of a command-line option.
#[derive(Clone, Copy)]
pub(super) struct CodeNameParser<T> {
    first: T,
    names: &'static [&'static str],
}

pub(super) const MEMBER_REASON: CodeNameParser<u8> =
    CodeNameParser { first: 1, names: &["own-wish", "licence-ended", "key-incident", "authority-order"] };
pub(super) const RETURN_REASON: CodeNameParser<u8> =
    CodeNameParser { first: 1, names: &["wrong-goods", "recall", "expired", "damaged", "surplus", "quality"] };
pub(super) const DESTROY_REASON: CodeNameParser<u8> = CodeNameParser {
    first: 1,
    names: &["expired", "damaged", "recalled", "patient-return", "excursion", "authority-order"],
};
pub(super) const PACK_HOLD_REASON: CodeNameParser<u8> = CodeNameParser {
    first: 1,
    names: &[
        "quality",
        "suspected-falsification",
        "damaged",
        "documents",
        "recall-expected",
        "temperature",
        "inspection",
    ],
};
pub(super) const LOT_HOLD_REASON: CodeNameParser<u8> = CodeNameParser {
    first: 1,
    names: &["quality", "inspection", "suspected-falsification", "documents", "cleared", "mistake"],
};
pub(super) const SEVERITY: CodeNameParser<u8> = CodeNameParser { first: 1, names: &["high", "medium", "low"] };
pub(super) const DEPTH: CodeNameParser<u8> =
    CodeNameParser { first: 1, names: &["wholesalers", "dispensers", "patients"] };
pub(super) const UNDO_KIND: CodeNameParser<u16> =
    CodeNameParser { first: 1000, names: &["dispensing", "partial-dispensing", "sample", "export"] };

impl<T: Copy + Into<u16>> CodeNameParser<T> {
    /// Prints a warning with the known choices if `code` is not one of them. This is not an error, because the node may
    /// be newer than this binary and accept the code.
    pub(super) fn warn_if_unknown(self, output: &Printer, option: &str, code: Option<T>) {
        // 0 means "not stated".
        let Some(code) = code.map(Into::into).filter(|code| *code != 0) else { return };
        if self.codes().all(|(known, _)| known != code) {
            let choices: Vec<String> = self.codes().map(|(code, name)| format!("{name} ({code})")).collect();
            let choices = choices.join(&output.phrase("word.comma", &[]));
            output
                .note(&output.phrase("invalid.code", &[("option", &option), ("value", &code), ("expected", &choices)]));
        }
    }

    fn codes(self) -> impl Iterator<Item = (u16, &'static str)> {
        (self.first.into()..).zip(self.names.iter().copied())
    }
}

impl<T: Copy + Into<u16> + TryFrom<u16> + FromStr + Send + Sync + 'static> TypedValueParser for CodeNameParser<T> {
    type Value = T;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<T, clap::Error> {
        if let Some(number) = value.to_str().and_then(|text| text.parse().ok()) {
            return Ok(number);
        }
        let name = PossibleValuesParser::new(self.names.iter().copied()).parse_ref(command, arg, value)?;
        let code = self.codes().find(|(_, known)| *known == name).and_then(|(code, _)| T::try_from(code).ok());
        code.ok_or_else(|| clap::Error::new(clap::error::ErrorKind::InvalidValue))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(self.names.iter().copied().map(PossibleValue::new)))
    }
}
