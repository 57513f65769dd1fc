//! JSON values that borrow from the input, with limits for untrusted documents.
//!
//! Parsing uses `serde_json`. This module adds duplicate key detection, a depth limit and error locations.

use crate::{
    error::{DocumentError, Rule},
    pointer::{JsonPath, escaped},
};
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::{error::Category, value::RawValue};
use std::{borrow::Cow, cell::RefCell, collections::HashSet, fmt};

/// A JSON value. Strings borrow from the input unless they contain escapes.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Json<'a> {
    /// `null`.
    Null,
    /// `true` or `false`.
    Bool(bool),
    /// A number, as the nearest 64-bit float.
    Number(f64),
    /// A string.
    Text(Cow<'a, str>),
    /// A list.
    List(Vec<Json<'a>>),
    /// An object with unique keys.
    Object(Vec<(Cow<'a, str>, Json<'a>)>),
}

/// The properties of a JSON object, with unparsed values.
pub(crate) type RawMembers<'a> = Vec<(Cow<'a, str>, &'a RawValue)>;

impl<'a> Json<'a> {
    /// Parses `text`, which is located at `path`.
    pub(crate) fn read(text: &'a str, path: &JsonPath<'_>, depth: usize) -> Result<Self, DocumentError> {
        let tracker = ErrorTracker::default();
        let mut decoder = serde_json::Deserializer::from_str(text);
        let value = ValueSeed { depth, tracker: &tracker }.deserialize(&mut decoder).and_then(|value| {
            decoder.end()?;
            Ok(value)
        });
        value.map_err(|error| tracker.to_error(path, &error))
    }

    /// Returns the value if it is a string.
    pub fn as_text(&self) -> Option<&Cow<'a, str>> {
        match self {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the value if it is a number.
    pub const fn as_number(&self) -> Option<f64> {
        match self {
            Self::Number(number) => Some(*number),
            _ => None,
        }
    }

    /// Returns the elements, or an empty slice if this is not a list.
    pub fn elements(&self) -> &[Self] {
        match self {
            Self::List(elements) => elements,
            _ => &[],
        }
    }

    /// Returns the object's properties, or an empty slice if this is not an object.
    pub fn members(&self) -> &[(Cow<'a, str>, Self)] {
        match self {
            Self::Object(members) => members,
            _ => &[],
        }
    }

    /// Returns the value of the property `key`.
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.members().iter().find(|(name, _)| name == key).map(|(_, value)| value)
    }

    /// Returns the value of the property `key` if it is a string.
    pub(crate) fn text(&self, key: &str) -> Option<&Cow<'a, str>> {
        self.get(key).and_then(Self::as_text)
    }

    /// Describes the value for error messages.
    pub(crate) fn type_name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Null => "null",
            Self::Bool(_) => "a boolean",
            Self::Number(number) => return Cow::Owned(format!("the number {number}")),
            Self::Text(text) => return Cow::Owned(format!("`{text}`")),
            Self::List(_) => "a list",
            Self::Object(_) => "an object",
        })
    }
}

/// Splits the object `text` into its properties without parsing their values.
pub(crate) fn raw_members<'a>(text: &'a str, path: &JsonPath<'_>) -> Result<RawMembers<'a>, DocumentError> {
    let tracker = ErrorTracker::expecting("an object");
    let mut decoder = serde_json::Deserializer::from_str(text);
    let members = RawObjectSeed(&tracker).deserialize(&mut decoder).and_then(|members| {
        decoder.end()?;
        Ok(members)
    });
    members.map_err(|error| tracker.to_error(path, &error))
}

/// Splits the list `text` into at most `max` elements without parsing them.
pub(crate) fn raw_elements<'a>(
    text: &'a str,
    path: &JsonPath<'_>,
    max: usize,
) -> Result<Vec<&'a RawValue>, DocumentError> {
    let tracker = ErrorTracker::expecting("a list");
    let mut decoder = serde_json::Deserializer::from_str(text);
    let elements = RawListSeed { max, tracker: &tracker }.deserialize(&mut decoder).and_then(|elements| {
        decoder.end()?;
        Ok(elements)
    });
    elements.map_err(|error| tracker.to_error(path, &error))
}

/// Error details that a `serde` error cannot carry: the violated rule and the path to the value.
#[derive(Default)]
struct ErrorTracker(RefCell<ErrorDetails>);

