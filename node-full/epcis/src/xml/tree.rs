//! Parses XML into an element tree, within resource limits.
//!
//! Nothing is fetched or expanded: documents with a document type declaration are rejected, and only the five
//! predefined entities are allowed. Each event is passed to a callback as soon as it ends, so only one is in memory at
//! a time.

use super::{
    names::{NameError, NamespaceTable},
    vendor::{is_vendor_attribute, is_vendor_element},
};
use crate::{
    document::ParseLimits,
    error::{DocumentError, Rule},
    pointer::JsonPath,
};
use quick_xml::{
    NsReader, XmlVersion,
    escape::resolve_predefined_entity,
    events::{BytesRef, BytesStart, Event},
};

/// An XML element with its attributes, text and children.
#[derive(Debug, Default)]
pub(super) struct XmlElement {
    /// The element's name as a JSON key.
    pub(super) key: String,
    /// The keys and values of its attributes, excluding namespace declarations.
    pub(super) attributes: Vec<(String, String)>,
    /// Its own text, trimmed.
    pub(super) text: String,
    /// Its child elements, in document order.
    pub(super) children: Vec<XmlElement>,
    /// Whether the element has `xsi:nil` set, in which case it is treated as absent.
    is_nil: bool,
    /// The value of `TreeBuilder::nodes_left` before this element's start tag was read.
    nodes_left: usize,
}

/// A callback that receives each event element.
pub(super) type EventCallback<'s> = &'s mut dyn FnMut(XmlElement) -> Result<(), DocumentError>;

/// Parses a document and returns its root element and its namespaces. The events are passed to `on_event` and left out
/// of the returned tree.
pub(super) fn read<'x>(
    text: &'x str,
    limits: &ParseLimits,
    on_event: EventCallback<'_>,
) -> Result<(XmlElement, NamespaceTable<'x>), DocumentError> {
    let max_nodes = limits.elements.saturating_mul(NODES_PER_ELEMENT);
    let mut tree =
        TreeBuilder { names: NamespaceTable::new(text), open: Vec::new(), root: None, nodes_left: max_nodes, on_event };
    let mut reader = NsReader::from_str(text);
    loop {
        let read = reader.read_event();
        let done = match read {
            Ok(Event::Eof) => break,
            Ok(event) => tree.handle(&reader, &event),
            Err(error) => Err(tree.error(Rule::Syntax, WELL_FORMED, &error.to_string())),
        };
        done.map_err(|error| with_line_number(error, text, reader.buffer_position()))?;
    }
    let root = tree.root.take().filter(|_| tree.open.is_empty());
    let root = root.ok_or_else(|| tree.error(Rule::Syntax, WELL_FORMED, "the end of the text"))?;
    Ok((root, tree.names))
}

struct TreeBuilder<'x, 's> {
    names: NamespaceTable<'x>,
    open: Vec<XmlElement>,
    root: Option<XmlElement>,
    /// How many more elements and attributes may be held in memory. The nodes of an event stop counting when it ends.
    nodes_left: usize,
    on_event: EventCallback<'s>,
}

impl TreeBuilder<'_, '_> {
    fn handle(&mut self, reader: &NsReader<&[u8]>, event: &Event<'_>) -> Result<(), DocumentError> {
        match event {
            Event::Start(tag) => self.begin(reader, tag),
            Event::Empty(tag) => self.begin(reader, tag).and_then(|()| self.end()),
            Event::End(_) => self.end(),
            Event::Text(text) => self.add(&text.xml10_content()),
            Event::CData(text) => self.add(&text.xml10_content()),
            Event::GeneralRef(name) => self.add_reference(name),
            Event::DocType(_) => Err(self.error(Rule::Syntax, "XML without a document type", "<!DOCTYPE")),
            _ => Ok(()),
        }
    }

    fn begin(&mut self, reader: &NsReader<&[u8]>, tag: &BytesStart<'_>) -> Result<(), DocumentError> {
        if self.open.len() == MAX_DEPTH {
            return Err(self.error(Rule::Depth, "fewer levels", tag.name().0));
        }
        let nodes_left = self.nodes_left;
        self.count()?;
        let space = reader.resolver().resolve_element(tag.name()).0;
        let key = self.names.key(tag.name(), space).map_err(|error| self.name_error(&error))?;
        let key = key.unwrap_or_else(|| tag.local_name().into_inner().into());
        let mut element = XmlElement { key, nodes_left, ..XmlElement::default() };
        for attribute in tag.attributes() {
            self.count()?;
            let attribute = attribute.map_err(|error| self.error(Rule::Syntax, WELL_FORMED, &error.to_string()))?;
            let value = attribute.normalized_value(XmlVersion::Implicit1_0);
            let value = value.map_err(|error| self.error(Rule::Syntax, WELL_FORMED, &error.to_string()))?;
            if attribute.key.as_namespace_binding().is_some() {
                self.names.declare(&value);
                continue;
            }
            let space = reader.resolver().resolve_attribute(attribute.key).0;
            let key = self.names.key(attribute.key, space).map_err(|error| self.name_error(&error))?;
            let key = match key {
                Some(key) if self.open.is_empty() && is_vendor_attribute(&element, &key) => {
                    Some(self.names.vendor_key(&key).map_err(|error| self.name_error(&error))?)
                }
                key => key,
            };
            let is_nil = key.is_none() && attribute.key.local_name().into_inner() == "nil";
            element.is_nil |= is_nil && matches!(value.as_ref(), "true" | "1");
            element.attributes.extend(key.map(|key| (key, value.into_owned())));
        }
        self.open.push(element);
        Ok(())
    }

