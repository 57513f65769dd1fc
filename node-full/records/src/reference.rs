//! References from one resource to another: `Patient/ID`.

use crate::{id::ResourceId, kind::FhirResourceType};
use serde_json::Value;

/// Parses a reference to a resource of `kind` on this node, ignoring any version suffix.
pub(crate) fn parse(reference: &str, kind: FhirResourceType) -> Option<ResourceId> {
    let name = reference.strip_prefix(kind.name())?.strip_prefix('/')?;
    let id: ResourceId = name.split("/_history/").next()?.parse().ok()?;
    id.fits(kind).then_some(id)
}

/// Rewrites each reference in `text` for which `replace` returns a value. Everything else is left unchanged.
pub fn rewrite_references(text: &str, mut replace: impl FnMut(&str) -> Option<String>) -> String {
    let (mut written, mut rest, mut is_reference) = (String::with_capacity(text.len()), text, false);
    while let Some(start) = rest.find('"') {
        let (between, string) = rest.split_at(start);
        let (string, after) = string.split_at(end_of(string));
        let is_value = between.trim() == ":";
        let old = serde_json::from_str::<String>(string).ok().filter(|_| is_value && is_reference);
        let new = old.and_then(|old| replace(&old)).map(|new| Value::from(new).to_string());
        written += between;
        written += new.as_deref().unwrap_or(string);
        is_reference = !is_value && string == "\"reference\"";
        rest = after;
    }
    written + rest
}

/// Returns the length of the JSON string at the start of `string`, including its quotes.
fn end_of(string: &str) -> usize {
    let mut is_escaped = true;
    let end = string.bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    });
    end.map_or(string.len(), |end| end + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_references_are_replaced() {
        let text = r#"{"a":["reference", "x"],"b":"reference", "n":1.10,
            "subject" : {"reference" : "http://here/x","display":"\"reference\":\"x\""},"c":{"reference":"x"}}"#;
        let written = rewrite_references(text, |old| old.strip_prefix("http://here/").map(|rest| format!("{rest}\"")));
        assert_eq!(written, text.replace(r#""http://here/x""#, r#""x\"""#));
        for broken in ["", "\"", r#"{"reference":"x"#, r#"{"reference":"\"#] {
            assert_eq!(rewrite_references(broken, |_| Some(String::new())), broken);
        }
    }

    #[test]
    fn a_reference_names_one_resource_of_this_node() {
        let id = "000102030405060708090a0b0c0d0e0f";
        let is_patient = |reference: &str| parse(reference, FhirResourceType::Patient).is_some();
        assert!(is_patient(&format!("Patient/{id}")) && is_patient(&format!("Patient/{id}/_history/2")));
        for other in [id.to_owned(), format!("Group/{id}"), format!("Patient/{id}{id}"), format!("x/Patient/{id}")] {
            assert!(!is_patient(&other), "{other}");
        }
    }
}