#[derive(Default)]
struct ErrorDetails {
    rule: Option<(Rule, String)>,
    steps: Vec<String>,
    /// The expected JSON type.
    wanted: &'static str,
}

impl ErrorTracker {
    fn expecting(wanted: &'static str) -> Self {
        Self(RefCell::new(ErrorDetails { wanted, ..ErrorDetails::default() }))
    }

    fn reject<E: Error>(&self, rule: Rule, expected: impl Into<String>) -> E {
        self.0.borrow_mut().rule = Some((rule, expected.into()));
        E::custom("refused")
    }

    fn step(&self, step: String) {
        self.0.borrow_mut().steps.push(step);
    }

    fn to_error(&self, path: &JsonPath<'_>, error: &serde_json::Error) -> DocumentError {
        let note = self.0.take();
        let (rule, expected) = note.rule.unwrap_or_else(|| match error.classify() {
            Category::Data => (Rule::Type, note.wanted.into()),
            _ => (Rule::Syntax, "JSON (RFC 8259)".into()),
        });
        let found = format!("a fault in line {}, column {}", error.line(), error.column());
        let mut error = DocumentError::new(path, rule, expected, &found);
        for step in note.steps.iter().rev() {
            error.pointer.push('/');
            error.pointer.push_str(step);
        }
        error
    }
}

#[derive(Clone, Copy)]
struct ValueSeed<'n> {
    depth: usize,
    tracker: &'n ErrorTracker,
}

impl ValueSeed<'_> {
    fn inner<E: Error>(self) -> Result<Self, E> {
        match self.depth.checked_sub(1) {
            Some(depth) => Ok(Self { depth, ..self }),
            None => Err(self.tracker.reject(Rule::Depth, "fewer levels")),
        }
    }
}

impl<'de> DeserializeSeed<'de> for ValueSeed<'_> {
    type Value = Json<'de>;

    fn deserialize<D: Deserializer<'de>>(self, decoder: D) -> Result<Json<'de>, D::Error> {
        decoder.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for ValueSeed<'_> {
    type Value = Json<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_unit<E>(self) -> Result<Json<'de>, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Json<'de>, E> {
        Ok(Json::Bool(value))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Json<'de>, E> {
        Ok(Json::Number(value))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Json<'de>, E> {
        Ok(Json::Number(value as f64))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Json<'de>, E> {
        Ok(Json::Number(value as f64))
    }

    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Json<'de>, E> {
        Ok(Json::Text(Cow::Borrowed(text)))
    }

    fn visit_str<E>(self, text: &str) -> Result<Json<'de>, E> {
        Ok(Json::Text(Cow::Owned(text.into())))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Json<'de>, A::Error> {
        let inner = self.inner()?;
        let mut elements = Vec::new();
        loop {
            match list.next_element_seed(inner) {
                Ok(Some(element)) => elements.push(element),
                Ok(None) => return Ok(Json::List(elements)),
                Err(error) => {
                    self.tracker.step(elements.len().to_string());
                    return Err(error);
                }
            }
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Json<'de>, A::Error> {
        let inner = self.inner()?;
        let mut members = Vec::new();
        while let Some(key) = map.next_key_seed(KeySeed)? {
            let value = map.next_value_seed(inner).inspect_err(|_| self.tracker.step(escaped(&key)))?;
            members.push((key, value));
        }
        match find_duplicate(&members) {
            None => Ok(Json::Object(members)),
            Some(key) => {
                self.tracker.step(escaped(key));
                Err(self.tracker.reject(Rule::Duplicate, "each member once"))
            }
        }
    }
}

struct KeySeed;

impl<'de> DeserializeSeed<'de> for KeySeed {
    type Value = Cow<'de, str>;

    fn deserialize<D: Deserializer<'de>>(self, decoder: D) -> Result<Cow<'de, str>, D::Error> {
        decoder.deserialize_str(self)
    }
}

impl<'de> Visitor<'de> for KeySeed {
    type Value = Cow<'de, str>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a name")
    }

    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Cow<'de, str>, E> {
        Ok(Cow::Borrowed(text))
    }

    fn visit_str<E>(self, text: &str) -> Result<Cow<'de, str>, E> {
        Ok(Cow::Owned(text.into()))
    }
}

