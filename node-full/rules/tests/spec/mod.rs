//! A parser for the headings and tables of `docs/reference/events.md`.

#![allow(
    dead_code,
    unreachable_pub,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "tests share this"
)]

use medproof_core::leaf::State;
use medproof_rules::table::ItemColumn;

/// Returns the full text of `docs/reference/events.md`.
pub fn text() -> String {
    std::fs::read_to_string("../../docs/reference/events.md").expect("the page")
}

/// Returns the text under the heading that starts with `heading`, up to the next heading of any level.
pub fn section_text(heading: &str) -> String {
    let page = text();
    let start = page.find(&format!("\n{heading}")).unwrap_or_else(|| panic!("no heading {heading}")) + 1;
    let body = page[start..].split_once('\n').expect("a body").1;
    body.split("\n#").next().expect("a body").to_string()
}

/// Parses the tables in a text into rows of cells, with the header row first.
pub fn tables(text: &str) -> Vec<Vec<Vec<String>>> {
    let mut tables = vec![Vec::new()];
    for line in text.lines() {
        if let Some(row) = line.strip_prefix("| ").or_else(|| line.strip_prefix('|')) {
            let cells: Vec<String> =
                row.trim_end_matches('|').split(" |").map(|cell| cell.trim().to_string()).collect();
            if !row.starts_with("---") {
                tables.last_mut().expect("a table").push(cells);
            }
        } else if tables.last().is_some_and(|table| !table.is_empty()) {
            tables.push(Vec::new());
        }
    }
    tables.retain(|table: &Vec<_>| !table.is_empty());
    tables
}

/// Parses a number list such as `100, 102–105` or `1000, 1001`.
pub fn numbers(text: &str) -> Vec<u16> {
    let number = |text: &str| text.trim().parse::<u16>().unwrap_or_else(|_| panic!("{text} is no kind"));
    let range = |part: &str| match part.split_once('–') {
        Some((first, last)) => (number(first)..=number(last)).collect(),
        None => vec![number(part)],
    };
    text.split(',').flat_map(range).collect()
}

/// Parses the states in the first cell of a state table row.
pub fn states(cell: &str) -> Vec<State> {
    let of = |number: &str| number.parse::<usize>().ok().and_then(|number| State::ALL.get(number.wrapping_sub(1)));
    let words = cell.split([' ', ',']).filter(|word| !word.is_empty());
    words.map_while(of).copied().collect()
}

/// Maps a table heading to its state table column.
pub fn column(heading: &str) -> Option<ItemColumn> {
    Some(match heading.split(' ').next()? {
        "601" => ItemColumn::Alias,
        "700" => ItemColumn::AggregateParent,
        "700c" => ItemColumn::AggregateChild,
        "701" => ItemColumn::DisaggregateParent,
        "701c" => ItemColumn::DisaggregateChild,
        "702" => ItemColumn::Dissolve,
        "900" => ItemColumn::Ship,
        "901" => ItemColumn::ShipCancel,
        "902" => ItemColumn::Return,
        "903" => ItemColumn::Receive,
        "904" => ItemColumn::PutAway,
        "905" => ItemColumn::WardIssue,
        "1000" => ItemColumn::Dispense,
        "1001" => ItemColumn::DispensePartly,
        "1002" => ItemColumn::Sample,
        "1003" => ItemColumn::Export,
        "1004" => ItemColumn::Destroy,
        "1005" => ItemColumn::Stolen,
        "1006" => ItemColumn::Undo,
        "1100" => ItemColumn::Lock,
        "1101" => ItemColumn::Unlock,
        "1102" => ItemColumn::Quarantine,
        "1103" => ItemColumn::Release,
        "1200" => ItemColumn::Reading,
        _ => return None,
    })
}
