//! Tests with files as hospitals and manufacturers typically save them.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use medproof_core::identity::{Lot, ProductCode};
use medproof_lists::{DateOrder, ListError, ListReadOptions, ParsedList, codes, product_text, read, written_day};
use medproof_tests::{report, suites};
use std::fs;

/// Returns options that set a default product and lot, for files that contain only serials.
fn serial_options() -> ListReadOptions {
    let product = ProductCode::from_gtin14("09504000059101").expect("a GTIN");
    ListReadOptions { product: Some(product), lot: Some(Lot::new("L1").expect("a lot")), ..ListReadOptions::default() }
}

/// Formats packs as `product lot expiry serial`, with a dash for missing values.
fn packs(list: &ParsedList) -> Vec<String> {
    let pack = |pack: &medproof_lists::ListedPack| {
        let lot = pack.lot.map(|index| &list.lots[index]);
        let expiry = lot.and_then(|lot| lot.expiry).map_or_else(|| "-".into(), written_day);
        let lot = lot.map_or("-", |lot| lot.lot.as_str());
        format!("{} {lot} {expiry} {}", product_text(&list.products[pack.product].code), pack.serial.as_str())
    };
    assert_eq!(list.faults, [], "no row is refused");
    list.packs.iter().map(pack).collect()
}

fn first_error(text: &str, options: &ListReadOptions) -> ListError {
    match read(text.as_bytes(), options) {
        Ok(list) => list.faults.into_iter().next().unwrap_or_else(|| panic!("{text} is read")),
        Err(error) => error,
    }
}

#[test]
fn finds_serials_in_various_layouts() {
    for text in [
        "HX1\r\nHX2",
        "Serial\r\nHX1\r\nHX2\r\n",
        "\u{feff}HX1\nHX2\n",
        "HX1;L1;31.05.2030\r\nHX2;L1;31.05.2030\r\n",
        "1,HX1\r\n2,HX2\r\n",
        "HX1\tL1\r\nHX2\tL1\r\n",
        "(01)09504000059101(21)HX1\r\n(01)09504000059101(21)HX2\r\n",
        "\"HX1\"\n\"HX2\"\n",
        "\n\nHX1\n\n  HX2 \n",
        "=\"HX1\"\n=\"HX2\"\n",
        "序号,序列号\r1,HX1\r2,HX2\r合计,2\r",
        "Packs of May\nSerial number\nHX1\nHX2\nSerial number\n",
        "sep=|\nSN|Note\nHX1|\nHX2|a \"b\" c",
    ] {
        let list = read(text.as_bytes(), &serial_options()).unwrap_or_else(|error| panic!("{text}: {error}"));
        let serials: Vec<_> =
            packs(&list).iter().map(|pack| pack.split(' ').next_back().unwrap_or_default().to_owned()).collect();
        assert_eq!(serials, ["HX1", "HX2"], "{text}");
        assert!(packs(&list).iter().all(|pack| pack.starts_with("09504000059101 L1 ")), "{text}");
    }
}

#[test]
fn one_row_may_name_medicine_lot_and_pack() {
    let text = "药品清单,,,,,\n商品条码,药品名称,规格,批号,有效期至,序列号\n9504000059101,阿莫西林,500 mg,L1,2030年5月,A1\n9504000059101,阿莫西林,500 mg,L1,2030-05-31,A2\n";
    let list = read(text.as_bytes(), &ListReadOptions::default()).expect("a list");
    assert_eq!(packs(&list), ["09504000059101 L1 2030-05-31 A1", "09504000059101 L1 2030-05-31 A2"]);
    let info = list.products[0].info.as_ref().expect("a name");
    assert_eq!((info.name_zh.as_str(), info.strength.as_str(), list.packs[0].row), ("阿莫西林", "500 mg", 3));
}