    fn end(&mut self) -> Result<(), DocumentError> {
        let Some(mut element) = self.open.pop() else { return Ok(()) };
        element.text.truncate(element.text.trim_end().len());
        if self.is_event(&element) {
            self.nodes_left = element.nodes_left;
            return (self.on_event)(element);
        }
        if is_vendor_element(&element, &self.open) {
            element.key = self.names.vendor_key(&element.key).map_err(|error| self.name_error(&error))?;
        }
        match self.open.last_mut() {
            Some(_) if element.is_nil => {}
            Some(parent) => parent.children.push(element),
            None if self.root.is_none() => self.root = Some(element),
            None => return Err(self.error(Rule::Syntax, "one root element", &element.key)),
        }
        Ok(())
    }

    /// Returns true if the just-closed `element` is in the event list, ignoring EPCIS 1.x `extension` wrappers.
    fn is_event(&self, element: &XmlElement) -> bool {
        let list = self.open.iter().rev().find(|outer| outer.key != EXTENSION);
        element.key != EXTENSION && list.is_some_and(|list| list.key == EVENT_LIST)
    }

    fn add(&mut self, text: &str) -> Result<(), DocumentError> {
        match self.open.last_mut() {
            Some(element) if element.text.is_empty() => element.text.push_str(text.trim_start()),
            Some(element) => element.text.push_str(text),
            None if text.trim().is_empty() => {}
            None => return Err(self.error(Rule::Syntax, WELL_FORMED, text.trim())),
        }
        Ok(())
    }

    fn add_reference(&mut self, name: &BytesRef<'_>) -> Result<(), DocumentError> {
        match (name.resolve_char_ref(), resolve_predefined_entity(name)) {
            (Ok(Some(character)), _) => self.add(character.encode_utf8(&mut [0; 4])),
            (Ok(None), Some(text)) => self.add(text),
            _ => Err(self.error(Rule::Syntax, "one of the five entities of XML", name)),
        }
    }

    fn count(&mut self) -> Result<(), DocumentError> {
        let left = self.nodes_left.checked_sub(1);
        self.nodes_left = left.ok_or_else(|| self.error(Rule::Elements, "fewer elements in an event", ""))?;
        Ok(())
    }

    fn name_error(&self, error: &NameError) -> DocumentError {
        match error {
            NameError::Undeclared(prefix) => self.error(Rule::Prefix, "a prefix that `xmlns` declares", prefix),
            NameError::TooMany => self.error(Rule::Elements, "fewer namespaces", ""),
            NameError::TooLong(max) => {
                self.error(Rule::Expansion, &format!("at most {max} bytes in a prefix or namespace"), "more")
            }
        }
    }

    fn error(&self, rule: Rule, expected: &str, found: &str) -> DocumentError {
        let path: String = self.open.iter().flat_map(|element| ["/", &element.key]).collect();
        DocumentError::new(&JsonPath::Root(&path), rule, expected, found)
    }
}

/// Adds the line number at which parsing stopped to an error.
fn with_line_number(mut error: DocumentError, text: &str, position: u64) -> DocumentError {
    let end = usize::try_from(position).unwrap_or(usize::MAX).min(text.len());
    let lines = text.bytes().take(end).filter(|byte| *byte == b'\n').count() + 1;
    error.found = format!("{} in line {lines}", error.found).trim_start().into();
    error
}

/// The element in which EPCIS 1.x wraps fields that were added after version 1.0.
pub(super) const EXTENSION: &str = "extension";

/// The name of the element that contains the events.
pub(super) const EVENT_LIST: &str = "EventList";

/// Maximum nesting depth. Standard documents reach 20.
const MAX_DEPTH: usize = 64;

/// The factor that converts the list element limit in [`ParseLimits`] to a limit on XML nodes. It is this high because
/// one entry in a quantity list takes four XML elements.
const NODES_PER_ELEMENT: usize = 5;

const WELL_FORMED: &str = "well-formed XML";
