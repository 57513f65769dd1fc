//! Formatting that carries meaning, from element names, SPL's style codes, FHIR's standard classes and inline CSS.

use super::{list::Numbering, unsupported_value};
use crate::{builder::Gap, characters::Font, error::Result, xml::Element};
use medproof_core::leaflet::NodeKind::{self, Bold, Italic, Subscript, Superscript, Underline};

/// The computed style of an element.
#[derive(Clone, Default)]
pub(crate) struct Style {
    /// The inline kinds around the text, outermost first.
    pub(super) marks: Vec<NodeKind>,
    pub(super) font: Font,
    /// Invisible or struck through.
    pub(super) is_hidden: bool,
    pub(super) keeps_lines: bool,
    pub(super) numbering: Numbering,
    /// The separator around an inline element that CSS lays out as a block. Not inherited.
    pub(super) gap: Gap,
    /// Set if CSS `display` keeps a list item from being counted. Not inherited.
    pub(super) is_unlisted: bool,
    /// The element's own sub- or superscript. Not inherited.
    script: Option<NodeKind>,
    is_white: bool,
    has_background: bool,
}

impl Style {
    pub(super) fn of_child(&self, element: &Element) -> Result<Self> {
        let mut style = Self { gap: Gap::None, is_unlisted: false, script: None, ..self.clone() };
        style.apply_name(element);
        style.apply_attributes(element)?;
        let css = without_comments(element.attribute("style").unwrap_or_default()).to_ascii_lowercase();
        let declarations = css.split(';').filter_map(|declaration| declaration.split('!').next()?.split_once(':'));
        let declarations = declarations.map(|(property, value)| (property.trim(), value.trim()));
        let is_relative = declarations.clone().any(|declaration| declaration == ("position", "relative"));
        let is_small = declarations.clone().any(|(property, size)| property == "font-size" && is_small(size));
        for (property, value) in declarations {
            // Small text at the top of its line looks like an exponent.
            let value = if is_small && matches!(value, "top" | "text-top") { "super" } else { value };
            if value != "inherit" {
                style.is_hidden |= hides(property, value);
                style.apply_font(property, value);
                style.apply_layout(property, value, element, is_relative)?;
            }
        }
        style.is_hidden |= style.is_white && !style.has_background && !element.own_text().trim().is_empty();
        style.marks.extend(style.script);
        Ok(style)
    }

    pub(super) fn unmarked(&self) -> Self {
        Self { marks: Vec::new(), ..self.clone() }
    }

    fn apply_name(&mut self, element: &Element) {
        match element.name.as_str() {
            "b" | "strong" | "dt" | "caption" => self.set(Bold, true),
            "i" | "em" | "cite" | "dfn" | "var" => self.set(Italic, true),
            "u" | "ins" => self.set(Underline, true),
            "sub" => self.script = Some(Subscript),
            "sup" => self.script = Some(Superscript),
            "s" | "strike" | "del" => self.is_hidden = true,
            "pre" => self.keeps_lines = true,
            "ol" => self.numbering = Numbering::Decimal,
            "list" if element.attribute("listType") == Some("ordered") => self.numbering = Numbering::Decimal,
            "ul" | "list" => self.numbering = Numbering::Bullet,
            _ => {}
        }
    }

    fn apply_attributes(&mut self, element: &Element) -> Result {
        for (name, value) in &element.attributes {
            match name.to_ascii_lowercase().as_str() {
                "hidden" => self.is_hidden = true,
                "revised" => self.is_hidden |= value == "delete",
                "bgcolor" => self.has_background = true,
                "face" => self.font = Font::from_css(&value.to_ascii_lowercase()),
                "type" if matches!(element.name.as_str(), "ol" | "ul" | "li") => {
                    self.numbering = Numbering::from_html(value).ok_or_else(|| unsupported_value(name, value))?;
                }
                "class" | "stylecode" => value.split_whitespace().for_each(|class| self.apply_class(class)),
                _ => {}
            }
        }
        Ok(())
    }

    fn apply_class(&mut self, class: &str) {
        match class.to_ascii_lowercase().replace('-', "").as_str() {
            "bold" => self.set(Bold, true),
            "italics" | "italic" | "emphasis" => self.set(Italic, true),
            "underline" => self.set(Underline, true),
            "sub" | "subscript" => self.script = Some(Subscript),
            "sup" | "superscript" => self.script = Some(Superscript),
            "strikethrough" => self.is_hidden = true,
            class => self.numbering = Numbering::from_class(class).unwrap_or(self.numbering),
        }
    }

