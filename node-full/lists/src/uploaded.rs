//! Reads the list of trace codes that a hospital's system has uploaded to the insurer. Such lists also name patients, so
//! only the codes are read, and whether each is a split pack, a reversal or a failed upload.

use crate::{
    cell::{Cell, RawRow},
    columns::HEADING_SEARCH_ROWS,
    error::{Code, ListError, Result},
    heading::{ColumnKind, normalize},
    limits::TableLimits,
    options::ListReadOptions,
    scan,
    sheets::SheetChoice,
    tables,
    value::code_text,
};
use std::collections::BTreeSet;

/// One code in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UploadedCode {
    /// The row's number.
    pub row: u32,
    /// The text in the code column. Empty if a spreadsheet has damaged it.
    pub code: String,
    /// Whether a part of the pack was sold, if the list says so.
    pub is_split: Option<bool>,
    /// The name of its sheet, if the list has several.
    pub sheet: Option<String>,
    /// Whether the row takes a sale back.
    pub is_reversal: bool,
    /// False if the list states the result of each upload, and this one is no clear success.
    pub is_accepted: bool,
}

/// The codes of all sheets.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct UploadedList {
    /// The codes. Rows without one are left out, because split packs may have none.
    pub codes: Vec<UploadedCode>,
    /// The sheets that are hidden or have no codes, unless the caller chose one.
    pub unread_sheets: Vec<String>,
}

/// The columns of one sheet.
struct Layout<'a> {
    headings: Option<&'a RawRow>,
    codes: BTreeSet<usize>,
}

/// Reads every visible sheet, or the one that `options` names.
pub fn uploaded_list(bytes: &[u8], options: &ListReadOptions) -> Result<UploadedList> {
    let sheets =
        tables(bytes, options.sheet.as_deref().map_or(SheetChoice::All, SheetChoice::Named), TableLimits::LIST)?;
    let layouts: Vec<_> = sheets.iter().filter_map(|sheet| Some((sheet, Layout::find(&sheet.records)?))).collect();
    let (first, _) = layouts.first().ok_or_else(|| ListError::new(Code::NoCodes))?;
    let mut list = UploadedList { codes: Vec::new(), unread_sheets: first.sheet_names.clone() };
    for (sheet, layout) in &layouts {
        let name = sheet.sheet.as_ref().map(|(name, _)| name);
        list.unread_sheets.retain(|other| options.sheet.is_none() && Some(other) != name);
        layout.read(&sheet.records, name.filter(|_| layouts.len() > 1), &mut list.codes)?;
    }
    Ok(list)
}

/// Like [`uploaded_list`], with only the codes.
pub fn uploaded_codes(bytes: &[u8], options: &ListReadOptions) -> Result<Vec<UploadedCode>> {
    Ok(uploaded_list(bytes, options)?.codes)
}

impl<'a> Layout<'a> {
    /// Finds the columns of codes by their headings, or else by their contents.
    fn find(rows: &'a [RawRow]) -> Option<Self> {
        let top = || rows.iter().take(HEADING_SEARCH_ROWS);
        if let Some(row) = top().find(|row| positions(row, is_code_heading).next().is_some()) {
            return Some(Self { headings: Some(row), codes: positions(row, is_code_heading).collect() });
        }
        let is_code = |text: &str| codes_in(text).any(|code| scan::read(code).is_ok_and(|code| code.serial.is_some()));
        let codes: BTreeSet<_> = top().flat_map(|row| positions(row, is_code)).collect();
        let first = *codes.first()?;
        let has_digits =
            |row: &RawRow| row.cells.get(first).is_some_and(|cell| cell.display_text().contains(char::is_numeric));
        Some(Self { headings: top().take_while(|row| !has_digits(row)).last(), codes })
    }

    fn read(&self, rows: &[RawRow], sheet: Option<&String>, codes: &mut Vec<UploadedCode>) -> Result<()> {
        let split = self.columns(SPLIT_HEADINGS);
        let reversals = REVERSALS.map(|(headings, test)| (self.columns(headings), test));
        let results = RESULTS.map(|(headings, test)| (self.columns(headings), test));
        let is_data = |row: &&RawRow| self.headings.is_none_or(|top| row.number > top.number && row.cells != top.cells);
        for row in rows.iter().filter(is_data) {
            let found = self.codes_of(row);
            let text = |column: &usize| row.cells.get(*column).map(Cell::display_text).unwrap_or_default();
            let flag = split.first().map(text).filter(|flag| !flag.is_empty() && !found.is_empty());
            let is_split = flag.map(split_flag).transpose().map_err(|error| error.in_row(row.number))?;
            let is_reversal = reversals.iter().any(|(columns, test)| columns.iter().any(|it| test(&text(it))));
            let is_accepted = results.iter().all(|(columns, test)| columns.iter().all(|it| test(&text(it))));
            for code in found {
                codes.push(UploadedCode {
                    row: row.number,
                    code,
                    is_split,
                    sheet: sheet.cloned(),
                    is_reversal,
                    is_accepted,
                });
            }
        }
        Ok(())
    }

