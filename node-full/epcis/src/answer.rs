//! Answers: events as they were received, in an `EPCISQueryDocument`.
//!
//! The document's context is that of its events, joined. An event whose own context says otherwise brings it along. In front of
//! each stands when it was recorded here. Else events keep their bytes, but for words of the vocabularies, which are bare in JSON
//! whatever an XML document had, and for identifiers where Digital Links are wanted.

use crate::{
    context::Context,
    epc::canonical,
    fault::Fault,
    json::{raw_elements, raw_members},
    pointer::Trail,
    words::{self, CBV_URN, CBV_WEB},
};
use serde_json::Value;
use std::collections::HashSet;

/// An event as it was stored.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "the node fills it in")]
pub struct StoredEvent<'a> {
    /// Its bytes, as received.
    pub bytes: &'a str,
    /// The context that held for it.
    pub context: &'a Context,
    /// When it was recorded here, RFC 3339.
    pub record_time: &'a str,
}

/// The header `GS1-EPC-Format`: in which form identifiers are wanted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum EpcFormat {
    /// `No_Preference`, `Never_Translates`: as received.
    AsReceived,
    /// `Always_GS1_Digital_Link`, which holds where nobody says otherwise.
    #[default]
    DigitalLink,
}

impl EpcFormat {
    /// Reads the header's value.
    ///
    /// `Always_EPC_URN` cannot be honoured: the length of the company prefix is not in a Digital Link.
    pub fn of_header(value: &str) -> Option<Self> {
        match value {
            "No_Preference" | "Never_Translates" => Some(Self::AsReceived),
            "Always_GS1_Digital_Link" => Some(Self::DigitalLink),
            _ => None,
        }
    }
}

