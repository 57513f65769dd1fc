//! Tests encoding detection on one-row lists in Chinese and Western encodings. Such short files give the detector
//! little to work with.

use encoding_rs::{GB18030, UTF_8, WINDOWS_1252};
use medproof_lists::{ListReadOptions, ParsedList, read};
use medproof_tests::report;

/// Returns the demo medicines: English name, Chinese name, code and form.
fn medicines() -> impl Iterator<Item = [&'static str; 4]> {
    let rows = include_str!("../../demo/src/medicines.csv").lines().skip(1);
    rows.map(|row| row.splitn(4, ',').collect::<Vec<_>>().try_into().expect("four columns"))
}

/// Names with non-ASCII letters.
const WESTERN: [&str; 12] = [
    "Paracétamol",
    "Acétylsalicylique",
    "Präparat",
    "Müller",
    "Weißdorn",
    "Señor",
    "Crème",
    "Flúor",
    "Ácido",
    "20 µg",
    "½ Tablette",
    "Kühl – 2 °C",
];

fn name(bytes: &[u8]) -> String {
    let list: ParsedList = read(bytes, &ListReadOptions::default()).expect("a list");
    assert_eq!((list.faults, list.packs.len()), (Vec::new(), 1));
    list.products[0].info.as_ref().expect("a name").name_zh.clone()
}

#[test]
fn one_name_is_enough_to_tell_its_encoding() {
    let (mut count, mut wrong) = (0, Vec::new());
    let mut check = |encoding: &'static encoding_rs::Encoding, medicine: &str, headings: &str| {
        let text = format!("{headings}\r\n9504000059101;{medicine};L1;2030-05-31;A1\r\n");
        let found = name(&encoding.encode(&text).0);
        count += 1;
        if found != medicine {
            wrong.push(format!("{} {medicine}: {found}", encoding.name()));
        }
    };
    for [english, chinese, ..] in medicines() {
        check(GB18030, chinese, "GTIN;Name;Lot;EXP;Serial");
        check(GB18030, chinese, "商品条码;药品名称;批号;有效期至;序列号");
        check(GB18030, english, "商品条码;药品名称;批号;有效期至;序列号");
    }
    for medicine in WESTERN {
        check(WINDOWS_1252, medicine, "GTIN;Name;Lot;EXP;Serial");
        check(UTF_8, medicine, "GTIN;Name;Lot;EXP;Serial");
    }
    for medicine in ["Парацетамол", "Παρακεταμόλη", "باراسيتامول", "阿司匹林"] {
        check(UTF_8, medicine, "GTIN;Name;Lot;EXP;Serial");
    }
    let apple = "GTIN;Name;Lot;EXP;Serial\r9504000059101;Franc\u{327}ais e\u{301};L1;2030-05-31;A1\r";
    assert_eq!(name(apple.as_bytes()), "Français é");
    println!("{count} lists of one row, {} misread: {wrong:#?}", wrong.len());
    assert!(wrong.is_empty());
    report::ran("lists of one row", count);
}
