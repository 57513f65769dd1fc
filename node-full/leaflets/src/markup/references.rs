//! SPL's footnotes and pictures, which the text refers to by ID.
//!
//! A footnote stays where it is written, in brackets, because a device has no links to jump to it. If other places
//! refer to it, all get a mark such as `†1`. A bare raised number after a dose would read as an exponent.

use super::{Converter, Style, unsupported_value};
use crate::{error::Result, xml::Element};
use medproof_core::leaflet::{Node, NodeKind};
use std::collections::{HashMap, HashSet};

#[derive(Default)]
pub(crate) struct References<'a> {
    media: HashMap<&'a str, &'a Element>,
    converted_media: HashMap<String, Node>,
    footnotes: HashSet<&'a str>,
    /// The numbers of the footnotes that are referred to.
    numbers: HashMap<&'a str, usize>,
}

impl<'a> References<'a> {
    /// Records the IDs in a subtree, so that a reference may precede its target.
    pub(crate) fn index(&mut self, element: &'a Element) {
        match element.name.as_str() {
            "observationMedia" => self.media.extend(element.attribute("ID").map(|id| (id, element))),
            "footnote" => self.footnotes.extend(element.attribute("ID")),
            "footnoteRef" => {
                let next = self.numbers.len() + 1;
                self.numbers.entry(element.attribute("IDREF").unwrap_or_default()).or_insert(next);
            }
            _ => {}
        }
        element.elements().for_each(|child| self.index(child));
    }
}

impl Converter<'_> {
    pub(super) fn footnote(&mut self, footnote: &Element, style: &Style) -> Result {
        let number = footnote.attribute("ID").and_then(|id| self.references.numbers.get(id));
        let opening = number.map_or_else(|| " [".into(), |number| format!(" [†{number}: "));
        self.enclosed(&opening, footnote, "]", &style.unmarked())
    }

    pub(super) fn footnote_reference(&mut self, reference: &Element, style: &Style) -> Result {
        let id = reference.attribute("IDREF").unwrap_or_default();
        let number = self.references.numbers.get(id).filter(|_| self.references.footnotes.contains(id));
        let number = number.ok_or_else(|| unsupported_value("footnoteRef IDREF", id))?;
        self.builder.text(&format!("[†{number}]"), &[NodeKind::Superscript])?;
        self.content(&reference.children, style)
    }

    pub(super) fn media(&mut self, element: &Element, style: &Style) -> Result {
        let ids = element.attribute("referencedObject").filter(|ids| !ids.trim().is_empty());
        for id in ids.unwrap_or(&element.name).split_whitespace() {
            let picture = self.media_node(id)?;
            self.picture(picture, id, style)?;
        }
        self.content(&element.children, style)
    }

    fn media_node(&mut self, id: &str) -> Result<Node> {
        if let Some(picture) = self.references.converted_media.get(id) {
            return Ok(picture.clone());
        }
        let media = self.references.media.get(id);
        let file = media.and_then(|media| media.child("value")?.value("reference"));
        let description = media.and_then(|media| media.child("text"));
        if let Some(markup) = description.and_then(|text| text.elements().next()) {
            return Err(markup.unsupported());
        }
        let picture =
            self.pictures.node(file.unwrap_or(id), &description.map(Element::own_text).unwrap_or_default())?;
        self.references.converted_media.insert(id.into(), picture.clone());
        Ok(picture)
    }
}
