//! Reads the list of trace codes that a hospital's system has uploaded to the insurer. Such lists also name patients, so
//! only the codes are read, and whether each is a split pack, a reversal or a failed upload.

use crate::{
    budget::require,
    cell::{Cell, RawRow},
    columns::HEADING_SEARCH_ROWS,
    error::{Code, ListError, Result},
    heading::{ColumnKind, normalize},
    limits::{MAX_COLUMNS, TableLimits},
    mapping::{ListColumn, column_name, find_column},
    options::ListReadOptions,
    sample::ColumnValues,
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
    /// The columns of all sheets, once for each name. Only flags have examples, because other cells may name patients.
    pub columns: Vec<ListColumn<UploadField>>,
}

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum UploadField {
    /// Trace codes.
    Code,
    /// Whether a part of a pack was sold.
    Split,
    /// The kind of transaction, in words.
    Kind,
    /// Whether the row takes a sale back.
    Reversal,
    /// A quantity, which is negative for a reversal.
    Quantity,
    /// The upload's result in words. Systems disagree on whether a status of 0 or of 1 is a success.
    Result,
    /// A flag that is 1 for a success.
    Uploaded,
    /// A number that is 0 for a success.
    ErrorCode,
    /// A column that is not read.
    Other,
}

impl UploadField {
    /// Returns the field's name in commands and requests.
    pub fn name(self) -> &'static str {
        FIELDS.iter().find(|(field, ..)| *field == self).map_or("", |(_, name, _)| name)
    }

    fn is_reversal(self, text: &str) -> bool {
        match self {
            Self::Kind => names_reversal(text),
            Self::Reversal => is_listed(YES, text) || names_reversal(text),
            Self::Quantity => text.starts_with(['-', '−']),
            _ => false,
        }
    }

    fn is_accepted(self, text: &str) -> bool {
        match self {
            Self::Result => is_listed(SUCCESS, text),
            Self::Uploaded => is_listed(YES, text) || is_listed(SUCCESS, text),
            Self::ErrorCode => text == "0",
            _ => true,
        }
    }
}

/// The columns of one sheet.
struct Layout<'a> {
    headings: Option<&'a RawRow>,
    /// Each column's field, and whether the user chose it.
    fields: Vec<(UploadField, bool)>,
}

/// Reads every visible sheet, or the one that `options` names. Each of `choices` is `FIELD=COLUMN`.
pub fn uploaded_list(bytes: &[u8], options: &ListReadOptions, choices: &[&str]) -> Result<UploadedList> {
    let sheets =
        tables(bytes, options.sheet.as_deref().map_or(SheetChoice::All, SheetChoice::Named), TableLimits::UPLOADED)?;
    let mut layouts: Vec<_> = sheets.iter().filter_map(|sheet| Some((sheet, Layout::find(&sheet.records)?))).collect();
    require(choices.len(), MAX_COLUMNS)?;
    for choice in choices {
        let (name, column) = choice.split_once('=').unwrap_or_default();
        let field = FIELDS.iter().find(|(_, known, _)| *known == name.trim());
        let (field, ..) = field.ok_or_else(|| ListError::new(Code::Choice).with("found", choice))?;
        layouts.iter_mut().map(|(_, layout)| layout.choose(*field, column.trim())).reduce(Result::or).transpose()?;
    }
    let (first, _) = layouts.first().ok_or_else(|| ListError::new(Code::NoCodes))?;
    let mut list = UploadedList { unread_sheets: first.sheet_names.clone(), ..UploadedList::default() };
    for (sheet, layout) in &layouts {
        let name = sheet.sheet.as_ref().map(|(name, _)| name);
        list.unread_sheets.retain(|other| options.sheet.is_none() && Some(other) != name);
        layout.read(&sheet.records, name.filter(|_| layouts.len() > 1), &mut list.codes)?;
        layout.describe(&sheet.records, &mut list.columns);
    }
    Ok(list)
}

/// Like [`uploaded_list`], with only the codes.
pub fn uploaded_codes(bytes: &[u8], options: &ListReadOptions) -> Result<Vec<UploadedCode>> {
    Ok(uploaded_list(bytes, options, &[])?.codes)
}

impl<'a> Layout<'a> {
    /// Finds the columns of codes by their headings, or else by their contents.
    fn find(rows: &'a [RawRow]) -> Option<Self> {
        let top = || rows.iter().take(HEADING_SEARCH_ROWS);
        if let Some(row) = top().find(|row| positions(row, is_code_heading).next().is_some()) {
            return Some(Self::new(Some(row), rows, &positions(row, is_code_heading).collect()));
        }
        let is_code = |text: &str| codes_in(text).any(|code| scan::read(code).is_ok_and(|code| code.serial.is_some()));
        let codes: BTreeSet<_> = top().flat_map(|row| positions(row, is_code)).collect();
        let first = *codes.first()?;
        let has_digits =
            |row: &RawRow| row.cells.get(first).is_some_and(|cell| cell.display_text().contains(char::is_numeric));
        Some(Self::new(top().take_while(|row| !has_digits(row)).last(), rows, &codes))
    }

    fn new(headings: Option<&'a RawRow>, rows: &[RawRow], codes: &BTreeSet<usize>) -> Self {
        let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        let field = |index| {
            let heading = headings.and_then(|row| row.cells.get(index)).map(Cell::display_text).unwrap_or_default();
            let known = FIELDS.iter().find(|(.., names)| !names.is_empty() && is_listed(names, &heading));
            if codes.contains(&index) { UploadField::Code } else { known.map_or(UploadField::Other, |it| it.0) }
        };
        let mut layout = Self { headings, fields: (0..width).map(|index| (field(index), false)).collect() };
        layout.infer(rows, UploadField::Result, |text| FAILURE_WORDS.split(' ').any(|word| text.contains(word)));
        layout.infer(rows, UploadField::Kind, |text| is_listed(REVERSAL_KINDS, text));
        layout
    }

