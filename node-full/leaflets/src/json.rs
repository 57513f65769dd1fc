//! FHIR's JSON form, parsed into the tree of its XML form.
//!
//! A string becomes a `value` attribute, an array repeated elements, and `resourceType` a wrapping element. Unlike
//! `serde_json::Value`, the tree is bounded, has line numbers, and keeps both values of a repeated key.

use crate::{
    error::{ConvertError, Result},
    xml::{Content, Element, Lines, check_limits, malformed},
};
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;
use std::fmt;

/// Parses a JSON object into an element named `resource`.
pub(crate) fn parse(source: &str) -> Result<Element> {
    let mut parser = Parser { source, lines: Lines::new(source), node_count: 0, refusal: None };
    let (mut reader, mut roots) = (serde_json::Deserializer::from_str(source), Vec::new());
    let field = Field { parser: &mut parser, siblings: &mut roots, name: "resource", line: 1, depth: 1 };
    if let Err(error) = field.deserialize(&mut reader).and_then(|()| reader.end()) {
        return Err(parser.refusal.unwrap_or_else(|| syntax_error(source, &error)));
    }
    Ok(roots.pop().unwrap_or_default())
}

fn syntax_error(source: &str, error: &serde_json::Error) -> ConvertError {
    let line = source.lines().take(error.line()).last().unwrap_or_default();
    let near = (error.column().saturating_sub(30)..line.len()).find_map(|start| line.get(start..));
    malformed(error.line(), near.unwrap_or(line))
}

struct Parser<'a> {
    source: &'a str,
    lines: Lines<'a>,
    node_count: usize,
    refusal: Option<ConvertError>,
}

/// A visitor that appends the elements of one JSON value to `siblings`.
struct Field<'p, 'a> {
    parser: &'p mut Parser<'a>,
    siblings: &'p mut Vec<Element>,
    name: &'p str,
    line: usize,
    depth: usize,
}

type Visited<E> = std::result::Result<(), E>;

impl Field<'_, '_> {
    fn element(&self, name: &str, children: Vec<Element>) -> Element {
        // Each item of an array copies the name, so its length must be bounded.
        let name = name.chars().take(MAX_NAME_CHARS).collect();
        let children = children.into_iter().map(Content::Element).collect();
        Element { name, attributes: Vec::new(), children, line: self.line }
    }
}

impl<'a> DeserializeSeed<'a> for Field<'_, 'a> {
    type Value = ();

    fn deserialize<D: Deserializer<'a>>(self, reader: D) -> Visited<D::Error> {
        self.parser.node_count += 1;
        check_limits(self.depth, self.parser.node_count)
            .map_err(|error| Error::custom(self.parser.refusal.insert(error)))?;
        reader.deserialize_any(self)
    }
}

impl<'a> Visitor<'a> for Field<'_, 'a> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a JSON value")
    }

    fn visit_map<A: MapAccess<'a>>(self, mut map: A) -> Visited<A::Error> {
        let mut children = Vec::new();
        // A raw key is a slice of the source, so its address gives its position.
        while let Some(key) = map.next_key::<&RawValue>()? {
            let offset = key.get().as_ptr().addr().saturating_sub(self.parser.source.as_ptr().addr());
            let (line, depth) = (self.parser.lines.advance_to(offset), self.depth + 1);
            let name: String = serde_json::from_str(key.get()).map_err(Error::custom)?;
            // `_title` holds the extensions of `title`.
            let name = if name.starts_with('_') || name == "fhir_comments" { "extension" } else { &name };
            map.next_value_seed(Field { parser: self.parser, siblings: &mut children, name, line, depth })?;
        }
        if let Some(index) = children.iter().position(|child| child.name == "resourceType") {
            let kind = children.remove(index);
            children = vec![self.element(kind.attribute("value").unwrap_or_default(), children)];
        }
        self.siblings.push(self.element(self.name, children));
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'a>>(self, mut items: A) -> Visited<A::Error> {
        let Self { parser, siblings, name, line, depth } = self;
        while items.next_element_seed(Field { parser, siblings, name, line, depth: depth + 1 })?.is_some() {}
        Ok(())
    }

    fn visit_str<E: Error>(self, value: &str) -> Visited<E> {
        let attributes = vec![("value".into(), value.into())];
        self.siblings.push(Element { attributes, ..self.element(self.name, Vec::new()) });
        Ok(())
    }

    fn visit_bool<E: Error>(self, value: bool) -> Visited<E> {
        self.visit_str(&value.to_string())
    }

    fn visit_i64<E: Error>(self, value: i64) -> Visited<E> {
        self.visit_str(&value.to_string())
    }

    fn visit_u64<E: Error>(self, value: u64) -> Visited<E> {
        self.visit_str(&value.to_string())
    }

    fn visit_f64<E: Error>(self, value: f64) -> Visited<E> {
        self.visit_str(&format!("{value:?}"))
    }

    fn visit_unit<E: Error>(self) -> Visited<E> {
        Ok(())
    }
}

const MAX_NAME_CHARS: usize = 64;
