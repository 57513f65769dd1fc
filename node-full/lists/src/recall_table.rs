//! Reads the table of a recall letter: one row for each medicine, or for each batch.

use crate::{
    cell::RawRow,
    columns::HEADING_SEARCH_ROWS,
    error::{Code, ListError, Result},
    heading::{ColumnKind, normalize},
    limits::TableLimits,
    sheets::SheetChoice,
    tables,
    value::code_text,
};

/// One medicine in the table. A text is empty if the table lacks it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecallRow {
    /// Its product code or NDC.
    pub code: String,
    /// Its name and strength.
    pub name: String,
    /// Its approval or licence number.
    pub approval_number: String,
    /// Its manufacturer.
    pub maker: String,
    /// Its batches as printed, with one line for each row.
    pub batches: String,
}

/// Reads all sheets. A row without a medicine continues the one above, as under a merged cell.
pub fn read_recall_table(bytes: &[u8]) -> Result<Vec<RecallRow>> {
    let mut medicines = Vec::<RecallRow>::new();
    for table in tables(bytes, SheetChoice::All, TableLimits::LIST)?.iter().filter(|table| !table.records.is_empty()) {
        let mut top = table.records.iter().take(HEADING_SEARCH_ROWS);
        let (head, kinds) = top.find_map(|row| Some((row, headings(row)?))).ok_or_else(no_table)?;
        let is_range = head.cells.iter().filter(|cell| is_range_end(&cell.display_text())).count() == 2;
        let mut above = Vec::new();
        for row in
            table.records.iter().filter(|row| row.number > head.number && headings(row).is_none() && !is_total(row))
        {
            let mut new = read_row(row, &kinds, &mut above).map_err(|error| error.in_row(row.number))?;
            if is_range && let Some((first, last)) = new.batches.split_once('\n') {
                new.batches = if first == last { first.into() } else { format!("{first}~{last}") };
            }
            new.batches.extend(remarks(head, &kinds, row));
            match medicines.last_mut() {
                _ if new == RecallRow::default() => {}
                Some(last) if new.continues(last) => last.batches.extend(["\n", &new.batches]),
                _ => medicines.push(new),
            }
        }
    }
    if medicines.is_empty() { Err(no_table()) } else { Ok(medicines) }
}

impl RecallRow {
    fn medicine(&self) -> [&str; 4] {
        [&self.code, &self.name, &self.approval_number, &self.maker]
    }

    fn continues(&self, above: &Self) -> bool {
        !self.batches.is_empty() && (self.medicine() == [""; 4] || self.medicine() == above.medicine())
    }
}

fn headings(row: &RawRow) -> Option<Vec<Option<ColumnKind>>> {
    let kinds: Vec<_> = row.cells.iter().map(|cell| kind_of(&cell.display_text())).collect();
    let has = |kind| kinds.contains(&Some(kind));
    let has_medicine = [ColumnKind::Name, ColumnKind::Product, ColumnKind::ApprovalNumber].into_iter().any(has);
    (has(ColumnKind::Lot) && has_medicine).then_some(kinds)
}

fn is_total(row: &RawRow) -> bool {
    let first = row.cells.iter().find(|cell| !cell.is_empty());
    first.is_some_and(|cell| {
        ["合计", "合計", "总计", "小计", "total"].contains(&normalize(&cell.display_text()).as_str())
    })
}

fn kind_of(heading: &str) -> Option<ColumnKind> {
    if is_range_end(heading) {
        return Some(ColumnKind::Lot);
    }
    let name = normalize(heading);
    let own = HEADINGS.iter().find(|(_, names)| names.split(' ').any(|listed| listed == name));
    Some(match own.map(|(kind, _)| *kind).or_else(|| ColumnKind::from_heading(heading))? {
        ColumnKind::NameZh | ColumnKind::NameEn => ColumnKind::Name,
        ColumnKind::Code => ColumnKind::Product,
        kind => kind,
    })
}

/// Returns true for a heading such as `Lot from` or `截止批号`.
fn is_range_end(heading: &str) -> bool {
    let letters: String = heading.to_lowercase().chars().filter(|c| c.is_alphabetic()).collect();
    let mut others =
        ["lot", "batch", "批号", "批號"].iter().filter_map(|it| letters.strip_prefix(it).or(letters.strip_suffix(it)));
    others
        .any(|other| "from to first last start end 起 止 起始 开始 截止 终止 结束".split(' ').any(|word| word == other))
}