    /// Finds a field without a known heading by a cell that must not be overlooked.
    fn infer(&mut self, rows: &[RawRow], field: UploadField, is_telling: fn(&str) -> bool) {
        let data =
            rows.iter().filter(|row| self.headings.is_none_or(|top| row.number > top.number && row.cells != top.cells));
        let mut found = data.flat_map(|row| positions(row, |text| is_telling(&text.to_lowercase())));
        let column = found.find(|at| self.fields.get(*at).is_some_and(|it| it.0 == UploadField::Other));
        let column = column.filter(|_| self.columns(field).next().is_none());
        column.and_then(|at| self.fields.get_mut(at)).into_iter().for_each(|it| it.0 = field);
    }

    fn names(&self) -> Vec<String> {
        let cell = |index| self.headings?.cells.get(index).map(Cell::display_text);
        (0..self.fields.len()).map(|index| cell(index).unwrap_or_default()).collect()
    }

    fn choose(&mut self, field: UploadField, column: &str) -> Result {
        let index = find_column(&self.names(), column)?;
        self.fields.get_mut(index).into_iter().for_each(|chosen| *chosen = (field, true));
        Ok(())
    }

    fn describe(&self, rows: &[RawRow], columns: &mut Vec<ListColumn<UploadField>>) {
        let (_, data) =
            rows.split_at(rows.partition_point(|row| self.headings.is_some_and(|top| row.number <= top.number)));
        for (index, (heading, &(field, is_chosen))) in self.names().iter().zip(&self.fields).enumerate() {
            let name = column_name(heading, index);
            if columns.len() < MAX_COLUMNS && columns.iter().all(|known| known.name != name) {
                let is_flag = !matches!(field, UploadField::Other | UploadField::Code);
                let examples = if is_flag { ColumnValues::of(data, index).examples() } else { Vec::new() };
                columns.push(ListColumn { number: columns.len() + 1, name, examples, field: Ok(field), is_chosen });
            }
        }
    }

    fn read(&self, rows: &[RawRow], sheet: Option<&String>, codes: &mut Vec<UploadedCode>) -> Result<()> {
        let split = self.columns(UploadField::Split).next();
        let used: Vec<_> = (0..).zip(&self.fields).filter(|(_, (field, _))| *field != UploadField::Other).collect();
        let is_data = |row: &&RawRow| self.headings.is_none_or(|top| row.number > top.number && row.cells != top.cells);
        for row in rows.iter().filter(is_data) {
            let found = self.codes_of(row);
            let text = |column: &usize| row.cells.get(*column).map(Cell::display_text).unwrap_or_default();
            let flag = split.as_ref().map(text).filter(|flag| !flag.is_empty() && !found.is_empty());
            let is_split = flag.map(split_flag).transpose().map_err(|error| error.in_row(row.number))?;
            let is_reversal = used.iter().any(|(column, (field, _))| field.is_reversal(&text(column)));
            let is_accepted = used.iter().all(|(column, (field, _))| field.is_accepted(&text(column)));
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
        let cells =
            self.columns(UploadField::Code).filter_map(|column| row.cells.get(column)).filter(|cell| !cell.is_empty());
        let read = |cell| {
            code_text(cell).map_or_else(|_| vec![String::new()], |text| codes_in(&text).map(str::to_owned).collect())
        };
        cells.flat_map(read).collect()
    }

    fn columns(&self, wanted: UploadField) -> impl Iterator<Item = usize> {
        (0..).zip(&self.fields).filter(move |(_, (field, _))| *field == wanted).map(|(index, _)| index)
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

/// Each field with its name and its headings.
const FIELDS: [(UploadField, &str, &str); 9] = [
    (UploadField::Code, "code", ""),
    (UploadField::Split, "split", "trdnflag 拆零 拆零标志 拆零标识 是否拆零 split splitflag splitpack"),
    (UploadField::Kind, "kind", "类型 业务类型 交易类型 单据类型 销售类型 操作类型 收退标志 kind type transactiontype"),
    (UploadField::Reversal, "reversal", "退药标志 退货标志 退费标志 冲正标志 是否退药 是否退货 是否退费 reversal"),
    (UploadField::Quantity, "quantity", "数量 销售数量 发药数量 quantity qty"),
    (
        UploadField::Result,
        "result",
        "上传结果 上传状态 上报结果 上报状态 返回结果 处理结果 结果 状态 uploadresult uploadstatus result status",
    ),
    (UploadField::Uploaded, "uploaded", "上传标志 是否上传 是否成功 是否上传成功 uploaded"),
    (UploadField::ErrorCode, "error-code", "infcode"),
    (UploadField::Other, "ignore", ""),
];

const YES: &str = "1 是 y yes true";
const SUCCESS: &str =
    "成功 上传成功 上报成功 处理成功 已上传 已上报 正常 有效 是 ok success successful succeeded accepted uploaded";
const REVERSAL_WORDS: &str = "退 撤销 冲正 冲红 红冲 冲销 return undo revers refund cancel";
const REVERSAL_KINDS: &str = "退 退药 退货 退费 已退 已退药 已退费 退回 销退 销售退回 销售退货 撤销 已撤销 冲正 冲红 红冲 冲销 return returned undo reversal refund cancelled";
const FAILURE_WORDS: &str = "失败 未上传 待上传 未上报 未成功 不成功 驳回 failed rejected";
const TRACE_CODE_DIGITS: usize = 20;
