//! Tests codes in typed or pasted text, case labels, and scans from other keyboard layouts.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "tests")]

use medproof_core::{
    plain::{parse_scan, scan_codes},
    scan::{ParseMode, Scan, parse},
};
use medproof_tests::{report, rng::Rng, suites};
use serde_json::Value;
use std::fs;

const GTIN: &str = "09504000059101";
const TRACE: &str = "89999010000000011234";

/// Returns the elements of each reading, or the reason for the refusal.
fn read(text: &str) -> Vec<String> {
    let readings = match parse(text, ParseMode::Tolerant) {
        Scan::Read(reading) => vec![reading],
        Scan::Ambiguous(readings) => readings,
        _ => return vec![parse_scan(text, false).code.unwrap().replace("identifier.scan.", "")],
    };
    let elements = |reading: &medproof_core::scan::ScanInterpretation| {
        reading.elements.iter().map(|element| format!("({}){}", element.label.as_str(), element.value)).collect()
    };
    readings.iter().map(elements).collect()
}

#[test]
fn a_trace_code_is_found_in_groups_text_and_links() {
    for text in [
        "89999 01000 00000 11234".to_owned(),
        "8999901-000000001-1234".to_owned(),
        "８９９９９　０１０００　０００００　１１２３４".to_owned(),
        format!("药品追溯码：{TRACE}"),
        format!("药品名称：示例胶囊\n追溯码 {TRACE}\n批号：350301\n有效期：24个月"),
        "Trace code: 89999 01000 00000 11234".to_owned(),
        "药品标识码：8999901 序列号：0000000011234".to_owned(),
        format!("1. {TRACE} 示例胶囊"),
        format!("https://trace.example.cn/query?code={TRACE}"),
        format!("https://trace.example.cn/#/查询/{TRACE}"),
    ] {
        assert_eq!(read(&text), [format!("(){TRACE}")], "{text}");
        assert_eq!(scan_codes(&text), [format!("]C0{TRACE}")], "{text}");
    }
}

#[test]
fn labelled_text_gives_the_printed_values() {
    for (text, expected) in [
        ("PC: # SN: AB12 Lot: L1 EXP: 05/2035", "(21)AB12(10)L1(17)350500"),
        ("EXP 2035-05-31\r\nLOT LOT-1\r\nSN 1234 5678\r\nGTIN #", "(21)12345678(10)LOT-1(17)350531"),
        ("Unique product identification code: #;\nBatch no.: L1; Date of expiry: MAY.2035", "(10)L1(17)350500"),
        ("UPIC:#,Batch size:500,Batch:L1,Licence:77,Exp:May 31, 2035", "(10)L1(17)350531"),
        ("PC # SN A;B,C Ch.-B. L1 verw. bis 31.05.2035", "(21)A;B,C(10)L1(17)350531"),
        ("商品条码：#，序列号：AB12，批号：L1，有效期至：2035年5月", "(21)AB12(10)L1(17)350500"),
    ] {
        assert_eq!(read(&text.replace('#', GTIN)), [format!("(01){GTIN}{expected}")], "{text}");
    }
    let days = ["350605", "350506"].map(|day| format!("(01){GTIN}(17){day}"));
    assert_eq!(read(&format!("PC: {GTIN} EXP: 05/06/2035")), days);
}

#[test]
fn a_case_label_names_the_lot_inside_and_never_a_pack() {
    for text in [format!("]C102{GTIN}173505313712\u{1d}10L1"), format!("(02){GTIN}(37)12(10)L1(21)7")] {
        let reading = parse_scan(&text, false).readings.remove(0);
        assert_eq!(
            (reading.products, reading.lot, reading.serial),
            (vec![format!("1:{GTIN}")], Some("L1".into()), None)
        );
    }
}

