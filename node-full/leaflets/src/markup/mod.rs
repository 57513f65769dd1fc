//! Narrative markup. XHTML and SPL's narrative block have the same structure, so one converter reads both.

mod list;
mod references;
mod style;
mod table;

pub(crate) use style::Style;

use crate::{
    builder::{Builder, Gap},
    characters::readable,
    error::{Cause, Result},
    pictures::Pictures,
    xml::{Content, Element},
};
use medproof_core::leaflet::Node;

/// The state of one conversion.
#[derive(Default)]
pub(crate) struct Converter<'a> {
    pub(crate) builder: Builder,
    pub(crate) pictures: Pictures<'a>,
    pub(crate) references: references::References<'a>,
    /// The counter of the innermost open container, if that is a list.
    counter: Option<list::Counter>,
    section_level: u8,
}

impl<'a> Converter<'a> {
    pub(crate) fn new(pictures: &'a [(String, Vec<u8>)]) -> Self {
        Self { pictures: Pictures::new(pictures), ..Self::default() }
    }

    /// Converts the content of `root`. Its headings rank below `section_level`.
    pub(crate) fn narrative(&mut self, root: &Element, section_level: u8) -> Result {
        self.section_level = section_level;
        self.block(root, &Style::default().of_child(root)?)
    }

    pub(crate) fn text(&mut self, text: &str, style: &Style) -> Result {
        if style.is_hidden && !text.trim().is_empty() {
            return Err(Cause::Hidden.with("value", text));
        }
        for (index, line) in readable(text, style.font)?.split('\n').enumerate() {
            if index > 0 {
                self.builder.gap(if style.keeps_lines { Gap::Break } else { Gap::Space });
            }
            self.builder.text(line, &style.marks)?;
        }
        Ok(())
    }

    fn content(&mut self, children: &[Content], style: &Style) -> Result {
        children.iter().try_for_each(|child| match child {
            Content::Text(text) => self.text(text, style),
            Content::Element(element) => self.element(element, &style.of_child(element)?),
        })
    }

    fn element(&mut self, element: &Element, style: &Style) -> Result {
        match element.name.as_str() {
            "p" | "div" | "paragraph" | "caption" | "blockquote" | "pre" | "address" | "center" | "hr" | "dl"
            | "dt" | "dd" | "figure" | "figcaption" | "section" | "article" => self.block(element, style),
            "span" | "content" | "a" | "linkHtml" | "b" | "strong" | "i" | "em" | "u" | "ins" | "sub" | "sup"
            | "small" | "big" | "font" | "code" | "tt" | "kbd" | "samp" | "var" | "cite" | "dfn" | "abbr"
            | "acronym" | "mark" | "wbr" | "s" | "strike" | "del" => self.separated(element, style, style.gap),
            "br" => self.separated(element, style, Gap::Break),
            "h1" | "h2" | "h3" | "h4" | "h5" | "h6" => self.heading(element, style),
            "q" => self.enclosed("“", element, "”", style),
            "ul" | "ol" | "list" => self.list(element, style),
            "li" | "item" => self.item(element, style),
            "table" => self.table(element, style),
            "img" => self.image(element, style),
            "renderMultiMedia" => self.media(element, style),
            "footnote" => self.footnote(element, style),
            "footnoteRef" => self.footnote_reference(element, style),
            _ => Err(element.unsupported()),
        }
    }

    fn block(&mut self, element: &Element, style: &Style) -> Result {
        self.builder.end_paragraph();
        self.content(&element.children, style)?;
        self.builder.end_paragraph();
        Ok(())
    }

    fn separated(&mut self, element: &Element, style: &Style, gap: Gap) -> Result {
        self.builder.gap(gap);
        self.content(&element.children, style)?;
        self.builder.gap(gap);
        Ok(())
    }

    fn enclosed(&mut self, before: &str, element: &Element, after: &str, style: &Style) -> Result {
        self.builder.text(before, &style.marks)?;
        self.content(&element.children, style)?;
        self.builder.text(after, &style.marks)
    }

    /// Converts the content of an item or cell, and returns its blocks.
    fn container(&mut self, children: &[Content], style: &Style) -> Result<Vec<Node>> {
        let (outer, counter) = (self.builder.open(), self.counter.take());
        self.content(children, style)?;
        self.counter = counter;
        Ok(self.builder.close(outer))
    }

    fn heading(&mut self, element: &Element, style: &Style) -> Result {
        let level: u8 = element.name.trim_start_matches('h').parse().unwrap_or(1);
        let outer = self.builder.open();
        self.content(&element.children, style)?;
        self.builder.close_as_heading(outer, level.max(self.section_level + 1));
        Ok(())
    }

    fn image(&mut self, element: &Element, style: &Style) -> Result {
        let [source, description] = ["src", "alt"].map(|name| element.attribute(name).unwrap_or_default());
        let picture = self.pictures.node(source, description)?;
        self.picture(picture, source, style)?;
        self.content(&element.children, style)
    }

    fn picture(&mut self, picture: Node, reference: &str, style: &Style) -> Result {
        if style.is_hidden {
            return Err(Cause::Hidden.with("value", reference));
        }
        self.builder.inline(picture, &style.marks)
    }
}

/// Parses an optional numeric attribute.
fn number<T: std::str::FromStr>(element: &Element, name: &str) -> Result<Option<T>> {
    let value = element.attribute(name).map(str::trim).filter(|value| !value.is_empty());
    value.map(|value| value.parse().map_err(|_| unsupported_value(name, value))).transpose()
}

fn unsupported_value(name: &str, value: &str) -> crate::ConvertError {
    Cause::Attribute.with("name", name).with("value", value)
}