    fn codes_of(&self, row: &RawRow) -> Vec<String> {
        let cells = self.codes.iter().filter_map(|column| row.cells.get(*column)).filter(|cell| !cell.is_empty());
        let read = |cell| {
            code_text(cell).map_or_else(|_| vec![String::new()], |text| codes_in(&text).map(str::to_owned).collect())
        };
        cells.flat_map(read).collect()
    }

    fn columns(&self, headings: &str) -> Vec<usize> {
        self.headings.into_iter().flat_map(|row| positions(row, |name| is_listed(headings, name))).collect()
    }
}

/// Recognises the heading of a column of codes, also with a number after it.
fn is_code_heading(text: &str) -> bool {
    [text, text.trim_end_matches(char::is_numeric)].into_iter().any(|name| {
        is_listed("drugtraccodg", name)
            || (ColumnKind::from_heading(name) == Some(ColumnKind::Code) && !is_listed("code", name))
    })
}

fn names_reversal(text: &str) -> bool {
    let text = normalize(text);
    !text.starts_with(['未', '非'])
        && !text.starts_with("no")
        && REVERSAL_WORDS.split(' ').any(|word| text.contains(word))
}

fn positions(row: &RawRow, is_wanted: impl Fn(&str) -> bool) -> impl Iterator<Item = usize> {
    let cells = row.cells.iter().enumerate();
    cells.filter(move |(_, cell)| matches!(cell, Cell::Text(text) if is_wanted(text))).map(|(column, _)| column)
}

/// Splits a cell with several Chinese trace codes. Other codes may contain the separators.
fn codes_in(text: &str) -> impl Iterator<Item = &str> {
    let is_separator = |c: char| c.is_whitespace() || ",;|，；、".contains(c);
    let text = text.trim_start_matches('\'');
    let is_code = |part: &str| part.len() == TRACE_CODE_DIGITS && part.bytes().all(|byte| byte.is_ascii_digit());
    let is_list = text.split(is_separator).any(is_code);
    text.split(move |c| is_list && is_separator(c)).filter(|part| !part.is_empty())
}

fn split_flag(text: String) -> Result<bool> {
    match text {
        text if is_listed(YES, &text) || is_listed("拆零", &text) => Ok(true),
        text if is_listed("0 否 非拆零 未拆零 整盒 n no false", &text) => Ok(false),
        text => Err(ListError::new(Code::SplitFlag).with("found", text)),
    }
}

fn is_listed(words: &str, text: &str) -> bool {
    let folded = normalize(text);
    !text.starts_with('-') && words.split(' ').any(|word| word == folded)
}

/// The headings of a column, and the test of its cells.
type FlagColumn = (&'static str, fn(&str) -> bool);

/// The columns that can mark a reversal.
const REVERSALS: [FlagColumn; 3] = [
    ("类型 业务类型 交易类型 单据类型 销售类型 操作类型 收退标志 kind type transactiontype", names_reversal),
    ("退药标志 退货标志 退费标志 冲正标志 是否退药 是否退货 是否退费 reversal", |text| {
        is_listed(YES, text) || names_reversal(text)
    }),
    ("数量 销售数量 发药数量 quantity qty", |text| text.starts_with(['-', '−'])),
];

/// The columns with the result of an upload. Systems disagree on whether a status of 0 or of 1 is a success.
const RESULTS: [FlagColumn; 3] = [
    (
        "上传结果 上传状态 上报结果 上报状态 返回结果 处理结果 结果 状态 uploadresult uploadstatus result status",
        |text| is_listed(SUCCESS, text),
    ),
    ("上传标志 是否上传 是否成功 是否上传成功 uploaded", |text| {
        is_listed(YES, text) || is_listed(SUCCESS, text)
    }),
    ("infcode", |text| text == "0"),
];

const YES: &str = "1 是 y yes true";
const SUCCESS: &str =
    "成功 上传成功 上报成功 处理成功 已上传 已上报 正常 有效 是 ok success successful succeeded accepted uploaded";
const REVERSAL_WORDS: &str = "退 撤销 冲正 冲红 红冲 冲销 return undo revers refund cancel";
const SPLIT_HEADINGS: &str = "trdnflag 拆零 拆零标志 拆零标识 是否拆零 split splitflag splitpack";
const TRACE_CODE_DIGITS: usize = 20;
