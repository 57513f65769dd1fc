//! Query responses: stored events wrapped in an `EPCISQueryDocument`.
//!
//! The document's JSON-LD context is the union of its events' contexts. If an event's context conflicts with that
//! union, the event includes its own context. Each event starts with the time at which this node recorded it. The rest
//! of the event is returned byte for byte, with two exceptions: vocabulary terms are shortened to their JSON form even
//! if they came from XML, and identifiers are converted if the client asks for Digital Links.

use crate::{
    context::JsonLdContext,
    epc::canonical,
    error::DocumentError,
    json::{raw_elements, raw_members},
    pointer::JsonPath,
    words::{self, CBV_URN, CBV_WEB},
};
use serde_json::Value;
use std::collections::HashSet;

/// An event as it was stored.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the node")]
pub struct StoredEvent<'a> {
    /// The event's bytes, as received.
    pub bytes: &'a str,
    /// The context that applied to the event.
    pub context: &'a JsonLdContext,
    /// The time at which this node recorded the event, in RFC 3339 format.
    pub record_time: &'a str,
}

/// The identifier format requested by the `GS1-EPC-Format` header.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum EpcFormat {
    /// Identifiers are returned as received. Selected by the header value `No_Preference` or `Never_Translates`.
    AsReceived,
    /// Identifiers are converted to Digital Links. This is the default, and is also selected by the header value
    /// `Always_GS1_Digital_Link`.
    #[default]
    DigitalLink,
}

impl EpcFormat {
    /// Parses the header's value.
    ///
    /// `Always_EPC_URN` is not supported, because building a URN needs the length of the company prefix, which a
    /// Digital Link does not include.
    pub fn of_header(value: &str) -> Option<Self> {
        match value {
            "No_Preference" | "Never_Translates" => Some(Self::AsReceived),
            "Always_GS1_Digital_Link" => Some(Self::DigitalLink),
            _ => None,
        }
    }
}

