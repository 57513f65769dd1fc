//! Tests that dates in Excel's built-in formats are read as they are displayed.

use medproof_lists::{ListReadOptions, read, written_day};
use rust_xlsxwriter::{Format, Workbook};

/// Returns the expiry date parsed from a cell that holds 1 May 2035 and uses Excel's built-in format `format_id`.
fn expiry(format_id: u8) -> String {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet.write_row(0, 0, ["GTIN", "批号", "有效期至"]).unwrap().write_row(1, 0, ["09504000059101", "L1"]).unwrap();
    sheet.write_number_with_format(1, 2, 49_430, &Format::new().set_num_format_index(format_id)).unwrap();
    let list = read(&workbook.save_to_buffer().unwrap(), &ListReadOptions::default()).expect("a list");
    written_day(list.lots[0].expiry.expect("an expiry"))
}

#[test]
fn a_format_without_a_day_means_the_end_of_the_month() {
    for format_id in [17, 27, 36, 50, 52, 57] {
        assert_eq!(expiry(format_id), "2035-05-31", "{format_id}");
    }
    for format_id in [14, 15, 28, 30, 31, 58] {
        assert_eq!(expiry(format_id), "2035-05-01", "{format_id}");
    }
}

#[test]
fn typed_dates_are_read_as_in_the_console() {
    for (typed, expected) in include_str!("files/typed_expiry.tsv").lines().filter_map(|line| line.split_once('\t')) {
        assert_eq!(medproof_lists::day(typed).map_or_else(|| "-".into(), written_day), expected, "{typed}");
    }
}
