//! An XML tree of bounded size and depth. Elements are known by their local names.

use crate::error::{Cause, ConvertError, Result};
use quick_xml::{
    Reader, XmlVersion,
    events::{BytesRef, BytesStart, Event},
};

/// Maximum nesting of a source's elements, which bounds all recursion over them.
pub(crate) const MAX_SOURCE_DEPTH: usize = 100;
/// Maximum number of a source's elements and attributes.
pub(crate) const MAX_SOURCE_NODES: usize = 400_000;

#[derive(Default)]
pub(crate) struct Element {
    pub(crate) name: String,
    pub(crate) attributes: Vec<(String, String)>,
    pub(crate) children: Vec<Content>,
    /// The line in the source file, from 1.
    pub(crate) line: usize,
}

pub(crate) enum Content {
    Element(Element),
    Text(String),
}

/// The location of XML, for line numbers in errors.
#[derive(Clone, Copy)]
pub(crate) enum Origin {
    File,
    JsonString { line: usize },
}

impl Element {
    pub(crate) fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(key, _)| key.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
    }

    pub(crate) fn elements(&self) -> impl Iterator<Item = &Self> {
        self.children.iter().filter_map(|child| match child {
            Content::Element(element) => Some(element),
            Content::Text(_) => None,
        })
    }

    pub(crate) fn all(&self, name: &'static str) -> impl Iterator<Item = &Self> {
        self.elements().filter(move |element| element.name == name)
    }

    pub(crate) fn child(&self, name: &'static str) -> Option<&Self> {
        self.all(name).next()
    }

    /// Returns the `value` attribute of a child.
    pub(crate) fn value(&self, name: &'static str) -> Option<&str> {
        self.child(name)?.attribute("value")
    }

    /// Returns the text outside child elements.
    pub(crate) fn own_text(&self) -> String {
        let texts = self.children.iter().map(|child| match child {
            Content::Element(_) => " ",
            Content::Text(text) => text,
        });
        texts.collect()
    }

    /// Refuses text, and children that the space-separated `names` do not list. The caller would skip them.
    pub(crate) fn allow_only(&self, names: &str) -> Result {
        if let Some(unknown) = self.elements().find(|child| !names.split(' ').any(|name| name == child.name)) {
            return Err(unknown.unsupported());
        }
        match self.own_text().trim() {
            "" => Ok(()),
            text => Err(malformed(self.line, text)),
        }
    }

    pub(crate) fn unsupported(&self) -> ConvertError {
        Cause::Element.with("name", &self.name).with("line", self.line)
    }
}

/// Parses a document with exactly one root element.
pub(crate) fn parse(source: &str, origin: Origin) -> Result<Element> {
    let mut reader = Reader::from_str(source);
    reader.config_mut().expand_empty_elements = true;
    let (mut tree, mut lines) = (Tree::default(), Lines::new(source));
    loop {
        let offset = reader.buffer_position() as usize;
        let line = match origin {
            Origin::File => lines.advance_to(offset),
            Origin::JsonString { line } => line,
        };
        let error = || malformed(line, source.get(offset..).unwrap_or_default());
        match reader.read_event().map_err(|_| error())? {
            Event::Start(tag) if tree.root.is_none() => tree.start(element(&tag, line).ok_or_else(error)?)?,
            Event::Start(_) | Event::Empty(_) => return Err(error()),
            Event::End(_) => tree.end().ok_or_else(error)?,
            Event::Text(text) => tree.text(&text.xml10_content()).ok_or_else(error)?,
            Event::CData(text) => tree.text(&text.xml10_content()).ok_or_else(error)?,
            Event::GeneralRef(name) => resolve(&name).and_then(|text| tree.text(&text)).ok_or_else(error)?,
            Event::DocType(_) => return Err(Cause::Doctype.into()),
            Event::Comment(_) | Event::Decl(_) | Event::PI(_) => {}
            Event::Eof => {
                let unclosed = tree.open.last().map(|open| malformed(open.line, &format!("<{}>", open.name)));
                return tree.root.ok_or_else(|| unclosed.unwrap_or_else(|| malformed(line, source)));
            }
        }
    }
}

pub(crate) fn malformed(line: usize, near: &str) -> ConvertError {
    Cause::Syntax.with("line", line).with("value", near)
}

/// A line counter for ascending byte offsets.
pub(crate) struct Lines<'a> {
    source: &'a str,
    offset: usize,
    line: usize,
}

impl<'a> Lines<'a> {
    pub(crate) fn new(source: &'a str) -> Self {
        Self { source, offset: 0, line: 1 }
    }

    pub(crate) fn advance_to(&mut self, offset: usize) -> usize {
        if let Some(passed) = self.source.get(self.offset..offset) {
            self.line += passed.matches('\n').count();
            self.offset = offset;
        }
        self.line
    }
}

#[derive(Default)]
struct Tree {
    open: Vec<Element>,
    root: Option<Element>,
    node_count: usize,
}

impl Tree {
    fn start(&mut self, element: Element) -> Result {
        self.node_count += 1 + element.attributes.len();
        self.open.push(element);
        check_limits(self.open.len(), self.node_count)
    }

    fn end(&mut self) -> Option<()> {
        let mut element = self.open.pop()?;
        element.children.shrink_to_fit();
        match self.open.last_mut() {
            Some(parent) => parent.children.push(Content::Element(element)),
            None => self.root = Some(element),
        }
        Some(())
    }

    /// Appends text. Returns `None` for words outside the root.
    fn text(&mut self, text: &str) -> Option<()> {
        let Some(parent) = self.open.last_mut() else { return text.trim().is_empty().then_some(()) };
        match parent.children.last_mut() {
            Some(Content::Text(last)) => last.push_str(text),
            _ => parent.children.push(Content::Text(text.into())),
        }
        Some(())
    }
}

pub(crate) fn check_limits(depth: usize, node_count: usize) -> Result {
    if depth > MAX_SOURCE_DEPTH {
        return Err(Cause::Depth.limit(MAX_SOURCE_DEPTH));
    }
    if node_count > MAX_SOURCE_NODES {
        return Err(Cause::Elements.limit(MAX_SOURCE_NODES));
    }
    Ok(())
}

fn element(tag: &BytesStart<'_>, line: usize) -> Option<Element> {
    let mut attributes = Vec::new();
    for attribute in tag.attributes().take(MAX_SOURCE_NODES) {
        let attribute = attribute.ok()?;
        attributes.push((attribute.key.0.into(), attribute.normalized_value(XmlVersion::Implicit1_0).ok()?.into()));
    }
    Some(Element { name: tag.local_name().into_inner().into(), attributes, children: Vec::new(), line })
}

/// Resolves a character reference. FHIR forbids HTML's names, such as `&nbsp;`, but real files use them.
fn resolve(reference: &BytesRef<'_>) -> Option<String> {
    if let Some(c) = reference.resolve_char_ref().ok()? {
        return Some(c.into());
    }
    let (name, entities) = (reference.xml10_content(), &html_escape::NAMED_ENTITIES);
    let index = entities.binary_search_by_key(&name.as_bytes(), |(name, _)| name).ok()?;
    Some(entities.get(index)?.1.into())
}