/// The answer to a question; `creation_date` is RFC 3339.
pub fn query_document(
    events: &[StoredEvent<'_>],
    query_name: &str,
    creation_date: &str,
    format: EpcFormat,
) -> Result<String, Fault> {
    let name = Value::from(query_name).to_string();
    document(events, &format!("\"queryName\":{name}"), creation_date, format)
}

/// What is sent to whoever subscribed to a query.
pub fn subscription_document(
    events: &[StoredEvent<'_>],
    (query_name, subscription): (&str, &str),
    creation_date: &str,
    format: EpcFormat,
) -> Result<String, Fault> {
    let [name, subscription] = [query_name, subscription].map(|text| Value::from(text).to_string());
    let about = format!("\"queryName\":{name},\"subscriptionID\":{subscription}");
    document(events, &about, creation_date, format)
}

/// One event with its context, as the answer to whoever sent it.
pub fn bare_event(event: &StoredEvent<'_>, format: EpcFormat) -> Result<String, Fault> {
    written(event, Some(event.context), format)
}

/// A document with `about` before its events: members that say what was asked.
fn document(events: &[StoredEvent<'_>], about: &str, creation_date: &str, format: EpcFormat) -> Result<String, Fault> {
    let joined = joined(events);
    let mut list = Vec::with_capacity(events.len());
    for event in events {
        list.push(written(event, (!joined.covers(event.context)).then_some(event.context), format)?);
    }
    Ok(format!(
        concat!(
            "{{\"@context\":{},\"type\":\"EPCISQueryDocument\",\"schemaVersion\":\"2.0\",\"creationDate\":{},",
            "\"epcisBody\":{{\"queryResults\":{{{},\"resultsBody\":{{\"eventList\":[{}]}}}}}}}}"
        ),
        joined.to_json(),
        Value::from(creation_date),
        about,
        list.join(",")
    ))
}

/// The first event's context with what the others add to it.
fn joined(events: &[StoredEvent<'_>]) -> Context {
    let mut contexts = events.iter().map(|event| event.context);
    let first = contexts.next().cloned().unwrap_or_default();
    // An event whose context is left out carries its own.
    contexts.fold(first, |joined, context| if joined.entries() < MAX_JOINED { joined.joined(context) } else { joined })
}

/// Number of entries after which the context of an answer stops growing: joining takes quadratic time.
const MAX_JOINED: usize = 256;

/// The event in the form that is wanted, with `context` as its own.
fn written(event: &StoredEvent<'_>, context: Option<&Context>, format: EpcFormat) -> Result<String, Fault> {
    let received = received(event, context)?;
    let mut written = String::with_capacity(received.len());
    translate(&received, "", format, &mut written)?;
    Ok(written)
}

/// The event with the time at which it was recorded here, and with `context` as its own; the rest keeps its bytes.
fn received(event: &StoredEvent<'_>, context: Option<&Context>) -> Result<String, Fault> {
    let members = raw_members(event.bytes, &Trail::Root(""))?;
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

/// Writes `text`, which is a value of the member `key`, in the form that is wanted. The rest keeps its bytes.
fn translate(text: &str, key: &str, format: EpcFormat, out: &mut String) -> Result<(), Fault> {
    let trail = Trail::Root("");
    // A member's own data has a prefix in its name.
    let is_own = key.contains(':') || matches!(key, "@context" | "ilmd");
    let has_urn = format == EpcFormat::DigitalLink && text.contains(URN);
    if is_own || !(has_urn || WORD_PARTS.iter().any(|part| text.contains(part))) {
        out.push_str(text);
        return Ok(());
    }
    match text.trim_start().chars().next() {
        Some('{') => {
            for (at, (name, value)) in raw_members(text, &trail)?.iter().enumerate() {
                out.extend([if at == 0 { "{" } else { "," }, &Value::from(name.as_ref()).to_string(), ":"]);
                translate(value.get(), name, format, out)?;
            }
            out.push('}');
        }
        Some('[') => {
            let mut elements = Vec::new();
            for element in raw_elements(text, &trail, usize::MAX)? {
                let mut translated = String::new();
                translate(element.get(), key, format, &mut translated)?;
                elements.push(translated);
            }
            if IDENTIFIERS.contains(&key) {
                // Two spellings of one thing are one now.
                let mut seen = HashSet::new();
                elements.retain(|element| seen.insert(element.clone()));
            }
            out.extend(["[", &elements.join(","), "]"]);
        }
        _ => {
            let value = serde_json::from_str::<String>(text).ok().and_then(|value| match format {
                EpcFormat::DigitalLink if IDENTIFIERS.contains(&key) => {
                    canonical(&value).filter(|_| value.starts_with(URN))
                }
                _ => words::bare(&value).filter(|_| WORDS.contains(&key)).map(str::to_owned),
            });
            out.push_str(&value.map_or_else(|| text.to_owned(), |value| Value::from(value).to_string()));
        }
    }
    Ok(())
}

const URN: &str = "urn:epc:";

/// What is in each word that is not bare.
const WORD_PARTS: [&str; 3] = [CBV_URN, CBV_WEB, "gs1.org/voc/"];

/// Members that hold words of the vocabularies.
const WORDS: [&str; 8] = ["bizStep", "disposition", "set", "unset", "type", "reason", "component", "exception"];

/// Members that hold identifiers.
const IDENTIFIERS: [&str; 15] = [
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
    fn when_an_event_was_recorded_here_replaces_what_another_repository_wrote() {
        let bytes = r#"{"recordTime":"2020-01-01T00:00:00Z","a:b":1.50}"#;
        let event = StoredEvent { bytes, context: &Context::default(), record_time: TIME };
        let answer = query_document(&[event], "SimpleEventQuery", TIME, EpcFormat::AsReceived).unwrap_or_default();
        assert!(answer.contains(TIME) && !answer.contains("2020") && answer.contains(",\"a:b\":1.50}"), "{answer}");
    }

    fn context(text: &str) -> Context {
        Context::from_json(text).unwrap_or_default()
    }

    #[test]
    fn events_keep_their_bytes_unless_their_context_differs() {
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
    fn identifiers_are_translated_and_the_rest_keeps_its_bytes() {
        let bytes = concat!(
            r#"{ "type":"ObjectEvent", "epcList":["urn:epc:id:sgtin:0614141.107346.2017", "urn:epc:id:none:1","#,
            r#""https://id.gs1.org/01/10614141073464/21/2017"],"#,
            r#""readPoint":{"id":"urn:epc:id:sgln:0614141.07346.0"},"a:count":90071992547409931.50,"#,
            r#""a:text":"urn:epc:id:sgtin:0614141.107346.2017","a:b":{"type":"urn:epcglobal:cbv:btt:po"},"#,
            r#""bizStep":"urn:epcglobal:cbv:bizstep:shipping","disposition":"https://ref.gs1.org/cbv/Disp-active"}"#,
        );
        let event = StoredEvent { bytes, context: &Context::default(), record_time: TIME };
        let answer = query_document(&[event], "SimpleEventQuery", TIME, EpcFormat::default()).unwrap_or_default();
        for kept in [
            r#""epcList":["https://id.gs1.org/01/10614141073464/21/2017","urn:epc:id:none:1"]"#,
            r#""readPoint":{"id":"https://id.gs1.org/414/0614141073467"}"#,
            r#""a:count":90071992547409931.50,"a:text":"urn:epc:id:sgtin:0614141.107346.2017""#,
            r#""a:b":{"type":"urn:epcglobal:cbv:btt:po"},"bizStep":"shipping","disposition":"active""#,
        ] {
            assert!(answer.contains(kept), "{kept} {answer}");
        }
        assert_eq!(EpcFormat::of_header("Always_EPC_URN"), None);
    }
}
