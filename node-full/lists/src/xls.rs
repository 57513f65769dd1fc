//! Reads workbooks of Excel 97 to 2003 (.xls). Section numbers refer to the specification MS-XLS.
//!
//! Calamine's reader for this format hides number formats, which tell a month from its first day and keep a code's
//! leading zeros. It also copies shared text and expands formulas without a limit. So this module reads the few records
//! that hold values.

use crate::{
    budget::{TableSizeBudget, require},
    cell::RawTable,
    error::{Code, ListError, Result},
    limits::{MAX_COLUMNS, TableLimits},
    package::{MAX_DEFINITIONS, MAX_SHARED_STRINGS, MAX_SHEETS, MAX_STYLES, damaged},
    sheets::{SheetChoice, read_sheets},
    workbook::{MAX_DATE, SheetRows, built_in_format, shown_parts},
};
use calamine::{CellErrorType, DataRef, Dimensions, ExcelDateTime, ExcelDateTimeType};
use cfb::CompoundFile;
use std::{
    collections::{HashMap, HashSet},
    io::{Cursor, Read},
};

/// Reads the chosen sheets of an .xls file.
pub(crate) fn tables(bytes: &[u8], sheet: SheetChoice<'_>, limits: TableLimits) -> Result<Vec<RawTable>> {
    let mut file = CompoundFile::open(Cursor::new(bytes)).map_err(damaged)?;
    // Workbooks of Excel 95, and encrypted .xlsx files, have no stream of this name.
    let source = file.open_stream("Workbook").map_err(|_| ListError::new(Code::Old))?;
    let mut stream = Vec::new();
    source.take(bytes.len() as u64).read_to_end(&mut stream).map_err(damaged)?;
    let (globals, mut budget) = (Globals::read(&stream)?, TableSizeBudget::new(limits));
    read_sheets(&globals.sheets, sheet, |index, _| {
        // A sheet ends where the next one starts, so no record is read twice.
        let start = globals.offsets.get(index).copied().unwrap_or_default();
        let end = globals.offsets.iter().copied().filter(|offset| *offset > start).min().unwrap_or(stream.len());
        globals.read_sheet(stream.get(start..end).ok_or_else(truncated)?, &mut budget)
    })
}

/// The data that all sheets share.
#[derive(Default)]
struct Globals {
    /// Each sheet's name, and whether it is a visible worksheet.
    sheets: Vec<(String, bool)>,
    /// The position of each sheet in the stream.
    offsets: Vec<usize>,
    strings: Vec<String>,
    /// Each number format by its ID, and whether it shows a date.
    formats: HashMap<u16, (String, bool)>,
    /// The font and the number format ID of each style.
    styles: Vec<(u16, u16)>,
    /// Whether each font strikes text through.
    fonts: Vec<bool>,
    is_1904: bool,
}

/// A cell's zero-based row and column, its value and its number format.
type SheetCell<'a> = ((u32, u32), DataRef<'a>, &'a str);

impl Globals {
    fn read(mut stream: &[u8]) -> Result<Self> {
        let mut globals = Self::default();
        loop {
            let mut record = Record::take(&mut stream)?;
            match record.kind {
                BOF if !record.data.starts_with(&BIFF8.to_le_bytes()) => return Err(ListError::new(Code::Old)),
                FILE_PASS => return Err(ListError::new(Code::Old)),
                DATE_1904 => globals.is_1904 = record.u16()? == 1,
                FORMAT => globals.add_format(&mut record)?,
                XF => globals.styles.push((record.u16()?, record.u16()?)),
                FONT => globals.fonts.push(record.data.get(2).is_some_and(|flags| flags & 8 != 0)),
                BOUND_SHEET => globals.add_sheet(&mut record)?,
                SST => globals.add_strings(&mut record)?,
                EOF => return Ok(globals),
                _ => {}
            }
            require(globals.styles.len(), MAX_STYLES)?;
        }
    }

    fn add_format(&mut self, record: &mut Record<'_>) -> Result {
        let (id, len) = (record.u16()?, record.u16()?);
        require(len.into(), MAX_FORMAT_CHARS)?;
        let format = record.string(len)?;
        let shown = shown_parts(&format);
        let is_escaped = |at: usize| shown.get(..at).is_some_and(|before| before.ends_with(['\\', '_', '*']));
        let is_date = shown.match_indices(['y', 'm', 'd', 'h']).any(|(at, _)| !is_escaped(at));
        self.formats.insert(id, (format, is_date));
        Ok(())
    }

    fn add_sheet(&mut self, record: &mut Record<'_>) -> Result {
        let offset = record.u32()? as usize;
        let [state, kind, len] = record.bytes()?;
        if self.offsets.contains(&offset) {
            return Err(damaged("two sheets share one part"));
        }
        self.offsets.push(offset);
        self.sheets.push((record.string(len.into())?, state & 3 == 0 && kind == 0));
        require(self.sheets.len(), MAX_SHEETS)
    }

