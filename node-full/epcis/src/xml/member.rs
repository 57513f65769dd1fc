//! Converts XML elements to properties of the EPCIS JSON format (EPCIS 2.0 section 10).
//!
//! ```text
//! <epcList><epc>A</epc><epc>B</epc></epcList>              "epcList": ["A", "B"]
//! <source type="T">S</source>                              {"type": "T", "source": "S"}
//! <extension><quantityList>…</quantityList></extension>    "quantityList": […]
//! <ext:note lang="en">N</ext:note>                         "ext:note": {"lang": "en", "#text": "N"}
//! ```
//!
//! Extensions have no schema, so all their values become strings, including `007` and `true`.

use super::tree::{EXTENSION, XmlElement};
use crate::json::Json;
use std::{borrow::Cow, collections::HashMap};

type OwnedJson = Json<'static>;

/// Converts an event element to JSON properties. The element's name becomes the `type` property.
pub(super) fn event(element: XmlElement) -> Vec<(Cow<'static, str>, OwnedJson)> {
    let mut members = ObjectBuilder::default();
    members.add("type".into(), text(element.key));
    // If the event is the root element, it also carries document-level attributes, which are not part of the event.
    // Keep only extension attributes, which have a prefix.
    let own = element.attributes.into_iter().filter(|(key, _)| key.contains(':'));
    own.for_each(|(key, value)| members.add(key, text(value)));
    members.add_all(element.children);
    members.list
}

/// Converts an element defined by the standard.
pub(super) fn standard(element: XmlElement) -> OwnedJson {
    let key = element.key.as_str();
    if let Some((_, item)) = LISTS.iter().find(|(list, _)| *list == key) {
        let is_list = element.text.is_empty() && element.children.iter().all(|child| child.key == *item);
        if is_list {
            return Json::List(element.children.into_iter().map(standard).collect());
        }
    }
    let is_typed = TYPED.contains(&key);
    if element.attributes.is_empty() && element.children.is_empty() && !is_typed && !OBJECTS.contains(&key) {
        return scalar(key, element.text);
    }
    let mut members = ObjectBuilder::default();
    for (key, value) in element.attributes {
        let value = if key.contains(':') { text(value) } else { scalar(&key, value) };
        members.add(key, value);
    }
    members.add_all(element.children);
    if is_typed {
        members.add(element.key, text(element.text));
    } else if !element.text.is_empty() {
        members.add(TEXT.into(), text(element.text));
    }
    Json::Object(members.list)
}

/// Converts an extension element.
pub(super) fn custom(element: XmlElement) -> OwnedJson {
    if element.attributes.is_empty() && element.children.is_empty() {
        return text(element.text);
    }
    let mut members = ObjectBuilder::default();
    element.attributes.into_iter().for_each(|(key, value)| members.add(key, text(value)));
    if !element.text.is_empty() {
        members.add(TEXT.into(), text(element.text));
    }
    element.children.into_iter().for_each(|child| members.add(child.key.clone(), custom(child)));
    Json::Object(members.list)
}

/// A builder for a JSON object. The values of a repeated key are collected into a list.
#[derive(Default)]
pub(super) struct ObjectBuilder {
    pub(super) list: Vec<(Cow<'static, str>, OwnedJson)>,
    /// For each key, its index in `list` and whether its value has been turned into a JSON list.
    positions: HashMap<String, (usize, bool)>,
}

impl ObjectBuilder {
    /// Adds standard and custom elements, flattening `extension` wrappers.
    pub(super) fn add_all(&mut self, elements: Vec<XmlElement>) {
        for element in elements {
            match element.key.as_str() {
                EXTENSION | "baseExtension" => self.add_all(element.children),
                // Some systems write optional elements even if they have no value.
                "ilmd" | "disposition" | "recordTime" if element.children.is_empty() && element.text.is_empty() => {}
                key => {
                    let name = RENAMED.iter().find(|(old, _)| *old == key).map_or(key, |(_, new)| new).to_owned();
                    let value = if key.contains(':') { custom(element) } else { standard(element) };
                    self.add(name, value);
                }
            }
        }
    }

