//! Writes a workbook with one sheet while its rows arrive (ECMA-376, part 1, section 18).
//!
//! The workbook libraries hold a sheet in memory or in an unencrypted temporary file. A month of a large hospital is too
//! large for the first, and its references can identify patients.

use crate::cell::CellValue;
use std::{
    io::{self, Write},
    mem,
    sync::{Arc, Mutex, PoisonError},
};
use zip::{
    ZipWriter,
    write::{SimpleFileOptions, StreamWriter},
};

/// A workbook whose sheet is still open.
pub(crate) struct XlsxWriter {
    archive: ZipWriter<StreamWriter<Output>>,
    output: Output,
    rows: u32,
}

/// The bytes that the archive has written, and that have not been returned yet.
#[derive(Clone, Default)]
struct Output(Arc<Mutex<Vec<u8>>>);

/// A cell's format, as its position in [`STYLES`].
#[derive(Clone, Copy)]
enum Style {
    Heading = 1,
    Text,
    Day,
}

impl XlsxWriter {
    /// Writes everything up to the row of headings, which stays in view.
    pub(crate) fn new(headings: &[&str], sample: &[Vec<CellValue>]) -> io::Result<Self> {
        let output = Output::default();
        let mut archive = ZipWriter::new_stream(output.clone());
        for (name, contents) in PARTS {
            archive.start_file(name, SimpleFileOptions::default())?;
            archive.write_all([DECLARATION, contents].concat().as_bytes())?;
        }
        let mut xml = Vec::new();
        for (column, heading) in headings.iter().enumerate() {
            let widest = sample.iter().take(SAMPLE_ROWS).filter_map(|row| row.get(column)).map(width).max();
            let width = widest.unwrap_or(0).max(width(&CellValue::Text((*heading).into()))).min(MAX_WIDTH) + 2;
            write!(xml, r#"<col min="{0}" max="{0}" width="{width}" customWidth="1"/>"#, column + 1)?;
        }
        if !xml.is_empty() {
            xml = [b"<cols>", &xml[..], b"</cols>"].concat();
        }
        xml.extend(b"<sheetData>");
        let mut writer = Self { archive, output, rows: 0 };
        let headings = Vec::from_iter(headings.iter().map(|it| CellValue::Text((*it).into())));
        writer.write_row(&mut xml, &headings, Style::Heading)?;
        writer.archive.write_all(&xml)?;
        Ok(writer)
    }

    /// Adds rows, and returns the bytes that are ready.
    pub(crate) fn add(&mut self, rows: &[Vec<CellValue>]) -> io::Result<Vec<u8>> {
        for row in rows {
            let mut xml = Vec::new();
            self.write_row(&mut xml, row, Style::Text)?;
            self.archive.write_all(&xml)?;
        }
        Ok(self.output.take())
    }

    /// Returns the remaining bytes.
    pub(crate) fn finish(mut self) -> io::Result<Vec<u8>> {
        self.archive.write_all(b"</sheetData></worksheet>")?;
        self.archive.finish()?;
        Ok(self.output.take())
    }

    fn write_row(&mut self, xml: &mut Vec<u8>, cells: &[CellValue], text_style: Style) -> io::Result<()> {
        self.rows += 1;
        let row = self.rows;
        if row > MAX_SHEET_ROWS {
            return Err(io::Error::other(format!("a sheet has at most {MAX_SHEET_ROWS} rows")));
        }
        write!(xml, r#"<row r="{row}">"#)?;
        for (column, value) in cells.iter().enumerate() {
            let at = format_args!("{}{row}", column_letters(column));
            match value {
                CellValue::Text(text) if text.is_empty() => {}
                CellValue::Text(text) => write!(
                    xml,
                    r#"<c r="{at}" s="{}" t="inlineStr"><is><t xml:space="preserve">{}</t></is></c>"#,
                    text_style as u8,
                    escape(text)
                )?,
                CellValue::Number(number) if number.is_finite() => write!(xml, r#"<c r="{at}"><v>{number}</v></c>"#)?,
                CellValue::Number(_) => write!(xml, r#"<c r="{at}" t="e"><v>#NUM!</v></c>"#)?,
                CellValue::Day(day) => {
                    let serial = u64::from(day.0) + DAYS_BEFORE_1970;
                    write!(xml, r#"<c r="{at}" s="{}"><v>{serial}</v></c>"#, Style::Day as u8)?;
                }
            }
        }
        xml.write_all(b"</row>")
    }
}

impl Output {
    fn take(&self) -> Vec<u8> {
        mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Names a column, counted from 0: `A` to `Z`, then `AA`.
fn column_letters(column: usize) -> String {
    let mut letters = (column / 26).checked_sub(1).map(column_letters).unwrap_or_default();
    letters.extend(('A'..='Z').nth(column % 26));
    letters
}

/// Escapes text for XML. The characters that XML lacks are written as `_xHHHH_`, so that pattern is escaped too.
fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for (at, character) in text.char_indices() {
        let is_pattern = || matches!(text.as_bytes().get(at..at + 7), Some([_, b'x', .., b'_']));
        match character {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '_' if is_pattern() => escaped.push_str("_x005F_"),
            '\0'..='\x08' | '\x0b'..='\x1f' | '\u{fffe}' | '\u{ffff}' => {
                escaped.push_str(&format!("_x{:04X}_", u32::from(character)));
            }
            _ => escaped.push(character),
        }
    }
    escaped
}

/// Estimates a value's display width, in characters.
fn width(value: &CellValue) -> usize {
    match value {
        CellValue::Text(text) => text.chars().map(|c| if c.is_ascii() { 1 } else { 2 }).sum(),
        _ => 10,
    }
}

/// Number of rows sampled for a column's width.
const SAMPLE_ROWS: usize = 200;
const MAX_WIDTH: usize = 60;
const MAX_SHEET_ROWS: u32 = 1 << 20;

/// Excel's serial number for 1970-01-01. Excel counts days from 1900 and includes the nonexistent 29 February 1900.
const DAYS_BEFORE_1970: u64 = 25_569;

const DECLARATION: &str = r#"<?xml version="1.0" encoding="UTF-8" standalone="yes"?>"#;

/// The archive's files. The last one is only the start of the sheet.
const PARTS: [(&str, &str); 6] = [
    ("[Content_Types].xml", CONTENT_TYPES),
    ("_rels/.rels", PACKAGE_RELATIONS),
    ("xl/workbook.xml", WORKBOOK),
    ("xl/_rels/workbook.xml.rels", WORKBOOK_RELATIONS),
    ("xl/styles.xml", STYLES),
    ("xl/worksheets/sheet1.xml", SHEET_START),
];

const CONTENT_TYPES: &str = r#"
<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
<Default Extension="xml" ContentType="application/xml"/>
<Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/>
<Override PartName="/xl/worksheets/sheet1.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.worksheet+xml"/>
<Override PartName="/xl/styles.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml"/>
</Types>"#;

const PACKAGE_RELATIONS: &str = r#"
<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
<Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="xl/workbook.xml"/>
</Relationships>"#;

const WORKBOOK: &str = r#"
<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">
<bookViews><workbookView/></bookViews>
<sheets><sheet name="Sheet1" sheetId="1" r:id="rId1"/></sheets>
</workbook>"#;

const WORKBOOK_RELATIONS: &str = r#"
<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
<Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet" Target="worksheets/sheet1.xml"/>
<Relationship Id="rId2" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/styles" Target="styles.xml"/>
</Relationships>"#;

/// The default format, followed by those of [`Style`]. Number format 49 is text.
const STYLES: &str = r#"
<styleSheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main">
<numFmts count="1"><numFmt numFmtId="164" formatCode="yyyy-mm-dd"/></numFmts>
<fonts count="2"><font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font></fonts>
<fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>
<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>
<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>
<cellXfs count="4">
<xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>
<xf numFmtId="0" fontId="1" fillId="0" borderId="0" xfId="0" applyFont="1"/>
<xf numFmtId="49" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>
<xf numFmtId="164" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>
</cellXfs>
<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>
</styleSheet>"#;

const SHEET_START: &str = r#"
<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main">
<sheetViews><sheetView tabSelected="1" workbookViewId="0">
<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/><selection pane="bottomLeft"/>
</sheetView></sheetViews>"#;
