//! Builds the pre-hash string, which is the input to the CBV event hash. It lists an event's JSON members (properties)
//! in a fixed order, each as `name=value`, with no separators.
//!
//! Where the CBV text and the published test vectors disagree, we follow the vectors:
//!
//! * `certificationInfo` follows `eventTimeZoneOffset`, and `parentID` comes before `epcList`.
//! * The transaction, source and destination lists, `ilmd` and extensions follow all other members, sorted by their
//!   output. Within a list, `type` comes first.
//! * An extension inside a member follows that member if its namespace ends with `/`. Anything else without a fixed
//!   position is written at the end, prefixed with the names of its parents.
//! * A value that parses as a number is always written as one, so the lot `00123` becomes `123`.
//! * An array whose name ends in `List` gets a wrapper, as the standard's lists have in XML. Any other value with such
//!   a name is an ordinary extension.

use crate::{
    context::JsonLdContext,
    epc::canonical,
    event::Event,
    json::Json,
    time::UnixMicros,
    words::{
        ALERT, BIZ_STEP, CBV_URN, CBV_WEB, COMPONENT, DISPOSITION, MEASUREMENT, PARTY_TYPE, RENAMED, TRANSACTION_TYPE,
        Vocabulary,
    },
};
use std::borrow::Cow;

/// Returns the pre-hash string of `event`.
pub(crate) fn write(event: &Event<'_>) -> String {
    write_variant(event, Variant { wraps_only_arrays: true, skips_ignored: true })
}

/// Returns the legacy pre-hash string, in which digits beyond float precision were written as zeros. Returns `None` if
/// the event has no integer that large.
pub(crate) fn write_rounded(event: &Event<'_>) -> Option<String> {
    let numbers = long_numbers(&event.json);
    (!numbers.is_empty()).then(|| round(write_variant(event, Variant::EARLIER), &numbers))
}

/// Returns the pre-hash strings that earlier versions may have computed for `event`. Most events have none.
pub(crate) fn write_earlier(event: &Event<'_>) -> Vec<String> {
    let mut texts = Vec::from_iter(write_rounded(event));
    if has_extension_named_list(&event.json) {
        texts.push(write_variant(event, Variant::EARLIER));
    }
    // Earlier versions overlooked the list of ignored fields in a query document.
    if event.json.members().iter().any(|(key, _)| event.context.ignores(&event.context.full_key(key))) {
        let complete = write_variant(event, Variant { skips_ignored: false, ..Variant::EARLIER });
        texts.extend([round(complete.clone(), &long_numbers(&event.json)), complete]);
    }
    texts
}

/// The parts of the algorithm that have changed between versions.
#[derive(Clone, Copy)]
struct Variant {
    wraps_only_arrays: bool,
    skips_ignored: bool,
}

impl Variant {
    const EARLIER: Self = Self { wraps_only_arrays: false, skips_ignored: true };
}

fn write_variant(event: &Event<'_>, variant: Variant) -> String {
    let builder = NodeBuilder { context: &event.context, variant };
    let mut nodes = builder.members(&event.json, "", IGNORED);
    nodes.retain(|node| !(variant.skips_ignored && event.context.ignores(&node.name)));
    let mut out = ["eventType=", event.kind.name()].concat();
    out.push_str(&in_order(&mut nodes, EVENT));
    out.push_str(&sorted(&nodes));
    out
}

fn round(text: String, numbers: &[f64]) -> String {
    numbers.iter().fold(text, |text, number| text.replace(&format!("={number:.0}"), &format!("={number}")))
}

/// Returns true if a property at any depth is named like a list but is no array.
fn has_extension_named_list(json: &Json<'_>) -> bool {
    let is_named_list = |key: &str| key.ends_with("List") || key == "childEPCs";
    json.elements().iter().any(has_extension_named_list)
        || json.members().iter().any(|(key, member)| {
            (is_named_list(key) && !matches!(member, Json::List(_))) || has_extension_named_list(member)
        })
}

/// Returns the whole numbers in `json` that a float cannot hold exactly.
pub(crate) fn long_numbers(json: &Json<'_>) -> Vec<f64> {
    let mut numbers = Vec::new();
    add_long_numbers(json, &mut numbers);
    numbers
}

