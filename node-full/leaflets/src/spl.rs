//! US Structured Product Labeling: the title and all sections. Coded product data is not leaflet text.

use crate::{
    error::{Cause, Result},
    markup::Converter,
    xml::Element,
};
use medproof_core::leaflet::NodeKind;

/// Converts a label, and returns its language.
pub(crate) fn read<'a>(document: &'a Element, converter: &mut Converter<'a>) -> Result<Option<String>> {
    document.child("component").ok_or(Cause::Format)?;
    converter.references.index(document);
    let mut parts = document.elements().filter(|child| matches!(child.name.as_str(), "title" | "text" | "component"));
    parts.try_for_each(|child| part(child, 1, converter))?;
    Ok(Some(document.child("languageCode").and_then(|code| code.attribute("code")).unwrap_or("en").into()))
}

/// Converts a part of the section whose heading has `level`.
fn part(element: &Element, level: u8, converter: &mut Converter<'_>) -> Result {
    match element.name.as_str() {
        "title" => {
            let outer = converter.builder.open();
            converter.narrative(element, level)?;
            converter.builder.close_as_heading(outer, level);
            Ok(())
        }
        "text" => converter.narrative(element, level),
        "section" => section(element, level, converter),
        "component" | "structuredBody" | "excerpt" | "highlight" => parts(element, level, converter),
        _ => Ok(()),
    }
}

fn section(section: &Element, parent_level: u8, converter: &mut Converter<'_>) -> Result {
    let level = parent_level + u8::from(section.child("title").is_some_and(|title| !title.children.is_empty()));
    if section.child("code").and_then(|code| code.attribute("code")) != Some(BOXED_WARNING) {
        return parts(section, level, converter);
    }
    let outer = converter.builder.open();
    parts(section, level, converter)?;
    converter.builder.close_as(outer, NodeKind::Box)
}

fn parts(parent: &Element, level: u8, converter: &mut Converter<'_>) -> Result {
    parent.allow_only(KNOWN_PARTS)?;
    parent.elements().try_for_each(|child| part(child, level, converter))
}

/// The LOINC code of a boxed warning.
const BOXED_WARNING: &str = "34066-1";
const KNOWN_PARTS: &str = "title text section component structuredBody excerpt highlight observationMedia \
    id templateId code effectiveTime confidentialityCode languageCode author subject subject1 subject2";