    fn apply_font(&mut self, property: &str, value: &str) {
        match property {
            "font" | "font-family" => self.font = Font::from_css(value),
            "font-weight" => self.set(Bold, value.starts_with("bold") || value.parse().is_ok_and(|n: u16| n >= 600)),
            "font-style" => self.set(Italic, value != "normal"),
            "text-decoration" | "text-decoration-line" if value.contains("underline") => self.set(Underline, true),
            "color" => self.is_white = is_white(value),
            "background" | "background-color" if !matches!(value, "none" | "transparent") => {
                self.has_background = !is_white(value)
            }
            _ => {}
        }
    }

    fn apply_layout(&mut self, property: &str, value: &str, element: &Element, is_relative: bool) -> Result {
        let is_block = matches!(
            element.name.as_str(),
            "p" | "div" | "ul" | "ol" | "li" | "table" | "thead" | "tbody" | "tfoot" | "tr" | "td" | "th" | "img"
        );
        match property {
            "vertical-align" | "font-variant-position" if !is_block => self.shift(value, 1.0),
            "bottom" if is_relative && !is_block => self.shift(value, 1.0),
            "top" if is_relative && !is_block => self.shift(value, -1.0),
            "white-space" => self.keeps_lines = value.starts_with("pre"),
            "display" => {
                self.is_unlisted = value != "list-item";
                self.gap = match value {
                    "inline" | "contents" | "none" => Gap::None,
                    "inline-block" if !element.children.is_empty() => Gap::None,
                    "inline-block" | "table-cell" => Gap::Space,
                    _ => Gap::Break,
                };
            }
            "list-style" | "list-style-type" => {
                let is_type = |word: &&str| !matches!(*word, "inside" | "outside") && !word.starts_with("url(");
                if let Some(name) = value.split_whitespace().filter(is_type).min_by_key(|word| *word == "none") {
                    self.numbering = Numbering::from_css(name).ok_or_else(|| unsupported_value(property, value))?;
                }
            }
            "unicode-bidi" if value.contains("override") => return Err(unsupported_value(property, value)),
            _ => {}
        }
        Ok(())
    }

    /// Applies a baseline shift. `direction` is 1 if a positive length raises the text, and -1 if it lowers it.
    fn shift(&mut self, value: &str, direction: f32) {
        self.script = match (value, points(value).unwrap_or(0.0) * direction) {
            ("super", _) | (_, MIN_SCRIPT_POINTS..) => Some(Superscript),
            (_, rise) if value == "sub" || rise <= -MIN_SCRIPT_POINTS => Some(Subscript),
            _ => self.script,
        };
    }

    fn set(&mut self, mark: NodeKind, is_on: bool) {
        if !is_on {
            self.marks.retain(|other| *other != mark);
        } else if !self.marks.contains(&mark) {
            self.marks.push(mark);
        }
    }
}

fn hides(property: &str, value: &str) -> bool {
    match property {
        "display" => value == "none",
        "visibility" => matches!(value, "hidden" | "collapse"),
        "mso-hide" => value == "all",
        "color" => value == "transparent",
        "opacity" | "font-size" => points(value) == Some(0.0),
        "left" | "top" | "text-indent" | "margin-left" => points(value).is_some_and(|shift| shift < -OFF_PAGE_POINTS),
        "text-decoration" | "text-decoration-line" => value.contains("line-through"),
        _ => false,
    }
}

fn is_small(size: &str) -> bool {
    size.contains("small") || points(size).is_some_and(|size| size < MIN_BODY_POINTS)
}

fn is_white(colour: &str) -> bool {
    matches!(colour.replace(' ', "").as_str(), "white" | "#fff" | "#ffffff" | "rgb(255,255,255)")
}

/// Converts a CSS length to points, assuming a 12-point font.
fn points(length: &str) -> Option<f32> {
    let number = length.trim_end_matches(|c: char| c.is_ascii_alphabetic() || c == '%');
    let unit = match length.strip_prefix(number)? {
        "px" => 0.75,
        "em" | "rem" | "pc" => 12.0,
        "ex" => 6.0,
        "%" => 0.12,
        "mm" => 2.83,
        "cm" => 28.3,
        "in" => 72.0,
        _ => 1.0,
    };
    Some(number.parse::<f32>().ok()? * unit)
}

fn without_comments(css: &str) -> String {
    let mut parts = css.split("/*");
    parts.next().into_iter().chain(parts.filter_map(|part| Some(part.split_once("*/")?.1))).collect()
}

/// Word exports shift whole sentences by up to 1 point, and exponents by 3.5 or more.
const MIN_SCRIPT_POINTS: f32 = 1.5;
const MIN_BODY_POINTS: f32 = 10.0;
const OFF_PAGE_POINTS: f32 = 700.0;