/// Collects the whole numbers in `json` that exceed float precision.
fn add_long_numbers(json: &Json<'_>, numbers: &mut Vec<f64>) {
    let is_long = |number: &f64| number.fract() == 0.0 && number.abs() >= MAX_EXACT_INTEGER;
    match json {
        Json::Number(number) => numbers.extend(Some(*number).filter(is_long)),
        Json::Text(text) if text.len() >= MAX_EXACT_DIGITS && text.trim_start().starts_with(is_numeric) => {
            numbers.extend(text.trim().parse().ok().filter(|number: &f64| number.is_finite() && is_long(number)));
        }
        Json::List(elements) => elements.iter().for_each(|element| add_long_numbers(element, numbers)),
        Json::Object(members) => members.iter().for_each(|(_, member)| add_long_numbers(member, numbers)),
        _ => {}
    }
}

/// A JSON property with its value and its nested properties.
#[derive(Debug)]
struct FieldNode<'a> {
    name: Cow<'a, str>,
    text: Cow<'a, str>,
    inner: Vec<FieldNode<'a>>,
}

impl FieldNode<'_> {
    /// Formats `name=value`, followed by the children named in `order`, and removes those children from the node.
    /// Returns an empty string if there is nothing to write.
    fn take(&mut self, order: &'static [FieldOrder]) -> String {
        let inner = if order.is_empty() { String::new() } else { in_order(&mut self.inner, order) };
        let text = match self.text.trim() {
            "" => Cow::Borrowed(""),
            text if is_time(&self.name) => {
                UnixMicros::read(text).map_or(Cow::Borrowed(text), |time| Cow::Owned(time.to_hash_text()))
            }
            text => value(text),
        };
        match (text.is_empty(), inner.is_empty()) {
            (true, true) => String::new(),
            (true, false) => [&self.name, inner.as_str()].concat(),
            (false, _) => [&self.name, "=", &text, &inner].concat(),
        }
    }

    fn is_own_extension(&self) -> bool {
        self.name.contains('{') && self.name.contains("/}")
    }

    fn is_typed(&self) -> bool {
        matches!(self.name.as_ref(), "bizTransaction" | "source" | "destination")
    }
}

/// Formats the nodes named in `order`, in that order. Each formatted node is removed from `nodes`, unless it still has
/// unformatted children.
fn in_order(nodes: &mut Vec<FieldNode<'_>>, order: &'static [FieldOrder]) -> String {
    let extensions = own_extensions(nodes);
    let mut out = String::new();
    for FieldOrder(name, inner) in order {
        let named = nodes.iter_mut().filter(|node| node.name == *name);
        let mut values: Vec<String> = named.map(|node| node.take(inner)).collect();
        values.sort_unstable();
        out.extend(values);
        nodes.retain(|node| node.name != *name || !node.inner.is_empty());
    }
    if !extensions.is_empty() {
        out.push_str(&sorted(&extensions));
    }
    out
}

/// Removes and returns the extension fields in `nodes`. Does nothing if `nodes` is the event's top level, or has at
/// most one node.
fn own_extensions<'a>(nodes: &mut Vec<FieldNode<'a>>) -> Vec<FieldNode<'a>> {
    let is_event = |node: &FieldNode<'_>| node.name.contains("eventTime") || node.name.contains("action");
    if nodes.len() <= 1 || nodes.iter().any(is_event) {
        return Vec::new();
    }
    nodes.extract_if(.., |node| node.is_own_extension()).collect()
}

/// Formats all of `nodes`, sorted by their formatted text. The fields of a transaction, source or destination keep
/// their order.
fn sorted(nodes: &[FieldNode<'_>]) -> String {
    let mut values: Vec<String> = nodes.iter().map(format_node).collect();
    if !nodes.iter().any(FieldNode::is_typed) {
        values.sort_unstable();
    }
    values.concat()
}

fn format_node(node: &FieldNode<'_>) -> String {
    let text = node.text.trim();
    let (equals, text) = if text.is_empty() { ("", Cow::Borrowed("")) } else { ("=", value(text)) };
    [&node.name, equals, &text, &sorted(&node.inner)].concat()
}

/// A converter from JSON to [`FieldNode`]s. It names list elements as the XML format does.
struct NodeBuilder<'c> {
    context: &'c JsonLdContext,
    variant: Variant,
}

