//! Tests the date and code examples in the list documentation.

#![expect(clippy::expect_used, reason = "tests")]

use medproof_lists::{ListReadOptions, day, product_code, product_text, read, written_day};

const PAGES: [&str; 2] =
    [include_str!("../../../docs/reference/list-format.md"), include_str!("../../../docs/reference/list-format.zh.md")];

/// Parses a Markdown table row, and returns the examples in its first cell and the text of its second cell.
fn row(line: &str) -> Option<(Vec<&str>, &str)> {
    let mut cells = line.strip_prefix("| `")?.split(" | ");
    let spellings = cells.next()?.split('`').step_by(2).filter(|text| !text.is_empty()).collect();
    Some((spellings, cells.next()?))
}

#[test]
fn documented_date_and_code_examples_are_correct() {
    for page in PAGES {
        let (mut days, mut ambiguous, mut codes) = (0, 0, 0);
        for (spellings, result) in page.lines().filter_map(row) {
            for spelling in spellings {
                let as_date = day(spelling).map(written_day);
                let list = format!("GTIN;Lot;EXP\n9504000059101;L1;{spelling}\n");
                if result.starts_with("2030-05-31") {
                    assert_eq!(as_date.as_deref(), Some("2030-05-31"), "{spelling}");
                    days += 1;
                } else if result.contains("--dates") {
                    let error = read(list.as_bytes(), &ListReadOptions::default()).expect_err(spelling);
                    assert_eq!(error.code().as_str(), "list.dates", "{spelling}");
                    ambiguous += 1;
                } else if let Some(code) = result.split([' ', '：', '|']).find(|word| word.starts_with("0950")) {
                    assert_eq!(product_code(spelling).map(|code| product_text(&code)).as_deref(), Ok(code));
                    codes += 1;
                } else {
                    assert!(as_date.is_none() && product_code(spelling).is_err(), "{spelling}");
                }
            }
        }
        assert_eq!((days, ambiguous, codes), (12, 2, 1));
    }
}