    pub(super) fn add(&mut self, key: String, value: OwnedJson) {
        let Some((index, is_list)) = self.positions.get_mut(&key) else {
            let is_list = ALWAYS_LISTS.contains(&key.as_str());
            let value = if is_list { Json::List(vec![value]) } else { value };
            self.positions.insert(key.clone(), (self.list.len(), is_list));
            self.list.push((key.into(), value));
            return;
        };
        let Some((_, known)) = self.list.get_mut(*index) else { return };
        match known {
            Json::List(elements) if *is_list => elements.push(value),
            one => *one = Json::List(vec![std::mem::replace(one, Json::Null), value]),
        }
        *is_list = true;
    }
}

fn text(text: String) -> OwnedJson {
    Json::Text(text.into())
}

/// Converts a text value to the JSON type that EPCIS defines for `key`. An invalid value stays a string and is rejected
/// later by validation.
fn scalar(key: &str, value: String) -> OwnedJson {
    let typed = match key {
        _ if NUMBERS.contains(&key) => number(&value).map(Json::Number),
        "booleanValue" => match value.as_str() {
            "true" | "1" => Some(Json::Bool(true)),
            "false" | "0" => Some(Json::Bool(false)),
            _ => None,
        },
        _ if TIMES.contains(&key) => with_seconds(&value).map(text),
        _ => None,
    };
    typed.unwrap_or_else(|| text(value))
}

fn number(text: &str) -> Option<f64> {
    let is_decimal = text.bytes().all(|c| c.is_ascii_digit() || matches!(c, b'+' | b'-' | b'.' | b'e' | b'E'));
    text.parse().ok().filter(|number: &f64| is_decimal && number.is_finite())
}

/// Adds the missing seconds to a time such as `2006-11-07T13:00Z`.
fn with_seconds(text: &str) -> Option<String> {
    let (minutes, offset) = text.split_at_checked("2006-11-07T13:00".len())?;
    let is_offset = matches!(offset.as_bytes(), [b'Z'] | [b'+' | b'-', ..]);
    is_offset.then(|| [minutes, ":00", offset].concat())
}

/// The key for the text of an element that also has attributes or children.
const TEXT: &str = "#text";

/// The names of XML list elements, each paired with the name of its child elements.
const LISTS: [(&str, &str); 16] = [
    ("epcList", "epc"),
    ("childEPCs", "epc"),
    ("inputEPCList", "epc"),
    ("outputEPCList", "epc"),
    ("quantityList", "quantityElement"),
    ("childQuantityList", "quantityElement"),
    ("inputQuantityList", "quantityElement"),
    ("outputQuantityList", "quantityElement"),
    ("bizTransactionList", "bizTransaction"),
    ("sourceList", "source"),
    ("destinationList", "destination"),
    ("sensorElementList", "sensorElement"),
    ("correctiveEventIDs", "correctiveEventID"),
    ("VocabularyList", "Vocabulary"),
    ("VocabularyElementList", "VocabularyElement"),
    ("children", "id"),
];

/// Elements that become objects, with their text stored under the element's own name.
const TYPED: [&str; 4] = ["bizTransaction", "source", "destination", "attribute"];

/// Elements that become objects even when empty.
const OBJECTS: [&str; 10] = [
    "quantityElement",
    "sensorElement",
    "sensorMetadata",
    "sensorReport",
    "errorDeclaration",
    "persistentDisposition",
    "readPoint",
    "bizLocation",
    "ilmd",
    "EPCISHeader",
];

/// Properties that become lists even when they occur only once.
const ALWAYS_LISTS: [&str; 4] = ["sensorReport", "set", "unset", "attributes"];

/// Elements that have a different name in JSON.
const RENAMED: [(&str, &str); 4] = [
    ("EPCISMasterData", "epcisMasterData"),
    ("VocabularyList", "vocabularyList"),
    ("VocabularyElementList", "vocabularyElementList"),
    ("attribute", "attributes"),
];

const NUMBERS: [&str; 8] = ["quantity", "value", "minValue", "maxValue", "meanValue", "sDev", "percRank", "percValue"];

const TIMES: [&str; 6] = ["eventTime", "recordTime", "declarationTime", "time", "startTime", "endTime"];
