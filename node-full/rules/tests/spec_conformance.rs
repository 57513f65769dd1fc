//! Checks that the code matches `docs/reference/events.md`: kinds, roles, state tables, codes and alerts.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::{
    spec,
    spec::{column, numbers, section_text, states, tables},
};
use medproof_core::{event::EventKind, leaf::State};
use medproof_rules::{
    CODES, RefusedObjectKind, Rule,
    body::{Capacity, number},
    kind::KINDS,
    nmvs,
    table::{ItemColumn, LOT, MARKET, PACK, PRODUCT, StateTransition, UNIT, pack_cell, unit_cell},
};
use std::collections::BTreeSet;

#[test]
fn kind_numbers_and_names_match_spec() {
    let mut found: Vec<(u16, String)> = Vec::new();
    let section =
        spec::text().split("## 3. Kinds").nth(1).and_then(|rest| rest.split("\n## 4").next()).expect("it").to_string();
    for row in tables(&section).into_iter().flatten() {
        let is_kind = |text: &str| text.chars().next().is_some_and(|first| first.is_ascii_digit());
        if !is_kind(&row[0]) {
            continue;
        }
        let names: Vec<&str> = row[1].split(" · ").collect();
        found.extend(numbers(&row[0]).into_iter().zip(names.iter().map(|name| name.to_string())));
    }
    let ours: Vec<(u16, String)> = KINDS.iter().map(|kind| (kind.number.0, kind.name.to_string())).collect();
    assert_eq!(found, ours);
    assert!(KINDS.is_sorted_by(|a, b| a.number < b.number));
}

#[test]
fn capacities_match_spec() {
    let section = spec::text()
        .split("### Movement")
        .nth(1)
        .and_then(|rest| rest.split("### Cold").next())
        .expect("it")
        .to_string();
    let mut seen = 0;
    for row in tables(&section).into_iter().flatten().filter(|row| row.len() == 5 && row[0] != "kind") {
        let kind = KINDS.iter().find(|kind| kind.number.0 == numbers(&row[0])[0]).expect("a kind");
        let words = row[2].replace("(packs)", "").replace("(in transit)", "");
        let capacity = |word: &str| Capacity::from_number(word.trim().parse().expect("a number")).expect("a capacity");
        let in_spec: Vec<Capacity> = words.split(',').map(capacity).collect();
        assert_eq!(kind.capacities, in_spec, "{}", kind.name);
        assert_eq!(kind.is_packs_only, row[3].contains("items (packs)"), "{}", kind.name);
        seen += 1;
    }
    assert_eq!(seen, 7 + 12 + 6);
}

#[test]
fn permitted_senders_match_spec() {
    let mut seen = BTreeSet::new();
    for row in &tables(&section_text("## 11."))[0][1..] {
        for number in numbers(&row[0]) {
            let kind = KINDS.iter().find(|kind| kind.number.0 == number).expect("a kind");
            assert_eq!(kind.senders.as_slice(), &row[1..6], "{}", kind.name);
            assert!(seen.insert(number), "{number} stands twice");
        }
    }
    assert_eq!(seen.len(), KINDS.len());
}

/// Compares each table cell in `section` with the value that `cell` returns for it. Skips a column if `columns` returns
/// `None` for its heading. Returns the number of cells compared.
fn compare(
    section: &str,
    columns: &dyn Fn(&str) -> Option<ItemColumn>,
    cell: &dyn Fn(State, ItemColumn) -> StateTransition,
) -> usize {
    let mut count = 0;
    for table in tables(&section_text(section)) {
        for row in &table[1..] {
            for state in states(&row[0]) {
                for (heading, in_spec) in table[0].iter().zip(row).skip(1) {
                    let Some(column) = columns(heading) else { continue };
                    // For `H` cells, ignore the resulting state that the specification gives. It is tested separately.
                    let in_spec = if in_spec.starts_with('H') { "H" } else { in_spec };
                    assert_eq!(cell(state, column).notation(), in_spec, "{section}: {state:?} × {heading}");
                    count += 1;
                }
            }
        }
    }
    count
}

#[test]
fn pack_table_matches_spec() {
    assert_eq!(compare("### 6.1", &column, &pack_cell), 12 * 21);
    assert_eq!(PACK.len(), 10);
}

#[test]
fn unit_table_matches_spec() {
    assert_eq!(compare("### 6.2", &column, &unit_cell), 7 * 20);
    assert_eq!(UNIT.len(), 7);
}

