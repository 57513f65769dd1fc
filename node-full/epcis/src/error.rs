//! Validation errors. Each has a location, the violated rule, and the expected and actual values.

use crate::pointer::JsonPath;
use core::fmt;

/// A validation error in a document or event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DocumentError {
    /// A JSON pointer from the document's root; empty for the root itself.
    pub pointer: String,
    /// The rule that was violated.
    pub rule: Rule,
    /// A description of the expected value.
    pub expected: String,
    /// The actual value, truncated.
    pub found: String,
}

macro_rules! rules {
    ($($(#[$doc:meta])* $name:ident = $code:literal,)*) => {
        /// The validation rules, each with a stable code.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        #[non_exhaustive]
        pub enum Rule { $($(#[$doc])* $name,)* }

        impl Rule {
            /// All rules.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// Returns the stable error code.
            pub const fn code(self) -> &'static str {
                match self { $(Self::$name => $code,)* }
            }
        }
    };
}

rules! {
    /// The input is not valid UTF-8 JSON.
    Syntax = "epcis.json.syntax",
    /// An object has a duplicate property.
    Duplicate = "epcis.json.duplicate",
    /// Objects and lists are nested too deeply.
    Depth = "epcis.json.depth",
    /// The document has too many bytes.
    Size = "epcis.limit.bytes",
    /// The document has too many events.
    Count = "epcis.limit.events",
    /// An event has too many identifiers, or a list has too many elements.
    Elements = "epcis.limit.elements",
    /// A required property is missing.
    Missing = "epcis.missing",
    /// A value has the wrong JSON type.
    Type = "epcis.type",
    /// A term is not in the vocabulary that its field requires.
    Word = "epcis.word",
    /// A value is not a valid URI.
    Uri = "epcis.uri",
    /// A value is not a date and time with an offset.
    Time = "epcis.time",
    /// A string has the wrong format.
    Form = "epcis.form",
    /// A list that needs at least one element is empty.
    Empty = "epcis.empty",
    /// A list has a duplicate element.
    Twice = "epcis.twice",
    /// A property is not defined by the standard at this position.
    Unknown = "epcis.unknown",
    /// An extension uses a prefix that the context does not declare.
    Prefix = "epcis.prefix",
    /// Two properties are not allowed together.
    NotAllowed = "epcis.not-allowed",
    /// An event does not refer to any object.
    NoObject = "epcis.no-object",
    /// An event contains a patient identifier (GS1 Application Identifiers 7250 to 7259, or 8018).
    PatientData = "epcis.patient-data",
    /// The document would take too much memory to read, hash or store.
    Expansion = "epcis.limit.expansion",
    /// A string contains a control or bidirectional character.
    Character = "epcis.character",
}

impl DocumentError {
    /// Creates an error at `path`.
    pub(crate) fn new(path: &JsonPath<'_>, rule: Rule, expected: impl Into<String>, found: &str) -> Self {
        let pointer = shortened(&path.to_string(), MAX_POINTER_CHARS);
        Self { pointer, rule, expected: expected.into(), found: shortened(found, MAX_FOUND_CHARS) }
    }
}

impl fmt::Display for DocumentError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at `{}`: expected {}, found {}", self.rule.code(), self.pointer, self.expected, self.found)
    }
}

impl core::error::Error for DocumentError {}

const MAX_FOUND_CHARS: usize = 80;
const MAX_POINTER_CHARS: usize = 512;

/// Truncates `text` so that an error never echoes a whole document.
fn shortened(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        None => text.into(),
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn codes_are_distinct() {
        let codes: BTreeSet<_> = Rule::ALL.iter().map(|rule| rule.code()).collect();
        assert_eq!(codes.len(), Rule::ALL.len());
    }

    #[test]
    fn found_value_is_truncated() {
        let error = DocumentError::new(&JsonPath::Root(""), Rule::Uri, "a URI", &"é".repeat(81));
        assert_eq!(error.found.chars().count(), 81);
        assert_eq!(DocumentError::new(&JsonPath::Root(""), Rule::Uri, "a URI", "short").found, "short");
    }
}