#[test]
fn errors_include_row_column_and_value() {
    let none = ListReadOptions::default();
    let row = |text: &str| {
        let error = first_error(text, &none);
        let value = |name| error.value(name).unwrap_or("-").to_owned();
        format!("{} {} {} {}", error.code().as_str(), value("row"), value("column"), value("found"))
    };
    let with = |cells: &str| format!("GTIN;Lot;EXP;SN\n09504000059101;L1;2030-05-31;A1\n{cells}\n");
    for (cells, expected) in [
        ("09504000059102;L1;2030-05-31;A2", "list.product 3 GTIN 09504000059102"),
        ("9.5E+12;L1;2030-05-31;A2", "list.rounded 3 GTIN 9.5E+12"),
        ("09504000059101;L 1;2030-05-31;A2", "list.lot 3 Lot L 1"),
        ("09504000059101;L1;2030-02-30;A2", "list.date 3 EXP 2030-02-30"),
        ("09504000059101;L1;2030-05-30T16:00:00Z;A2", "list.date 3 EXP 2030-05-30T16:00:00Z"),
        ("09504000059101;L1;2030-05-31;1.2E+15", "list.rounded 3 SN 1.2E+15"),
        ("09504000059101;L1;2030-05-31;Ä2", "list.serial 3 SN Ä2"),
        ("09504000059101;L1;2030-06-30;A2", "list.expiry-differs 3 - -"),
        ("09504000059101;L2;2030-05-31;A1", "list.serial-twice 3 - A1"),
        (";L1;2030-05-31;A2", "list.no-product 3 - -"),
        ("09504000059101;L1;2030-05-31;A2;x", "list.cells 3 - x"),
        ("09504000059101;L1;05/06/2030;A2", "list.dates 3 EXP 05/06/2030"),
        ("(01)09504000059125(21)A2;L1;2030-05-31;A2", "list.product 3 GTIN (01)09504000059125(21)A2"),
        ("09504000059101;L1;2030-05-31;(01)09504000059125(21)A2", "list.differs 3 GTIN 09504000059101"),
        ("09504000059101;L1;2030-05-31;\"A2\nx\ny", "list.quote 3 - -"),
    ] {
        assert_eq!(row(&with(cells)), expected, "{cells}");
    }
    assert_eq!(row("A1\nSerial\nA2\n"), "list.above 1 - -");
    assert_eq!(row("A1;B1\nA2;B2\n"), "list.columns 1 A -");
    assert_eq!(row("GTIN;Lot;Batch\n09504000059101;L2;L3\n"), "list.heading-twice - Lot -");
    assert_eq!(row("SN\n81234567890123400000\n81234567890123500000\n"), "list.rounded 2 SN 81234567890123400000");
    assert_eq!(row(""), "list.empty - - -");
    assert_eq!(row("GTIN;Lot\n"), "list.empty - - -");
    assert_eq!(row("<html><table>"), "list.kind - - -");
}

#[test]
fn ambiguous_date_is_resolved_by_another_row_or_the_user() {
    let text = "GTIN;Lot;EXP\n09504000059101;L1;05/06/2030\n09504000059101;L2;31/07/2030\n";
    let expiry = |text: &str, dates| {
        let list = read(text.as_bytes(), &ListReadOptions { dates, ..ListReadOptions::default() }).expect("a list");
        written_day(list.lots[0].expiry.expect("a day"))
    };
    assert_eq!(expiry(text, None), "2030-06-05");
    let open = text.replace("31/07", "01/07");
    let error = first_error(&open, &ListReadOptions::default());
    assert_eq!((error.value("first"), error.value("second")), (Some("2030-05-06"), Some("2030-06-05")));
    assert_eq!(expiry(&open, Some(DateOrder::Dmy)), "2030-06-05");
    assert_eq!(expiry(&open, Some(DateOrder::Mdy)), "2030-05-06");
    assert_eq!(expiry(&open.replace("EXP", "EXP (MM/DD/YYYY)"), None), "2030-05-06");
}

#[test]
fn code_list_yields_scanner_format() {
    let scans = |text: &str| -> Vec<String> {
        let codes = codes(text.as_bytes(), &ListReadOptions::default()).expect("codes");
        codes.into_iter().map(|(_, code)| code).collect()
    };
    assert_eq!(
        scans("(01)09504000059101(21)A1\r\n]d2010950400005910121A2\r\n"),
        ["(01)09504000059101(21)A1", "]d2010950400005910121A2"]
    );
    assert_eq!(scans("No;追溯码\n1;81234567890123456789\n"), ["81234567890123456789"]);
    assert_eq!(scans("GTIN,Lot,Exp,SN\n9504000059101,L1,2030-05,A1\n"), ["]d201095040000591011730053110L1\u{1d}21A1"]);
}

/// Checks lists taken from public bug reports against their expected results.
#[test]
fn lists_of_bug_reports_come_out_right() {
    let Some(folder) = suites::find("../cases/documents") else { return };
    let mut count = 0;
    for (start, expected) in [
        ("h01", &["- HX1", "- HX2"][..]),
        ("h02", &["2030-05-31 HS1", "2030-05-31 HS2"]),
        ("h04", &["- HB1", "- HB2"]),
        ("h06", &["- HC1", "- HC2"]),
        ("h08", &["- HT1", "- HT2"]),
        ("h11", &["- HE1", "- HE2"]),
        ("h10", &[]),
    ] {
        let mut files = fs::read_dir(&folder).expect("the folder").filter_map(Result::ok);
        let file = files.find(|file| file.file_name().to_string_lossy().starts_with(start)).expect(start);
        let bytes = fs::read(file.path()).expect(start);
        let options = if start == "h10" { ListReadOptions::default() } else { serial_options() };
        let list = read(&bytes, &options).unwrap_or_else(|error| panic!("{start}: {error}"));
        let expected: Vec<String> = expected.iter().map(|pack| format!("09504000059101 L1 {pack}")).collect();
        assert_eq!(packs(&list), expected, "{start}");
        if start == "h10" {
            let product = &list.products[0];
            let info = product.info.as_ref().expect("a name");
            assert_eq!(product_text(&product.code), "09504000059125");
            assert_eq!((info.name_en.as_str(), info.strength.as_str()), ("Metformin", "500 mg"));
            assert_eq!(list.notes.iter().map(|note| note.code().as_str()).collect::<Vec<_>>(), ["list.note.no-lot"]);
        }
        count += 1;
    }
    report::ran("lists", count);
}
