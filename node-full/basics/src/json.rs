//! Parses JSON from users, and explains errors without Rust's type names.

use crate::{messages::Language, phrases::phrase};
use serde::de::DeserializeOwned;
use serde_path_to_error::{Path, Segment};

/// An error for JSON that is malformed or does not have the expected structure.
#[derive(Debug)]
pub struct JsonError {
    path: Option<Path>,
    source: serde_json::Error,
}

/// Parses one JSON document.
pub fn parse<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, JsonError> {
    let mut deserializer = serde_json::Deserializer::from_slice(bytes);
    let value = serde_path_to_error::deserialize(&mut deserializer)
        .map_err(|error| JsonError { path: Some(error.path().clone()), source: error.into_inner() })?;
    deserializer.end().map_err(|source| JsonError { path: None, source })?;
    Ok(value)
}

impl JsonError {
    /// Returns a message that names the invalid array item or field, and says what is wrong with it.
    pub fn describe(&self, language: Language) -> String {
        let (line, column) = (self.source.line(), self.source.column());
        if !self.source.is_data() {
            return phrase("json.syntax", &[("line", &line), ("column", &column)], language);
        }
        // serde_json has no separate variants for the kinds of data error, so work out the kind from the message text.
        let text = self.source.to_string();
        let text = text.strip_suffix(&format!(" at line {line} column {column}")).unwrap_or(&text);
        let mut segments: Vec<&Segment> = self.path.iter().flatten().collect();
        if let Some(Segment::Map { key }) = segments.last()
            && text.starts_with(&format!("unknown field `{key}`"))
        {
            segments.pop();
        }
        let locations: Vec<String> =
            segments.into_iter().filter_map(|segment| describe_segment(segment, language)).collect();
        let (place, cause) = (locations.join(&phrase("word.comma", &[], language)), describe_cause(text, language));
        let text =
            if place.is_empty() { cause } else { phrase("json.at", &[("place", &place), ("cause", &cause)], language) };
        let mut characters = text.chars();
        characters.next().into_iter().flat_map(char::to_uppercase).chain(characters).collect()
    }
}

fn describe_segment(segment: &Segment, language: Language) -> Option<String> {
    match segment {
        Segment::Seq { index } => Some(phrase("json.item", &[("number", &(index + 1))], language)),
        Segment::Map { key } => Some(phrase("json.field", &[("name", key)], language)),
        Segment::Enum { .. } | Segment::Unknown => None,
    }
}

fn describe_cause(text: &str, language: Language) -> String {
    let (found, expected) = text.rsplit_once(", expected ").unwrap_or((text, ""));
    let names: Vec<String> = expected.split('`').skip(1).step_by(2).map(|name| format!("`{name}`")).collect();
    let names = names.join(&phrase("word.or", &[], language));
    let named = [
        ("unknown field ", if names.is_empty() { "json.no-fields" } else { "json.unknown-field" }),
        ("unknown variant ", "json.unknown-value"),
        ("missing field ", "json.missing-field"),
        ("duplicate field ", "json.duplicate-field"),
    ];
    if let Some((key, rest)) = named.into_iter().find_map(|(prefix, key)| Some((key, found.strip_prefix(prefix)?))) {
        let name = rest.trim_end_matches(", there are no fields");
        return phrase(key, &[("name", &name), ("expected", &names)], language);
    }
    expectation(if expected.is_empty() { text } else { expected }, language)
}

/// Describes the type that serde expected, using JSON's type names instead of Rust's.
fn expectation(expected: &str, language: Language) -> String {
    let number = expected.strip_prefix("a nonzero ");
    if let Some((min, max)) = integer_range(number.unwrap_or(expected)) {
        let min = if number.is_some() { 1 } else { min };
        return phrase("json.integer", &[("min", &min), ("max", &max)], language);
    }
    let key = match expected {
        "a string" | "variant identifier" => "json.string",
        "a boolean" => "json.boolean",
        "a sequence" => "json.array",
        "a map" => "json.object",
        "f32" | "f64" => "json.number",
        "a number or a string" => "json.number-or-string",
        _ if expected.starts_with("a scan") => "json.scan",
        _ if ["struct ", "internally tagged "].iter().any(|prefix| expected.starts_with(prefix)) => "json.object",
        _ => "json.invalid",
    };
    phrase(key, &[], language)
}

fn integer_range(name: &str) -> Option<(i64, u64)> {
    Some(match name {
        "u8" => (0, u8::MAX.into()),
        "u16" => (0, u16::MAX.into()),
        "u32" => (0, u32::MAX.into()),
        "u64" | "usize" => (0, u64::MAX),
        "i16" => (i16::MIN.into(), i16::MAX.unsigned_abs().into()),
        _ => return None,
    })
}
