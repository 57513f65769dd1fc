//! Finds the hidden rows of an .xlsx sheet, which calamine does not report.

use crate::{cell::RawTable, error::Result, package::damaged};
use quick_xml::{
    Reader, XmlVersion,
    events::{BytesStart, Event},
};
use std::io::{BufReader, Cursor};
use zip::ZipArchive;

/// Adds them to the marked rows of a table that was read from `bytes`. Does nothing for other formats.
pub(crate) fn add_rows(bytes: &[u8], table: &mut RawTable) -> Result {
    let Some((sheet, _)) = table.sheet.as_ref().filter(|_| bytes.starts_with(b"PK")) else { return Ok(()) };
    let find = |part, element, (key, value): (&str, &str), wanted| -> Result<Option<String>> {
        let mut found = None;
        each(bytes, part, element, |tag| {
            if attribute(tag, key).is_some_and(|text| text == value) {
                found = attribute(tag, wanted);
            }
        })?;
        Ok(found)
    };
    let Some(id) = find("workbook.xml", "sheet", ("name", sheet), "id")? else { return Ok(()) };
    let Some(part) = find("workbook.xml.rels", "Relationship", ("Id", &id), "Target")? else { return Ok(()) };
    let mut number = 0_u32;
    each(bytes, part.trim_start_matches('/'), "row", |tag| {
        number = attribute(tag, "r").and_then(|text| text.parse().ok()).unwrap_or_else(|| number.saturating_add(1));
        table.marked.extend(matches!(attribute(tag, "hidden").as_deref(), Some("1" | "true")).then_some(number));
    })
}

/// Visits the elements of one name in the part whose path ends with `part`.
fn each(bytes: &[u8], part: &str, element: &str, mut visit: impl FnMut(&BytesStart<'_>)) -> Result {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    let paths = [format!("xl/{part}"), format!("xl/_rels/{part}"), part.to_owned()];
    let Some(index) = paths.iter().find_map(|path| archive.index_for_name(path)) else { return Ok(()) };
    let mut reader = Reader::from_reader(BufReader::new(archive.by_index(index).map_err(damaged)?));
    reader.config_mut().check_end_names = false;
    let mut buffer = Vec::new();
    loop {
        match reader.read_event_into(&mut buffer).map_err(damaged)? {
            Event::Start(tag) | Event::Empty(tag) if tag.local_name().into_inner() == element => visit(&tag),
            Event::Eof => return Ok(()),
            _ => {}
        }
        buffer.clear();
    }
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let found = tag.attributes().with_checks(false).flatten().find(|it| it.key.local_name().into_inner() == name)?;
    Some(found.normalized_value(XmlVersion::Implicit1_0).ok()?.into_owned())
}