impl NodeBuilder<'_> {
    fn members<'a>(&self, object: &'a Json<'_>, parent: &str, ignored: &[&str]) -> Vec<FieldNode<'a>> {
        let mut nodes = Vec::with_capacity(object.members().len());
        let mut lists: Vec<FieldNode<'a>> = Vec::new();
        for (key, member) in object.members() {
            if COMMENTS.contains(&key.as_ref()) || ignored.contains(&key.as_ref()) {
                continue;
            }
            let list = match key.as_ref() {
                _ if self.variant.wraps_only_arrays && !matches!(member, Json::List(_)) => None,
                "childEPCs" => Some("epc"),
                "quantityList" | "childQuantityList" | "inputQuantityList" | "outputQuantityList" => {
                    Some("quantityElement")
                }
                "epcList" | "inputEPCList" | "outputEPCList" => Some("epc"),
                key => key.strip_suffix("List"),
            };
            let name = self.context.full_key(key);
            match list {
                None => self.add(&mut nodes, name, member, key, parent),
                Some(element) => {
                    let element = self.context.full_key(element);
                    let mut inner = Vec::new();
                    self.add(&mut inner, element, member, key, parent);
                    lists.push(FieldNode { name, text: Cow::Borrowed(""), inner });
                }
            }
        }
        lists.retain(|list| !list.inner.is_empty());
        nodes.append(&mut lists);
        nodes
    }

    /// Adds one node for the JSON value `member`. If the value is a list, adds one node per element instead.
    fn add<'a>(
        &self,
        nodes: &mut Vec<FieldNode<'a>>,
        name: Cow<'a, str>,
        member: &'a Json<'_>,
        key: &str,
        parent: &str,
    ) {
        match member {
            Json::List(elements) => {
                elements.iter().for_each(|element| self.add_one(nodes, name.clone(), element, key, parent))
            }
            one => self.add_one(nodes, name, one, key, parent),
        }
    }

    fn add_one<'a>(
        &self,
        nodes: &mut Vec<FieldNode<'a>>,
        name: Cow<'a, str>,
        one: &'a Json<'_>,
        key: &str,
        parent: &str,
    ) {
        let node = match one {
            Json::Object(_) if TYPED.contains(&key) => {
                FieldNode { name: "".into(), text: "".into(), inner: self.typed(one, key) }
            }
            Json::Object(_) => {
                let text = one.text("#text").map_or(Cow::Borrowed(""), |text| Cow::Borrowed(text.as_ref()));
                FieldNode { name, text, inner: self.members(one, key, &[]) }
            }
            Json::List(elements) => {
                let mut inner = Vec::new();
                elements.iter().for_each(|element| self.add_one(&mut inner, Cow::Borrowed(""), element, "", ""));
                FieldNode { name, text: "".into(), inner }
            }
            Json::Null => return,
            scalar => FieldNode { name, text: self.scalar(scalar, key, parent), inner: Vec::new() },
        };
        nodes.push(node);
    }

    /// Builds the nodes of a transaction, source or destination, with its type first.
    fn typed<'a>(&self, object: &'a Json<'_>, list: &str) -> Vec<FieldNode<'a>> {
        let mut inner = self.members(object, list, &[]);
        inner.sort_by_key(|node| node.name != "type");
        inner
    }

    fn scalar<'a>(&self, scalar: &'a Json<'_>, key: &str, parent: &str) -> Cow<'a, str> {
        match scalar {
            Json::Text(text) => self.text(text, key, parent),
            Json::Number(number) => Cow::Owned(number_text(*number)),
            Json::Bool(true) => Cow::Borrowed("true"),
            Json::Bool(false) => Cow::Borrowed("false"),
            _ => Cow::Borrowed(""),
        }
    }

    fn text<'a>(&self, text: &'a str, key: &str, parent: &str) -> Cow<'a, str> {
        let Some(vocabulary) = vocabulary(key, parent) else {
            let own =
                text.split_once(':').is_some_and(|(prefix, _)| self.context.prefixes().any(|(own, _)| own == prefix));
            let full = if own { self.context.expanded(text) } else { None };
            return full.map_or(Cow::Borrowed(text), Cow::Owned);
        };
        match vocabulary.read(&Cow::Borrowed(text), self.context) {
            Some(word) => Cow::Owned(vocabulary.full(&word, self.context.edition()).into_owned()),
            None => Cow::Borrowed(text),
        }
    }
}

/// Returns the vocabulary that applies to the property `key` inside the property `parent`.
fn vocabulary(key: &str, parent: &str) -> Option<&'static Vocabulary> {
    match (parent, key) {
        ("", "bizStep") => Some(&BIZ_STEP),
        ("", "disposition") | ("persistentDisposition", "set" | "unset") => Some(&DISPOSITION),
        ("bizTransactionList", "type") => Some(&TRANSACTION_TYPE),
        ("sourceList" | "destinationList", "type") => Some(&PARTY_TYPE),
        ("sensorReport", "type") => Some(&MEASUREMENT),
        ("sensorReport", "exception") => Some(&ALERT),
        ("sensorReport", "component") => Some(&COMPONENT),
        _ => None,
    }
}

fn is_time(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    name.contains("time") && !name.contains("offset")
}

