//! Converts EPCIS XML documents, versions 1.0 to 2.0, to the standard's JSON format.
//!
//! ```text
//! text ── tree ── member ── JSON ── Document, as if it had been sent so
//!   └──── names: namespaces ──────── @context
//! ```
//!
//! Only the converted JSON is parsed, hashed, proved and indexed, so an event has the same hash in both formats. Error
//! paths refer to the JSON. They match the structure of the XML, except that `extension` wrappers are left out.

mod member;
mod names;
mod tree;
mod vendor;

use crate::{
    document::ParseLimits,
    error::{DocumentError, Rule},
    event::EventType,
    json::Json,
    pointer::JsonPath,
};
use member::ObjectBuilder;
use std::{borrow::Cow, fmt::Write};
use tree::{EVENT_LIST, XmlElement};

/// Converts the XML document `text` to JSON.
pub(crate) fn to_json(text: &str, limits: &ParseLimits) -> Result<String, DocumentError> {
    let (mut events, mut count) = (String::new(), 0_usize);
    let mut add = |event: XmlElement| {
        if count == limits.events {
            return Err(DocumentError::new(
                &JsonPath::Root(EVENTS),
                Rule::Count,
                format!("at most {count} events"),
                "",
            ));
        }
        let comma = if count == 0 { "" } else { "," };
        count += 1;
        // Writing to a `String` cannot fail.
        write!(events, "{comma}{}", Json::Object(member::event(event))).unwrap_or_default();
        if events.len() > limits.bytes {
            let expected = format!("at most {} bytes when converted to JSON", limits.bytes);
            return Err(DocumentError::new(&JsonPath::Root(EVENTS), Rule::Size, expected, "more"));
        }
        Ok(())
    };
    let (root, names) = tree::read(text, limits, &mut add)?;
    let context = (Cow::Borrowed("@context"), names.context());
    if EventType::of_name(&root.key).is_some() {
        let members = std::iter::once(context).chain(member::event(root));
        return Ok(Json::Object(members.collect()).to_string());
    }
    Ok(document(root, context, &events))
}

/// Builds the document envelope around the events.
fn document(root: XmlElement, context: (Cow<'static, str>, Json<'static>), events: &str) -> String {
    let body = match (has_list(&root), root.key.as_str()) {
        (false, _) => "{}".into(),
        (true, "EPCISQueryDocument") => {
            format!("{{\"queryResults\":{{\"resultsBody\":{{\"eventList\":[{events}]}}}}}}")
        }
        (true, _) => format!("{{\"eventList\":[{events}]}}"),
    };
    let mut envelope = ObjectBuilder::default();
    envelope.add("type".into(), Json::Text(root.key.into()));
    root.attributes.into_iter().for_each(|(key, value)| envelope.add(key, Json::Text(value.into())));
    for child in root.children {
        match child.key.as_str() {
            "EPCISHeader" => envelope.add("epcisHeader".into(), member::standard(child)),
            key if key.contains(':') => envelope.add(key.to_owned(), member::custom(child)),
            key if BODY.contains(&key) => {}
            key => envelope.add(key.to_owned(), member::standard(child)),
        }
    }
    envelope.list.insert(0, context);
    let mut out = Json::Object(envelope.list).to_string();
    out.pop();
    out.extend([",\"epcisBody\":", &body, "}"]);
    out
}

fn has_list(element: &XmlElement) -> bool {
    element.key == EVENT_LIST || element.children.iter().any(has_list)
}

/// The names of the body element and of its equivalents in a query response.
const BODY: [&str; 4] = ["EPCISBody", "queryName", "subscriptionID", "resultsBody"];

const EVENTS: &str = "/epcisBody/eventList";