/// Builds the response to a query. `creation_date` is in RFC 3339 format.
pub fn query_document(
    events: &[StoredEvent<'_>],
    query_name: &str,
    creation_date: &str,
    format: EpcFormat,
) -> Result<String, DocumentError> {
    let name = Value::from(query_name).to_string();
    document(events, &format!("\"queryName\":{name}"), creation_date, format)
}

/// Builds the document sent to a query's subscribers.
pub fn subscription_document(
    events: &[StoredEvent<'_>],
    (query_name, subscription): (&str, &str),
    creation_date: &str,
    format: EpcFormat,
) -> Result<String, DocumentError> {
    let [name, subscription] = [query_name, subscription].map(|text| Value::from(text).to_string());
    let query_members = format!("\"queryName\":{name},\"subscriptionID\":{subscription}");
    document(events, &query_members, creation_date, format)
}

/// Formats a single event with its context, for the response to the client that submitted it.
pub fn bare_event(event: &StoredEvent<'_>, format: EpcFormat) -> Result<String, DocumentError> {
    format_event(event, Some(event.context), format)
}

/// Builds a query document. `query_members` is the JSON text of the properties that identify the query, and is written
/// before the events.
fn document(
    events: &[StoredEvent<'_>],
    query_members: &str,
    creation_date: &str,
    format: EpcFormat,
) -> Result<String, DocumentError> {
    let joined = merge_contexts(events);
    let mut list = Vec::with_capacity(events.len());
    for event in events {
        list.push(format_event(event, (!joined.covers(event.context)).then_some(event.context), format)?);
    }
    Ok(format!(
        concat!(
            "{{\"@context\":{},\"type\":\"EPCISQueryDocument\",\"schemaVersion\":\"2.0\",\"creationDate\":{},",
            "\"epcisBody\":{{\"queryResults\":{{{},\"resultsBody\":{{\"eventList\":[{}]}}}}}}}}"
        ),
        joined.to_json(),
        Value::from(creation_date),
        query_members,
        list.join(",")
    ))
}

/// Merges the events' contexts, starting from the first.
fn merge_contexts(events: &[StoredEvent<'_>]) -> JsonLdContext {
    let mut contexts = events.iter().map(|event| event.context);
    let first = contexts.next().cloned().unwrap_or_default();
    // Stop merging once the merged context has `MAX_JOINED` entries. Any event that the merged context does not cover
    // will carry its own context.
    contexts.fold(first, |joined, context| if joined.entries() < MAX_JOINED { joined.joined(context) } else { joined })
}

/// The size limit for the merged context, in entries. Merging stops at this size because it takes quadratic time.
const MAX_JOINED: usize = 256;

/// Formats the event in the requested identifier format, with `context` as its own context.
fn format_event(
    event: &StoredEvent<'_>,
    context: Option<&JsonLdContext>,
    format: EpcFormat,
) -> Result<String, DocumentError> {
    let received = with_record_time(event, context)?;
    let mut written = String::with_capacity(received.len());
    translate(&received, "", format, &mut written)?;
    Ok(written)
}

/// Sets the event's record time and, if given, its context. The rest is copied unchanged.
fn with_record_time(event: &StoredEvent<'_>, context: Option<&JsonLdContext>) -> Result<String, DocumentError> {
    let members = raw_members(event.bytes, &JsonPath::Root(""))?;
    let mut out = format!("{{\"recordTime\":{}", Value::from(event.record_time));
    if let Some(context) = context {
        out.extend([",\"@context\":", &context.to_json().to_string()]);
    }
    let is_replaced = |key: &str| key == "recordTime" || (context.is_some() && key == "@context");
    if members.iter().any(|(key, _)| is_replaced(key)) {
        for (key, value) in members.iter().filter(|(key, _)| !is_replaced(key)) {
            out.extend([",", &Value::from(key.as_ref()).to_string(), ":", value.get()]);
        }
        out.push('}');
    } else {
        let (_, rest) = event.bytes.split_once('{').unwrap_or_default();
        out.extend([",", rest]);
    }
    Ok(out)
}

/// Writes `text`, the value of the property `key`, to `out`. Converts identifiers and vocabulary terms, and copies the
/// rest unchanged.
fn translate(text: &str, key: &str, format: EpcFormat, out: &mut String) -> Result<(), DocumentError> {
    let path = JsonPath::Root("");
    // Extension fields, which have a prefix in their name, are copied unchanged.
    let is_own = key.contains(':') || matches!(key, "@context" | "ilmd");
    let has_urn = format == EpcFormat::DigitalLink && text.contains(URN);
    if is_own || !(has_urn || WORD_PARTS.iter().any(|part| text.contains(part))) {
        out.push_str(text);
        return Ok(());
    }
    match text.trim_start().chars().next() {
        Some('{') => {
            for (at, (name, value)) in raw_members(text, &path)?.iter().enumerate() {
                out.extend([if at == 0 { "{" } else { "," }, &Value::from(name.as_ref()).to_string(), ":"]);
                translate(value.get(), name, format, out)?;
            }
            out.push('}');
        }
        Some('[') => {
            let mut elements = Vec::new();
            for element in raw_elements(text, &path, usize::MAX)? {
                let mut translated = String::new();
                translate(element.get(), key, format, &mut translated)?;
                elements.push(translated);
            }
            if IDENTIFIER_KEYS.contains(&key) {
                // Two spellings of one identifier become identical when they are converted, so remove duplicates.
                let mut seen = HashSet::new();
                elements.retain(|element| seen.insert(element.clone()));
            }
            out.extend(["[", &elements.join(","), "]"]);
        }
        _ => {
            let value = serde_json::from_str::<String>(text).ok().and_then(|value| match format {
                EpcFormat::DigitalLink if IDENTIFIER_KEYS.contains(&key) => {
                    canonical(&value).filter(|_| value.starts_with(URN))
                }
                _ => words::bare(&value).filter(|_| VOCABULARY_KEYS.contains(&key)).map(str::to_owned),
            });
            out.push_str(&value.map_or_else(|| text.to_owned(), |value| Value::from(value).to_string()));
        }
    }
    Ok(())
}

const URN: &str = "urn:epc:";

/// Substrings for detecting vocabulary terms that are written as URIs. Every such URI contains one of them.
const WORD_PARTS: [&str; 3] = [CBV_URN, CBV_WEB, "gs1.org/voc/"];

/// Properties that hold vocabulary terms.
const VOCABULARY_KEYS: [&str; 8] =
    ["bizStep", "disposition", "set", "unset", "type", "reason", "component", "exception"];

/// Properties that hold identifiers.
const IDENTIFIER_KEYS: [&str; 15] = [
    "epcList",
    "childEPCs",
    "inputEPCList",
    "outputEPCList",
    "parentID",
    "epcClass",
    "id",
    "bizTransaction",
    "source",
    "destination",
    "transformationID",
    "deviceID",
    "deviceMetadata",
    "rawData",
    "bizRules",
];

#[cfg(test)]
mod tests {
    use super::*;

    const EVENT: &str = r#"{ "type":"ObjectEvent", "epcList":["urn:epc:id:sgtin:0614141.107346.2017"],"a:b":1.50 }"#;

    const TIME: &str = "2026-01-02T00:00:00Z";

    #[test]
    fn record_time_replaces_that_of_another_repository() {
        let bytes = r#"{"recordTime":"2020-01-01T00:00:00Z","a:b":1.50}"#;
        let event = StoredEvent { bytes, context: &JsonLdContext::default(), record_time: TIME };
        let answer = query_document(&[event], "SimpleEventQuery", TIME, EpcFormat::AsReceived).unwrap_or_default();
        assert!(answer.contains(TIME) && !answer.contains("2020") && answer.contains(",\"a:b\":1.50}"), "{answer}");
    }

    fn context(text: &str) -> JsonLdContext {
        JsonLdContext::from_json(text).unwrap_or_default()
    }

    #[test]
    fn events_are_unchanged_unless_their_context_differs() {
        let (one, same) = (context(r#"[{"a":"https://a/"}]"#), context(r#"[{"b":"https://b/"}]"#));
        let other = context(r#"[{"a":"https://other/"}]"#);
        let events = [&one, &same, &other].map(|context| StoredEvent { bytes: EVENT, context, record_time: TIME });
        let answer = query_document(&events, "SimpleEventQuery", "2026-01-01T00:00:00Z", EpcFormat::AsReceived);
        let answer = answer.unwrap_or_default();
        assert_eq!(answer.matches(EVENT.trim_start_matches('{')).count(), 3, "{answer}");
        assert_eq!(answer.matches("https://other/").count(), 1, "{answer}");
        assert!(serde_json::from_str::<Value>(&answer).is_ok(), "{answer}");
    }

    #[test]
    fn translates_identifiers_and_preserves_the_rest() {
        let bytes = concat!(
            r#"{ "type":"ObjectEvent", "epcList":["urn:epc:id:sgtin:0614141.107346.2017", "urn:epc:id:none:1","#,
            r#""https://id.gs1.org/01/10614141073464/21/2017"],"#,
            r#""readPoint":{"id":"urn:epc:id:sgln:0614141.07346.0"},"a:count":90071992547409931.50,"#,
            r#""a:text":"urn:epc:id:sgtin:0614141.107346.2017","a:b":{"type":"urn:epcglobal:cbv:btt:po"},"#,
            r#""bizStep":"urn:epcglobal:cbv:bizstep:shipping","disposition":"https://ref.gs1.org/cbv/Disp-active"}"#,
        );
        let event = StoredEvent { bytes, context: &JsonLdContext::default(), record_time: TIME };
        let answer = query_document(&[event], "SimpleEventQuery", TIME, EpcFormat::default()).unwrap_or_default();
        for expected in [
            r#""epcList":["https://id.gs1.org/01/10614141073464/21/2017","urn:epc:id:none:1"]"#,
            r#""readPoint":{"id":"https://id.gs1.org/414/0614141073467"}"#,
            r#""a:count":90071992547409931.50,"a:text":"urn:epc:id:sgtin:0614141.107346.2017""#,
            r#""a:b":{"type":"urn:epcglobal:cbv:btt:po"},"bizStep":"shipping","disposition":"active""#,
        ] {
            assert!(answer.contains(expected), "{expected} {answer}");
        }
        assert_eq!(EpcFormat::of_header("Always_EPC_URN"), None);
    }
}