/// Converts a value to its canonical form.
fn value(text: &str) -> Cow<'_, str> {
    if let Some(number) = numeric(text) {
        return Cow::Owned(number);
    }
    if let Some(word) = text.strip_prefix(CBV_URN) {
        let renamed = RENAMED.iter().find_map(|(old, new)| Some([CBV_WEB, new, word.strip_prefix(old)?].concat()));
        return renamed.map_or(Cow::Borrowed(text), Cow::Owned);
    }
    canonical(text).map_or(Cow::Borrowed(text), Cow::Owned)
}

/// Returns true if a number can start with `c`.
fn is_numeric(c: char) -> bool {
    c.is_ascii_digit() || matches!(c, '+' | '-' | '.')
}

/// Returns the canonical form of `text` if it parses as a number.
fn numeric(text: &str) -> Option<String> {
    let number: f64 = if text.starts_with(is_numeric) { text.parse().ok()? } else { return None };
    number.is_finite().then(|| number_text(number))
}

/// Formats whole numbers in full and others as the shortest decimal that round-trips. Values below 0.0001 use an
/// exponent of at least two digits.
fn number_text(number: f64) -> String {
    let size = number.abs();
    if number == 0.0 {
        return "0".into();
    }
    if size >= 1e-4 {
        return if number.fract() == 0.0 { format!("{number:.0}") } else { format!("{number}") };
    }
    let text = format!("{number:e}");
    match text.split_once("e-") {
        Some((digits, exponent)) => format!("{digits}e-{exponent:0>2}"),
        None => text,
    }
}

/// A property's name, and the order in which its children are written.
struct FieldOrder(&'static str, &'static [FieldOrder]);

const fn plain(name: &'static str) -> FieldOrder {
    FieldOrder(name, &[])
}

const EPCS: &[FieldOrder] = &[plain("epc")];
const QUANTITIES: &[FieldOrder] =
    &[FieldOrder("quantityElement", &[plain("epcClass"), plain("quantity"), plain("uom")])];
const PLACE: &[FieldOrder] = &[plain("id")];
const METADATA: &[FieldOrder] = &[
    plain("time"),
    plain("startTime"),
    plain("endTime"),
    plain("deviceID"),
    plain("deviceMetadata"),
    plain("rawData"),
    plain("dataProcessingMethod"),
    plain("bizRules"),
];
const REPORT: &[FieldOrder] = &[
    plain("type"),
    plain("exception"),
    plain("deviceID"),
    plain("deviceMetadata"),
    plain("rawData"),
    plain("dataProcessingMethod"),
    plain("time"),
    plain("microorganism"),
    plain("chemicalSubstance"),
    plain("value"),
    plain("component"),
    plain("stringValue"),
    plain("booleanValue"),
    plain("hexBinaryValue"),
    plain("uriValue"),
    plain("minValue"),
    plain("maxValue"),
    plain("meanValue"),
    plain("sDev"),
    plain("percRank"),
    plain("percValue"),
    plain("uom"),
    plain("coordinateReferenceSystem"),
];
const EVENT: &[FieldOrder] = &[
    plain("eventTime"),
    plain("eventTimeZoneOffset"),
    plain("certificationInfo"),
    plain("parentID"),
    FieldOrder("epcList", EPCS),
    FieldOrder("inputEPCList", EPCS),
    FieldOrder("childEPCs", EPCS),
    FieldOrder("quantityList", QUANTITIES),
    FieldOrder("childQuantityList", QUANTITIES),
    FieldOrder("inputQuantityList", QUANTITIES),
    FieldOrder("outputEPCList", EPCS),
    FieldOrder("outputQuantityList", QUANTITIES),
    plain("action"),
    plain("transformationID"),
    plain("bizStep"),
    plain("disposition"),
    FieldOrder("persistentDisposition", &[plain("set"), plain("unset")]),
    FieldOrder("readPoint", PLACE),
    FieldOrder("bizLocation", PLACE),
    FieldOrder(
        "sensorElementList",
        &[FieldOrder("sensorElement", &[FieldOrder("sensorMetadata", METADATA), FieldOrder("sensorReport", REPORT)])],
    ),
];

/// The limit up to which a float represents every whole number exactly.
const MAX_EXACT_INTEGER: f64 = 9_007_199_254_740_992.0;
const MAX_EXACT_DIGITS: usize = 16;

/// Top-level event properties that are excluded from the hash.
const IGNORED: &[&str] = &["@context", "type", "recordTime", "eventID", "errorDeclaration"];

/// Properties that are excluded from the hash at any depth.
const COMMENTS: [&str; 3] = ["#text", "rdfs:comment", "comment"];

const TYPED: [&str; 3] = ["bizTransactionList", "sourceList", "destinationList"];
