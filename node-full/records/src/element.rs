//! Flattens a JSON document into its scalar values, each with its element path.
//!
//! ```text
//! {"status":"completed","performer":[{"actor":{"display":"Li"}}]}
//!   status                      completed
//!   performer[0].actor.display  Li
//! ```

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use serde::de::{Deserialize, Deserializer, Error, MapAccess, Visitor};
use serde_json::value::RawValue;
use std::{collections::BTreeSet, fmt};

/// One scalar value in a FHIR resource, with its path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScalarElement {
    /// The FHIR path within the resource.
    pub(crate) path: String,
    /// The unescaped string, or a number or boolean exactly as written.
    pub(crate) value: String,
    /// Whether the value is a string.
    pub(crate) is_text: bool,
}

/// The properties of a JSON object, in their original order and with their values unparsed.
pub(crate) type JsonProperties = Vec<(String, Box<RawValue>)>;

/// Parses the top-level properties of the JSON object in `text`.
pub(crate) fn members(text: &str) -> Result<JsonProperties> {
    let StrictJsonObject(members) = read(text, "")?;
    Ok(members)
}

/// Returns all scalar values in these JSON properties, at any depth.
pub(crate) fn elements(members: &JsonProperties) -> Result<Vec<ScalarElement>> {
    let mut found = Vec::new();
    for (name, value) in members {
        walk(name, value, MAX_DEPTH, &mut found)?;
    }
    Ok(found)
}

fn walk(path: &str, value: &RawValue, depth: usize, found: &mut Vec<ScalarElement>) -> Result {
    let text = value.get();
    if found.len() >= MAX_ELEMENTS {
        return Err(NodeError::new(Code::RecordFields).with("most", MAX_ELEMENTS));
    }
    let invalid = || NodeError::new(Code::RecordElement).with("name", shortened(path));
    let depth = depth.checked_sub(1).filter(|_| path.len() <= MAX_PATH_BYTES).ok_or_else(invalid)?;
    match text.as_bytes().first() {
        Some(b'{') => {
            let StrictJsonObject(members) = read(text, path)?;
            if members.is_empty() {
                return Err(invalid());
            }
            members.iter().try_for_each(|(name, value)| walk(&format!("{path}.{name}"), value, depth, found))
        }
        Some(b'[') => {
            let list: Vec<&RawValue> = read(text, path)?;
            if list.is_empty() {
                return Err(invalid());
            }
            list.iter().enumerate().try_for_each(|(at, value)| walk(&format!("{path}[{at}]"), value, depth, found))
        }
        // Allow null in a list. FHIR uses it for an entry that has only extensions and no value (FHIR R4, section
        // 2.6.2).
        Some(b'n') if path.ends_with(']') => Ok(()),
        Some(b'n') | None => Err(invalid()),
        Some(b'"') => {
            let value: String = read(text, path)?;
            if value.trim().is_empty() {
                return Err(invalid());
            }
            found.push(ScalarElement { path: path.to_owned(), value, is_text: true });
            Ok(())
        }
        Some(_) => {
            found.push(ScalarElement { path: path.to_owned(), value: text.to_owned(), is_text: false });
            Ok(())
        }
    }
}

/// Parses JSON. Errors report only the position, because the parser's message may quote patient data.
fn read<'a, T: Deserialize<'a>>(text: &'a str, path: &str) -> Result<T> {
    serde_json::from_str(text).map_err(|error| {
        let error = NodeError::new(Code::RecordJson).with("line", error.line()).with("column", error.column());
        error.with("name", shortened(path))
    })
}

/// Truncates a path for use in an error message, since element names are untrusted input of any length.
pub(crate) fn shortened(path: &str) -> String {
    path.chars().take(80).collect()
}

/// A JSON object without duplicate names.
struct StrictJsonObject(JsonProperties);

impl<'de> Deserialize<'de> for StrictJsonObject {
    fn deserialize<D: Deserializer<'de>>(decoder: D) -> std::result::Result<Self, D::Error> {
        struct OrderedObjectVisitor;
        impl<'de> Visitor<'de> for OrderedObjectVisitor {
            type Value = StrictJsonObject;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> std::result::Result<StrictJsonObject, A::Error> {
                let (mut members, mut names) = (Vec::new(), BTreeSet::new());
                while let Some((name, value)) = map.next_entry::<String, Box<RawValue>>()? {
                    if !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') {
                        return Err(A::Error::custom("no element has such a name"));
                    }
                    if !names.insert(name.clone()) {
                        return Err(A::Error::custom("an element stands twice"));
                    }
                    members.push((name, value));
                }
                Ok(StrictJsonObject(members))
            }
        }
        decoder.deserialize_map(OrderedObjectVisitor)
    }
}

/// Maximum scalar values per document, which is the ledger's limit on record fields.
const MAX_ELEMENTS: usize = medproof_core::disclosure::MAX_FIELDS;

/// Maximum length of an element path.
const MAX_PATH_BYTES: usize = 255;

/// Maximum nesting depth.
const MAX_DEPTH: usize = 32;

pub(crate) fn invalid_element(path: &str) -> NodeError {
    NodeError::new(Code::RecordElement).with("name", shortened(path))
}

/// Returns an invalid-element error with an example of the expected format.
pub(crate) fn expected_format(path: &str, example: &str) -> NodeError {
    NodeError::new(Code::RecordElement).with("name", format!("{} ({example})", shortened(path)))
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    fn read_all(text: &str) -> std::result::Result<Vec<(String, String, bool)>, &'static str> {
        let found = members(text).and_then(|members| elements(&members)).map_err(|error| error.code().as_str())?;
        Ok(found.into_iter().map(|element| (element.path, element.value, element.is_text)).collect())
    }

    #[test]
    fn values_are_preserved_exactly() {
        let text = r#"{"b":{"x":1.10,"y":["\u5f20","n"]},"a":true,"given":["Li",null]}"#;
        let expected = [
            ("b.x", "1.10", false),
            ("b.y[0]", "张", true),
            ("b.y[1]", "n", true),
            ("a", "true", false),
            ("given[0]", "Li", true),
        ];
        let expected = expected.map(|(path, value, is_text)| (path.to_owned(), value.to_owned(), is_text));
        assert_eq!(read_all(text), Ok(expected.to_vec()));
    }

    #[test]
    fn rejects_json_that_fhir_forbids() {
        let deep = format!("{{\"a\":{}1{}}}", "[".repeat(40), "]".repeat(40));
        let cases = [
            ("", "record.json"),
            ("[]", "record.json"),
            (r#"{"a":1,"a":2}"#, "record.json"),
            (r#"{"a":{"b":1,"b":2}}"#, "record.json"),
            (r#"{"a":{"b c":1}}"#, "record.json"),
            (r#"{"a":1} x"#, "record.json"),
            (r#"{"a":{}}"#, "record.element"),
            (r#"{"a":[]}"#, "record.element"),
            (r#"{"a":" "}"#, "record.element"),
            (r#"{"a":null}"#, "record.element"),
            (&deep, "record.element"),
            (&format!("{{\"{}\":1}}", "a".repeat(256)), "record.element"),
            (&format!("{{\"a\":[{}1]}}", "1,".repeat(1_000)), "record.fields"),
        ];
        for (text, code) in cases {
            assert_eq!(read_all(text), Err(code), "{text}");
        }
    }

    #[test]
    fn errors_do_not_quote_the_input() {
        let error = members(r#"{"name":"Li Lei" "#).expect_err("cut off");
        assert!(!error.to_string().contains("Lei"), "{error}");
    }
}