/// Reads a row. `above` has the last text in each column, which a ditto mark repeats.
fn read_row(row: &RawRow, kinds: &[Option<ColumnKind>], above: &mut Vec<String>) -> Result<RecallRow> {
    let filled = || row.cells.iter().enumerate().filter(|(_, cell)| !cell.is_empty());
    let cells = |kind| filled().filter(move |(at, _)| kinds.get(*at) == Some(&Some(kind))).map(|(_, cell)| cell);
    above.resize(kinds.len(), String::new());
    for (last, cell) in above.iter_mut().zip(&row.cells).filter(|(_, cell)| !cell.is_empty()) {
        let text = code_text(cell).unwrap_or_else(|_| cell.display_text());
        if !DITTO_MARKS.contains(&text.to_lowercase().as_str()) {
            *last = text;
        }
    }
    let last = |kind| kinds.iter().zip(above.iter()).find(|(it, text)| **it == Some(kind) && !text.is_empty());
    let text = |kind| {
        let column = filled().map(|(at, _)| at).find(|at| kinds.get(*at) == Some(&Some(kind)));
        column.and_then(|at| above.get(at)).cloned().unwrap_or_default()
    };
    // Unquoted commas push further batches into the following columns.
    let is_overlong = filled().any(|(at, _)| at >= kinds.len());
    if is_overlong && kinds.last() != Some(&Some(ColumnKind::Lot)) {
        return Err(no_table());
    }
    let batches = cells(ColumnKind::Lot).chain(filled().filter(|(at, _)| *at >= kinds.len()).map(|(_, cell)| cell));
    let mut name = text(ColumnKind::Name);
    if name.is_empty() && !text(ColumnKind::Strength).is_empty() {
        name.extend(last(ColumnKind::Name).map(|(_, name)| name.as_str()));
    }
    cells(ColumnKind::Product).next().map(code_text).transpose()?;
    Ok(RecallRow {
        code: text(ColumnKind::Product),
        name: if name.is_empty() { name } else { format!("{name} {}", text(ColumnKind::Strength)).trim().into() },
        approval_number: text(ColumnKind::ApprovalNumber),
        maker: text(ColumnKind::Holder),
        batches: batches.map(code_text).collect::<Result<Vec<_>>>()?.join("\n"),
    })
}

/// Returns a row's remarks, each as a line with its heading, which makes it a question. A remark may widen the recall.
fn remarks(head: &RawRow, kinds: &[Option<ColumnKind>], row: &RawRow) -> Vec<String> {
    let is_remark = |name: &str| {
        REMARK_HEADINGS.split(' ').any(|word| name.contains(word)) || ["至", "到", "止", "to"].contains(&name)
    };
    let columns = head.cells.iter().zip(&row.cells).zip(kinds).filter(|(_, kind)| **kind != Some(ColumnKind::Lot));
    columns
        .map(|((heading, cell), _)| [heading, cell].map(|it| it.display_text().replace(['\n', '\r'], " ")))
        .filter(|[heading, text]| {
            is_remark(&normalize(heading)) && text.contains(char::is_alphanumeric) && text != "无"
        })
        .map(|[heading, text]| format!("\n{heading} {text}"))
        .collect()
}

fn no_table() -> ListError {
    ListError::new(Code::RecallTable)
}

const REMARK_HEADINGS: &str = "备注 備註 说明 說明 范围 範圍 remark note comment scope";
const DITTO_MARKS: [&str; 7] = ["同上", "同前", "〃", "\"", "ditto", "as above", "same as above"];

/// The headings that letters have and stock lists do not.
const HEADINGS: [(ColumnKind, &str); 5] = [
    (
        ColumnKind::Lot,
        "lots batches lotnumbers batchnumbers affectedlots affectedbatches 批號 召回批号 涉及批号 回收批號",
    ),
    (ColumnKind::Name, "medicine product 药品 品种 药品品名 產品 藥品名稱"),
    (ColumnKind::Product, "ndc ndcnumber"),
    (ColumnKind::ApprovalNumber, "licence license licencenumber licensenumber 許可證字號"),
    (ColumnKind::Holder, "maker 标示生产企业 許可證持有者"),
];