/// Compares `rows` cell by cell with the table in `section` of the specification. Both must have the same column order.
fn compare_rows<const N: usize>(section: &str, rows: &[(State, [StateTransition; N])]) {
    let table = &tables(&section_text(section))[0];
    let mut seen = 0;
    for row in &table[1..] {
        for state in states(&row[0]) {
            let ours = &rows.iter().find(|(of, _)| *of == state).expect("a row").1;
            let ours: Vec<String> = ours.iter().map(|cell| cell.notation()).collect();
            assert_eq!(ours, row[1..], "{section}: {state:?}");
            seen += 1;
        }
    }
    assert_eq!(seen, rows.len());
}

#[test]
fn lot_and_product_tables_match_spec() {
    compare_rows("### 6.3", &LOT);
    compare_rows("### 6.4", &PRODUCT);
}

#[test]
fn forward_kinds_match_spec() {
    let table = &tables(&section_text("### 6.5"))[0];
    for (row, ours) in table[1..].iter().zip(MARKET) {
        let words = row[0].split([' ', ',', '·']).filter(|word| word.starts_with(|first: char| first.is_ascii_digit()));
        let mut in_spec: Vec<ItemColumn> = Vec::new();
        for word in words {
            match (word.split_once('–'), word) {
                (Some((first, last)), _) => {
                    let range = first.parse::<u16>().expect("a kind")..=last.parse().expect("a kind");
                    in_spec.extend(range.filter_map(|number| column(&number.to_string())));
                }
                (None, "700") => in_spec.push(ItemColumn::AggregateChild),
                (None, "701") => in_spec.push(ItemColumn::DisaggregateChild),
                (None, word) => in_spec.extend(column(word)),
            }
        }
        let sorted = |columns: &[ItemColumn]| {
            let mut columns: Vec<usize> = columns.iter().map(|column| *column as usize).collect();
            columns.sort_unstable();
            columns
        };
        assert_eq!(sorted(&in_spec), sorted(ours.columns), "{}", row[0]);
        assert!(row[1..].iter().all(|cell| cell.starts_with(if ours.is_forward { "×" } else { "yes" })));
    }
}

#[test]
fn section_14_lists_every_code() {
    let section = section_text("## 14.");
    let listed: Vec<&str> = section.split('`').skip(1).step_by(2).collect();
    assert_eq!(listed.iter().copied().collect::<BTreeSet<_>>(), CODES.iter().copied().collect::<BTreeSet<_>>());
    assert_eq!(listed.len(), CODES.len(), "a code stands twice");
    let page = spec::text();
    let named = page.split('`').skip(1).step_by(2).filter(|word| word.starts_with("rules.") && !word.contains('<'));
    for code in named.filter(|code| !code.ends_with('-')) {
        let is_listed = CODES.contains(&code) || code.ends_with('…') || code.contains('*');
        assert!(is_listed, "{code} is in no table");
    }
}

#[test]
fn alerts_match_spec() {
    let rows = &tables(&section_text("## 9."))[0][1..];
    assert_eq!(rows.len(), nmvs::ROWS.len());
    for (row, ours) in rows.iter().zip(&nmvs::ROWS) {
        let codes: Vec<String> = row[0].split('`').skip(1).step_by(2).flat_map(expand).collect();
        assert_eq!(codes, ours.rules.iter().map(|rule| rule.code()).collect::<Vec<_>>());
        let kinds = match row[1].as_str() {
            "all" | "other kinds" => Vec::new(),
            kinds => numbers(kinds).into_iter().map(EventKind).collect(),
        };
        assert_eq!(kinds, ours.kinds, "{}", row[0]);
        let alerts: Vec<&str> = row[2].split([' ', ';']).filter(|word| word.starts_with('A')).collect();
        assert_eq!(alerts, [ours.alert, ours.own_alert].into_iter().flatten().collect::<Vec<_>>(), "{}", row[0]);
        assert_eq!(row[3], ours.return_code.unwrap_or(""), "{}", row[0]);
    }
    let destroyed = Rule::State(State::Destroyed, RefusedObjectKind::Pack);
    let meant = |kind| nmvs::find(destroyed, kind).and_then(|row| row.return_code);
    assert_eq!(meant(number::DESTROY), Some("NMVS_NC_PCK_19"));
    assert_eq!(meant(number::DISPENSE), Some("NMVS_NC_PCK_22"));
    assert_eq!(nmvs::find(Rule::EventLate, number::DISPENSE), None);
}

/// Expands a range such as `rules.state.<4…12>-pack` into the existing refusal codes that it covers.
fn expand(code: &str) -> Vec<String> {
    let Some((before, rest)) = code.split_once('<') else { return vec![code.to_string()] };
    let (range, after) = rest.split_once('>').expect("a range");
    let (first, last) = range.split_once('…').expect("a range");
    let range = first.parse::<usize>().expect("a state")..=last.parse().expect("a state");
    let named = range.map(|number| format!("{before}{}{after}", State::ALL[number - 1].name()));
    named.filter(|code| CODES.contains(&code.as_str())).collect()
}