#[test]
fn refusals_name_the_cause() {
    for (text, cause) in [
        ("89999 01000 00000 1123", "trace-code-length"),
        ("药品追溯码：899990100000000112345", "trace-code-length"),
        ("https://a.example/?a=89999010000000011234&b=89999010000000021234", "two-scans"),
        ("https://a.example/v?gtin=09504000059101&sn=89999010000000011234", "no-key"),
        ("https://verify.example.in/U/bbbbcdef7k", "no-key"),
        ("https://id.gs1.org/ARFRJydaKA", "compressed-link"),
        ("PC: 09504000059101 SN: AB12 CD34", "labels"),
        ("PC: 09504000059101 SN: ABé12", "bad-value"),
        ("PC: 09504000059101 EXP: soon", "labels"),
        ("Lot: L1 EXP: 05/2035", "no-product"),
        ("生产日期20260301", "not-a-medicine-code"),
        ("Commande numéro 12345678", "not-a-medicine-code"),
        ("]dč0ą0čįą99ą9ėėčūęįčąAB\u{1d}ą0L", "keyboard"),
        ("*d2010950400005910121AB12", "keyboard"),
    ] {
        assert_eq!(read(text), [cause], "{text}");
    }
}

#[test]
fn both_places_of_y_and_z_are_offered() {
    for text in ["úd2ö1ö95ö4öööö591ö121AY1z", ")děé+éířéčééééří+é+ě+AY+z", "ädľé+éíťéčééééťí+é+ľ+AY+z"]
    {
        assert_eq!(read(text), ["AZ1y", "AY1z"].map(|serial| format!("(01){GTIN}(21){serial}")), "{text}");
    }
}

#[test]
fn no_keyboard_gives_only_a_wrong_pack() {
    let Some(path) = suites::find("gs1/keyboard_layouts.json") else { return };
    let suite: Value = serde_json::from_slice(&fs::read(path).unwrap()).unwrap();
    let layouts = suite["layouts"].as_object().unwrap();
    let (mut count, mut valid_as_typed) = (0, Vec::new());
    for (layout, scans) in layouts.iter().filter(|(layout, _)| !layout.contains("Deadkey")) {
        for (name, text) in scans.as_object().unwrap().iter().filter(|(name, _)| name.starts_with("Barcode")) {
            let (text, expected) = (text.as_str().unwrap(), read(layouts["Us"][name].as_str().unwrap()).remove(0));
            count += 1;
            if matches!(parse(text, ParseMode::Tolerant), Scan::Unreadable(_)) || read(text).contains(&expected) {
                continue;
            }
            assert!(matches!(parse(text, ParseMode::Strict), Scan::Read(_)), "{layout} {name}: {:?}", read(text));
            valid_as_typed.push(layout.as_str());
        }
    }
    assert_eq!(valid_as_typed, ["Greek319Latin"; 3]);
    report::ran("packs typed on other keyboards", count);
}

#[test]
fn mutated_text_never_panics_or_invents_a_value() {
    let sample = format!("PC: {GTIN}; SN: AB12, Lot no. L1 (批号)L1 EXP: 2035年5月 追溯码：{TRACE} https://a/?c=%38");
    let (sample, mut rng, mut read) = (sample.chars().collect::<Vec<_>>(), Rng(39), 0);
    for _ in 0..5_000 {
        let mut pick = |bound: usize| rng.below(bound as u64) as usize;
        let mut text = sample[..pick(sample.len())].to_vec();
        for _ in 0..pick(4) {
            text.insert(pick(text.len() + 1), sample[pick(sample.len())]);
        }
        let text: String = text.into_iter().collect();
        let Scan::Read(reading) = parse(&text, ParseMode::Tolerant) else { continue };
        read += 1;
        for element in reading.elements.iter().filter(|element| !matches!(element.label.as_str(), "01" | "17")) {
            assert!(text.replace('：', ":").replace(' ', "").contains(element.value), "{text}: {reading:?}");
        }
        assert!(reading.code().is_some(), "{text}");
    }
    assert!(read > 500, "{read}");
}
