//! Status words in a list. An import registers usable stock, so it must not register stock with any other status.

use crate::{
    cell::{Cell, RawRow},
    columns::ColumnLayout,
    heading::{ColumnKind, normalize},
};

/// Returns the column name and the text of a row's first status that is not known to mean usable stock.
pub(crate) fn first_not_usable<'a>(columns: &'a ColumnLayout, record: &RawRow) -> Option<(&'a str, String)> {
    let cells = columns.fields.iter().zip(&columns.names).zip(&record.cells);
    let statuses = cells.filter(|((field, _), cell)| **field == ColumnKind::Status && !cell.is_empty());
    statuses.map(|((_, name), cell)| (name.as_str(), cell.display_text())).find(|(_, status)| !is_usable(status))
}

/// Returns true if a status is known to mean usable stock.
fn is_usable(status: &str) -> bool {
    // EPCIS exports write a disposition as a URN or a URL.
    let status = status
        .rsplit(['/', ':'])
        .next()
        .filter(|_| status.starts_with("urn:") || status.starts_with("http"))
        .unwrap_or(status);
    let status = normalize(status.trim_start_matches("Disp-"));
    USABLE.split_whitespace().any(|word| word == status)
}

/// Returns true if a cell mentions a status that means unusable stock, as in `Recalled by the maker`.
pub(crate) fn is_unusable(cell: &Cell) -> bool {
    let Cell::Text(text) = cell else { return false };
    let mut words = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| word.len() > 3);
    let has_phrase = || {
        let text = text.to_ascii_lowercase();
        UNUSABLE_PHRASES.iter().any(|phrase| text.contains(phrase))
    };
    words.any(|word| UNUSABLE_WORDS.iter().any(|known| known.eq_ignore_ascii_case(word)))
        || (text.contains(' ') || !text.is_ascii()) && has_phrase()
}

/// Words in the form produced by [`normalize`].
const USABLE: &str = "active commissioned available instock onhand ok good normal valid usable released approved accepted passed \
    received sellable saleable sellableaccessible unrestricted new packed aktiv freigegeben verfügbar \
    正常 合格 合格品 在库 库存中 有效 可用 可售 启用 在用 已激活 已入库 已验收 已放行";

const UNUSABLE_WORDS: &[&str] = &[
    "destroyed",
    "recalled",
    "withdrawn",
    "decommissioned",
    "expired",
    "damaged",
    "stolen",
    "quarantine",
    "quarantined",
    "blocked",
    "rejected",
    "dispensed",
    "sold",
    "inactive",
    "scrapped",
];

const UNUSABLE_PHRASES: &[&str] = &[
    "on hold",
    "do not use",
    "销毁",
    "召回",
    "过期",
    "破损",
    "报损",
    "不合格",
    "停用",
    "停售",
    "冻结",
    "待验",
    "已发药",
    "已售出",
    "已注销",
    "勿用",
];