    fn add_strings(&mut self, record: &mut Record<'_>) -> Result {
        let (_uses, count) = (record.u32()?, record.u32()?);
        require(self.strings.len().saturating_add(count as usize), MAX_SHARED_STRINGS)?;
        // Some writers state more strings than they write.
        for _ in 0..count {
            if record.is_empty() {
                break;
            }
            let len = record.u16()?;
            self.strings.push(record.string(len)?);
        }
        Ok(())
    }

    fn read_sheet(&self, mut stream: &[u8], budget: &mut TableSizeBudget) -> Result<RawTable> {
        let (mut cells, mut merged, mut depth) = (Vec::new(), Vec::new(), 0_usize);
        let mut marked = HashSet::new();
        loop {
            let mut record = Record::take(&mut stream)?;
            match record.kind {
                BOF => depth += 1,
                EOF if depth <= 1 => break,
                EOF => depth -= 1,
                // An embedded chart has records of its own.
                _ if depth > 1 => {}
                MERGE_CELLS => {
                    for _ in 0..record.u16()? {
                        let (rows, columns) = (record.pair()?, record.pair()?);
                        merged.push(Dimensions::new((rows.0, columns.0), (rows.1, columns.1)));
                    }
                }
                ROW if record.data.get(12).is_some_and(|flags| flags & 0x20 != 0) => {
                    marked.extend([u32::from(record.u16()?) + 1])
                }
                _ => self.add_cells(&mut record, &mut cells, &mut marked)?,
            }
            require(merged.len(), MAX_DEFINITIONS)?;
            require(cells.len(), budget.limits.cells)?;
        }
        cells.sort_by_key(|(position, ..)| *position);
        let mut rows = SheetRows::new(merged);
        cells.into_iter().try_for_each(|(position, data, format)| rows.add_data(position, &data, format, budget))?;
        Ok(RawTable { marked, ..rows.finish(budget)? })
    }

    fn add_cells<'a>(
        &'a self,
        record: &mut Record<'_>,
        cells: &mut Vec<SheetCell<'a>>,
        marked: &mut HashSet<u32>,
    ) -> Result {
        if record.kind == STRING {
            // This is the result of the formula in the cell before.
            let text = record.u16().and_then(|len| record.string(len))?;
            cells.last_mut().into_iter().for_each(|(_, data, _)| *data = DataRef::String(text.clone()));
        }
        if ![LABEL_SST, LABEL, RICH_LABEL, NUMBER, RK, MUL_RK, BOOL_ERR, FORMULA].contains(&record.kind) {
            return Ok(());
        }
        let (row, first) = record.pair()?;
        let count = if record.kind == MUL_RK { record.data.len() / 6 } else { 1 };
        for column in (first..).take(count) {
            let style = record.u16()?;
            // There is no font 4 (section 2.5.129).
            let font = self.styles.get(usize::from(style)).map_or(0, |(font, _)| font - u16::from(*font > 4));
            marked.extend((self.fonts.get(usize::from(font)) == Some(&true)).then_some(row + 1));
            let (format, is_date) = self.format(style);
            let data = match self.value(record)? {
                DataRef::Float(days) if is_date && (0.0..MAX_DATE).contains(&days) => {
                    DataRef::DateTime(ExcelDateTime::new(days, ExcelDateTimeType::DateTime, self.is_1904))
                }
                data => data,
            };
            if column as usize >= MAX_COLUMNS {
                return Err(ListError::new(Code::Wide).with("most", MAX_COLUMNS).in_row(row + 1));
            }
            cells.push(((row, column), data, format));
        }
        Ok(())
    }

    fn value(&self, record: &mut Record<'_>) -> Result<DataRef<'_>> {
        Ok(match record.kind {
            LABEL_SST => DataRef::SharedString(self.strings.get(record.u32()? as usize).ok_or_else(truncated)?),
            LABEL | RICH_LABEL => DataRef::String(record.u16().and_then(|len| record.string(len))?),
            RK | MUL_RK => DataRef::Float(rk_number(record.u32()?)),
            BOOL_ERR => match record.bytes()? {
                [value, 0] => DataRef::Bool(value != 0),
                [code, _] => error_value(code),
            },
            kind => match record.bytes::<8>()? {
                [1, _, value, .., 0xff, 0xff] if kind == FORMULA => DataRef::Bool(value != 0),
                [2, _, code, .., 0xff, 0xff] if kind == FORMULA => error_value(code),
                [.., 0xff, 0xff] if kind == FORMULA => DataRef::Empty,
                bytes => DataRef::Float(f64::from_le_bytes(bytes)),
            },
        })
    }

    /// Returns a style's number format, and whether it shows a date.
    fn format(&self, style: u16) -> (&str, bool) {
        let (_, id) = self.styles.get(usize::from(style)).copied().unwrap_or_default();
        let built_in = built_in_format(id.into());
        self.formats.get(&id).map_or((built_in, !built_in.is_empty()), |(format, is_date)| (format, *is_date))
    }
}

