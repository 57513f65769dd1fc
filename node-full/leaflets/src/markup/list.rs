//! Lists. Markers are computed here, so that "repeat step 3" means the same on every device.

use super::{Converter, Style, number};
use crate::{
    characters::readable,
    error::Result,
    xml::{Content, Element},
};
use medproof_core::leaflet::{Node, NodeKind};

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Numbering {
    None,
    #[default]
    Bullet,
    Decimal,
    PaddedDecimal,
    LowerAlpha,
    UpperAlpha,
    LowerRoman,
    UpperRoman,
}

pub(super) struct Counter {
    next: i32,
    step: i32,
}

impl Converter<'_> {
    pub(super) fn list(&mut self, list: &Element, style: &Style) -> Result {
        let (first, step) =
            if list.attribute("reversed").is_some() { (list.all("li").count() as i32, -1) } else { (1, 1) };
        let counter = self.counter.replace(Counter { next: number(list, "start")?.unwrap_or(first), step });
        let outer = self.builder.open();
        self.content(&list.children, style)?;
        self.counter = counter;
        self.builder.close_as_list(outer)
    }

    pub(super) fn item(&mut self, item: &Element, style: &Style) -> Result {
        let Some(counter) = self.counter.as_mut().filter(|_| !style.is_unlisted) else {
            return self.block(item, style);
        };
        let position = number(item, "value")?.unwrap_or(counter.next);
        counter.next = position.saturating_add(counter.step);
        if style.numbering == Numbering::None {
            return self.block(item, style);
        }
        let (text, content) = split_caption(item, style)?.unwrap_or((style.numbering.marker(position), &item.children));
        let children = self.container(content, style)?;
        if children.is_empty() && text.is_empty() {
            return Ok(());
        }
        self.builder.push(Node { text, ..Node::new(NodeKind::Item, children) })
    }
}

/// Splits an SPL item into the caption, which replaces its marker, and the rest. A long or formatted caption stays
/// in the content.
fn split_caption<'e>(item: &'e Element, style: &Style) -> Result<Option<(String, &'e [Content])>> {
    let content = match item.children.as_slice() {
        [Content::Text(space), rest @ ..] if space.trim().is_empty() => rest,
        content => content,
    };
    let [Content::Element(caption), rest @ ..] = content else { return Ok(None) };
    if caption.name != "caption" {
        return Ok(None);
    }
    let style = style.of_child(caption)?;
    let marker = readable(&caption.own_text(), style.font)?.split_whitespace().collect::<Vec<_>>().join(" ");
    let is_plain =
        caption.elements().next().is_none() && !style.is_hidden && marker.chars().count() <= MAX_MARKER_CHARS;
    Ok(Some(if is_plain { (marker, rest) } else { (String::new(), content) }))
}

impl Numbering {
    pub(super) fn from_html(name: &str) -> Option<Self> {
        Some(match name {
            "1" => Self::Decimal,
            "a" => Self::LowerAlpha,
            "A" => Self::UpperAlpha,
            "i" => Self::LowerRoman,
            "I" => Self::UpperRoman,
            _ => return Self::from_css(&name.to_ascii_lowercase()),
        })
    }

    pub(super) fn from_css(name: &str) -> Option<Self> {
        Some(match name.trim_matches(['"', '\'']) {
            "none" => Self::None,
            "disc" | "circle" | "square" | "-" | "–" | "•" => Self::Bullet,
            "decimal" => Self::Decimal,
            "decimal-leading-zero" => Self::PaddedDecimal,
            "lower-alpha" | "lower-latin" => Self::LowerAlpha,
            "upper-alpha" | "upper-latin" => Self::UpperAlpha,
            "lower-roman" => Self::LowerRoman,
            "upper-roman" => Self::UpperRoman,
            _ => return None,
        })
    }

    /// Parses an SPL style code or FHIR class, in lower case and without hyphens.
    pub(super) fn from_class(name: &str) -> Option<Self> {
        Some(match name {
            "unlist" => Self::None,
            "disc" | "circle" | "square" => Self::Bullet,
            "arabic" => Self::Decimal,
            "littlealpha" => Self::LowerAlpha,
            "bigalpha" => Self::UpperAlpha,
            "littleroman" => Self::LowerRoman,
            "bigroman" => Self::UpperRoman,
            _ => return None,
        })
    }

    /// Formats a marker. As in CSS, a position outside the system's range is written in digits.
    fn marker(self, position: i32) -> String {
        let number = match (self, position) {
            (Self::None | Self::Bullet, _) => return String::new(),
            (Self::PaddedDecimal, _) => format!("{position:02}"),
            (Self::LowerAlpha, 1..) => letters(position),
            (Self::UpperAlpha, 1..) => letters(position).to_uppercase(),
            (Self::LowerRoman, 1..4000) => roman(position),
            (Self::UpperRoman, 1..4000) => roman(position).to_uppercase(),
            _ => position.to_string(),
        };
        number + "."
    }
}

fn letters(position: i32) -> String {
    let mut text = if position > 26 { letters((position - 1) / 26) } else { String::new() };
    text.push(char::from(b'a' + ((position - 1) % 26) as u8));
    text
}

fn roman(mut position: i32) -> String {
    let values = [1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1];
    let numerals = ["m", "cm", "d", "cd", "c", "xc", "l", "xl", "x", "ix", "v", "iv", "i"];
    let mut text = String::new();
    for (value, numeral) in values.into_iter().zip(numerals) {
        text += &numeral.repeat((position / value) as usize);
        position %= value;
    }
    text
}

const MAX_MARKER_CHARS: usize = 10;