struct RawObjectSeed<'n>(&'n ErrorTracker);

impl<'de> DeserializeSeed<'de> for RawObjectSeed<'_> {
    type Value = RawMembers<'de>;

    fn deserialize<D: Deserializer<'de>>(self, decoder: D) -> Result<RawMembers<'de>, D::Error> {
        decoder.deserialize_map(self)
    }
}

impl<'de> Visitor<'de> for RawObjectSeed<'_> {
    type Value = RawMembers<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<RawMembers<'de>, A::Error> {
        let mut members = Vec::new();
        while let Some(key) = map.next_key_seed(KeySeed)? {
            members.push((key, map.next_value::<&'de RawValue>()?));
        }
        match find_duplicate(&members) {
            None => Ok(members),
            Some(key) => {
                self.0.step(escaped(key));
                Err(self.0.reject(Rule::Duplicate, "each member once"))
            }
        }
    }
}

struct RawListSeed<'n> {
    max: usize,
    tracker: &'n ErrorTracker,
}

impl<'de> DeserializeSeed<'de> for RawListSeed<'_> {
    type Value = Vec<&'de RawValue>;

    fn deserialize<D: Deserializer<'de>>(self, decoder: D) -> Result<Self::Value, D::Error> {
        decoder.deserialize_seq(self)
    }
}

impl<'de> Visitor<'de> for RawListSeed<'_> {
    type Value = Vec<&'de RawValue>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
        let mut elements = Vec::new();
        while let Some(element) = list.next_element::<&'de RawValue>()? {
            if elements.len() == self.max {
                return Err(self.tracker.reject(Rule::Count, format!("at most {} events", self.max)));
            }
            elements.push(element);
        }
        Ok(elements)
    }
}

/// Returns the first duplicate key.
fn find_duplicate<'m, V>(members: &'m [(Cow<'_, str>, V)]) -> Option<&'m str> {
    if members.len() <= 16 {
        let is_repeated = |(index, (key, _)): &(usize, &(Cow<'_, str>, V))| {
            members.iter().take(*index).any(|(other, _)| other == key)
        };
        return members.iter().enumerate().find(is_repeated).map(|(_, (key, _))| key.as_ref());
    }
    let mut seen = HashSet::with_capacity(members.len());
    members.iter().map(|(key, _)| key.as_ref()).find(|key| !seen.insert(*key))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_error(text: &str) -> Option<(Rule, String)> {
        Json::read(text, &JsonPath::Root("/x"), 4).err().map(|error| (error.rule, error.pointer))
    }

    #[test]
    fn a_value_borrows_what_is_not_escaped() {
        let value = Json::read(r#"{"a":["b","\n",1,true,null]}"#, &JsonPath::Root(""), 4).ok();
        let list = value.as_ref().and_then(|value| value.get("a")).map(Json::elements).unwrap_or_default();
        assert!(matches!(list.first(), Some(Json::Text(Cow::Borrowed("b")))));
        assert!(matches!(list.get(1), Some(Json::Text(Cow::Owned(_)))));
        assert_eq!(list.get(2..), Some([Json::Number(1.0), Json::Bool(true), Json::Null].as_slice()));
    }

    #[test]
    fn errors_include_their_location() {
        assert_eq!(parse_error(r#"{"a":[1,{"b":2,"b":3}]}"#), Some((Rule::Duplicate, "/x/a/1/b".into())));
        assert_eq!(parse_error("[[[[[1]]]]]"), Some((Rule::Depth, "/x/0/0/0/0".into())));
        assert_eq!(parse_error(r#"{"a":{"b":}}"#), Some((Rule::Syntax, "/x/a/b".into())));
        assert_eq!(parse_error("{} x"), Some((Rule::Syntax, "/x".into())));
        assert_eq!(parse_error(r#""\ud800""#), Some((Rule::Syntax, "/x".into())));
        assert_eq!(parse_error("[[[[1]]]]"), None);
    }

    #[test]
    fn finds_a_duplicate_in_a_large_object() {
        let many: Vec<String> = (0..40).map(|index| format!("\"k{}\":0", index % 39)).collect();
        assert_eq!(parse_error(&format!("{{{}}}", many.join(","))), Some((Rule::Duplicate, "/x/k0".into())));
    }
}