/// A record, with the `Continue` records that extend it.
struct Record<'a> {
    kind: u16,
    data: &'a [u8],
    /// The `Continue` records that are not read yet, with their headers.
    rest: &'a [u8],
}

impl<'a> Record<'a> {
    /// Removes the first record from `stream`.
    fn take(stream: &mut &'a [u8]) -> Result<Self> {
        let (kind, data) = split_record(stream)?;
        let all = *stream;
        while stream.starts_with(&CONTINUE.to_le_bytes()) {
            split_record(stream)?;
        }
        Ok(Self { kind, data, rest: all.get(..all.len() - stream.len()).unwrap_or_default() })
    }

    const fn is_empty(&self) -> bool {
        self.data.is_empty() && self.rest.is_empty()
    }

    fn bytes<const N: usize>(&mut self) -> Result<[u8; N]> {
        let mut bytes = [0; N];
        for byte in &mut bytes {
            while self.data.is_empty() {
                self.data = split_record(&mut self.rest)?.1;
            }
            *byte = *self.data.split_off_first().ok_or_else(truncated)?;
        }
        Ok(bytes)
    }

    fn u16(&mut self) -> Result<u16> {
        self.bytes().map(u16::from_le_bytes)
    }

    fn u32(&mut self) -> Result<u32> {
        self.bytes().map(u32::from_le_bytes)
    }

    fn pair(&mut self) -> Result<(u32, u32)> {
        Ok((self.u16()?.into(), self.u16()?.into()))
    }

    /// Reads a string of `len` characters from its flags on, and skips its formatting (section 2.5.293).
    fn string(&mut self, len: u16) -> Result<String> {
        if len == 0 && self.is_empty() {
            return Ok(String::new());
        }
        let [mut flags] = self.bytes()?;
        let runs = if flags & 8 == 0 { 0 } else { u64::from(self.u16()?) };
        let phonetic_bytes = if flags & 4 == 0 { 0 } else { u64::from(self.u32()?) };
        let mut units = Vec::new();
        for _ in 0..len {
            // Each continuation says anew whether its characters have one byte or two.
            if self.data.is_empty() {
                [flags] = self.bytes()?;
            }
            units.push(if flags & 1 == 0 { self.bytes().map(u8::from_le_bytes)?.into() } else { self.u16()? });
        }
        (0..4 * runs + phonetic_bytes).try_for_each(|_| self.bytes::<1>().map(drop))?;
        String::from_utf16(&units).map_err(damaged)
    }
}

/// Removes one record from `stream`, and returns its type and data.
fn split_record<'a>(stream: &mut &'a [u8]) -> Result<(u16, &'a [u8])> {
    let (&[kind_low, kind_high, len_low, len_high], rest) = stream.split_first_chunk().ok_or_else(truncated)?;
    let (data, rest) = rest.split_at_checked(u16::from_le_bytes([len_low, len_high]).into()).ok_or_else(truncated)?;
    *stream = rest;
    Ok((u16::from_le_bytes([kind_low, kind_high]), data))
}

/// Decodes a compressed number (section 2.5.217).
fn rk_number(bits: u32) -> f64 {
    let number = if bits & 2 == 0 { f64::from_bits(u64::from(bits & !3) << 32) } else { f64::from(bits as i32 >> 2) };
    if bits & 1 == 0 { number } else { number / 100.0 }
}

fn error_value<'a>(code: u8) -> DataRef<'a> {
    DataRef::Error(match code {
        0x07 => CellErrorType::Div0,
        0x17 => CellErrorType::Ref,
        0x1d => CellErrorType::Name,
        0x24 => CellErrorType::Num,
        0x2a => CellErrorType::NA,
        _ => CellErrorType::Value,
    })
}

fn truncated() -> ListError {
    damaged("a record is incomplete")
}

/// Excel's own limit for a number format.
const MAX_FORMAT_CHARS: usize = 255;

const BIFF8: u16 = 0x0600;

// Record types (section 2.3.2).
const FORMULA: u16 = 0x0006;
const EOF: u16 = 0x000a;
const DATE_1904: u16 = 0x0022;
const FILE_PASS: u16 = 0x002f;
const CONTINUE: u16 = 0x003c;
const BOUND_SHEET: u16 = 0x0085;
const MUL_RK: u16 = 0x00bd;
const RICH_LABEL: u16 = 0x00d6;
const FONT: u16 = 0x0031;
const ROW: u16 = 0x0208;
const XF: u16 = 0x00e0;
const MERGE_CELLS: u16 = 0x00e5;
const SST: u16 = 0x00fc;
const LABEL_SST: u16 = 0x00fd;
const NUMBER: u16 = 0x0203;
const LABEL: u16 = 0x0204;
const BOOL_ERR: u16 = 0x0205;
const STRING: u16 = 0x0207;
const RK: u16 = 0x027e;
const FORMAT: u16 = 0x041e;
const BOF: u16 = 0x0809;
