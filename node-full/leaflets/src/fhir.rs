//! FHIR ePI, R4 and R5: the titles and narratives of every Composition, in the order of the file.

use crate::{
    error::{Cause, Result},
    markup::{Converter, Style},
    xml::{self, Element, Origin},
};

/// Converts all Compositions. Returns their language, unless they state different ones.
pub(crate) fn read<'a>(root: &'a Element, converter: &mut Converter<'a>) -> Result<Option<String>> {
    let mut reader = Reader { converter, languages: Vec::new(), has_resource: false, has_sections: false };
    reader.resource(root, None)?;
    if !reader.has_sections {
        return Err(if reader.has_resource { Cause::Empty } else { Cause::Format }.into());
    }
    reader.languages.dedup_by(|a, b| a.eq_ignore_ascii_case(b));
    Ok(reader.languages.pop().filter(|_| reader.languages.is_empty()).map(String::from))
}

struct Reader<'c, 'a> {
    converter: &'c mut Converter<'a>,
    languages: Vec<&'a str>,
    has_resource: bool,
    has_sections: bool,
}

impl<'a> Reader<'_, 'a> {
    fn resource(&mut self, element: &'a Element, language: Option<&'a str>) -> Result {
        match element.name.as_str() {
            "Bundle" | "Composition" => self.has_resource = true,
            "epi" | "entry" | "resource" | "contained" => {}
            // A patient summary is a Composition too, and must not be published by mistake.
            "Patient" => return Err(Cause::Patient.with("line", element.line)),
            _ => return Ok(()),
        }
        let language =
            element.value("language").filter(|tag| (2..=MAX_LANGUAGE_BYTES).contains(&tag.len())).or(language);
        self.converter.pictures.enter_scope(binaries(element));
        if element.name == "Composition" {
            self.languages.extend(language);
            self.composition(element)?;
        }
        element.elements().try_for_each(|child| self.resource(child, language))?;
        self.converter.pictures.leave_scope();
        Ok(())
    }

    fn composition(&mut self, composition: &Element) -> Result {
        // FHIR forbids ignoring an unknown modifier, because it may negate the content.
        if let Some(modifier) = composition.child("modifierExtension") {
            return Err(modifier.unsupported());
        }
        self.title(composition, 1)?;
        let has_sections = composition.child("section").is_some();
        self.has_sections |= has_sections || composition.child("text").is_some();
        for text in composition.all("text") {
            // A generated narrative only summarizes the resource's other fields.
            if !(has_sections && matches!(text.value("status"), Some("generated" | "extensions"))) {
                self.narrative(text, 1)?;
            }
        }
        composition.all("section").try_for_each(|section| self.section(section, 2))
    }

    fn section(&mut self, section: &Element, level: u8) -> Result {
        require_fields(section, "id extension title code author focus text mode orderedBy entry emptyReason section")?;
        self.title(section, level)?;
        section.all("text").try_for_each(|text| self.narrative(text, level))?;
        let level = level + u8::from(section.value("title").is_some());
        section.all("section").try_for_each(|child| self.section(child, level))
    }

    fn title(&mut self, parent: &Element, level: u8) -> Result {
        for title in parent.all("title") {
            title.allow_only("extension")?;
            let outer = self.converter.builder.open();
            self.converter.text(title.attribute("value").unwrap_or_default(), &Style::default())?;
            self.converter.builder.close_as_heading(outer, level);
        }
        Ok(())
    }

    fn narrative(&mut self, text: &Element, level: u8) -> Result {
        require_fields(text, "id extension status div")?;
        for div in text.all("div") {
            let xhtml = div.attribute("value").filter(|_| div.children.is_empty());
            // The wrapper admits fragments, which some JSON files have in place of one `div`.
            let parse = |xhtml| xml::parse(&format!("<div>{xhtml}</div>"), Origin::JsonString { line: div.line });
            let parsed = xhtml.map(parse).transpose()?;
            self.converter.narrative(parsed.as_ref().unwrap_or(div), level)?;
        }
        Ok(())
    }
}

/// Refuses a string in place of an object, and fields other than `names`.
fn require_fields(element: &Element, names: &str) -> Result {
    match element.attribute("value") {
        Some(value) => Err(xml::malformed(element.line, value)),
        None => element.allow_only(names),
    }
}

/// Returns the data of a resource's contained or bundled Binaries, under each name that may refer to them.
fn binaries(resource: &Element) -> Vec<(String, &str)> {
    let mut files = Vec::new();
    for holder in resource.all("contained").chain(resource.all("entry")) {
        let Some(binary) = holder.child("resource").unwrap_or(holder).child("Binary") else { continue };
        let Some(data) = binary.value("data") else { continue };
        let names = binary.value("id").into_iter().flat_map(|id| [id.to_owned(), format!("Binary/{id}")]);
        files.extend(names.chain(holder.value("fullUrl").map(String::from)).map(|name| (name, data)));
    }
    files
}

/// The length up to which language tags must be supported (RFC 5646, section 4.4.1).
const MAX_LANGUAGE_BYTES: usize = 35;
