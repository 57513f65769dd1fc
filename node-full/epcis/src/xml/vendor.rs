//! Recognises vendor extensions that lack a namespace, such as `<SAPExtension>`.
//!
//! The schema wants a namespace for them, but real systems omit it. A misspelt standard field must still be refused,
//! because ignoring it would change the event's meaning.

use super::tree::{EVENT_LIST, EXTENSION, XmlElement};
use crate::shape::is_event_field;

/// Returns true if `element` is a vendor's addition to an event or the header. `open` lists its ancestors, outermost
/// first.
pub(super) fn is_vendor_element(element: &XmlElement, open: &[XmlElement]) -> bool {
    if element.key.contains(':') || !is_in_event_or_header(open) {
        return false;
    }
    let is_wrapped = open.last().is_some_and(|parent| parent.key == EXTENSION);
    let is_block = !element.children.is_empty() || element.key.ends_with("Extension");
    let has_standard_content = element.children.iter().any(|child| STANDARD_CONTENT.contains(&child.key.as_str()));
    (is_wrapped || is_block) && !is_standard(&element.key) && !has_standard_content
}

/// Returns true if the attribute `key` of the root element is a vendor's addition to a document.
pub(super) fn is_vendor_attribute(root: &XmlElement, key: &str) -> bool {
    root.key.ends_with("Document") && !key.contains(':') && !DOCUMENT_ATTRIBUTES.contains(&key)
}

fn is_in_event_or_header(open: &[XmlElement]) -> bool {
    let mut ancestors = open.iter().rev().map(|outer| outer.key.as_str()).filter(|key| *key != EXTENSION);
    match (ancestors.next(), ancestors.next()) {
        (Some(_), Some(EVENT_LIST)) | (Some("EPCISHeader"), _) => true,
        (Some(root), None) => root.ends_with("Event"),
        _ => false,
    }
}

fn is_standard(name: &str) -> bool {
    is_event_field(name) || CONTAINERS.iter().any(|container| container.eq_ignore_ascii_case(name))
}

const DOCUMENT_ATTRIBUTES: [&str; 6] =
    ["schemaVersion", "creationDate", "id", "instanceIdentifier", "sender", "receiver"];

/// Standard elements that are not properties of an event.
const CONTAINERS: [&str; 3] = [EXTENSION, "baseExtension", "EPCISMasterData"];

/// Children that reveal their parent as a misspelt standard element.
const STANDARD_CONTENT: [&str; 10] = [
    "epc",
    "quantityElement",
    "bizTransaction",
    "source",
    "destination",
    "sensorElement",
    "declarationTime",
    "errorDeclaration",
    "set",
    "unset",
];
