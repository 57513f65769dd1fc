//! Test vectors for codes in typed or pasted text, and for case labels.

/// A test case, as (name, scanned text, expected result in strict mode, expected result in tolerant mode).
type ParseCase = (&'static str, String, &'static str, &'static str);

const READ: &str = "read";
const NO_SYMBOLOGY: &str = "identifier.scan.no-symbology";
const NO_KEY: &str = "identifier.scan.no-key";
const LABELS: &str = "identifier.scan.labels";
const LENGTH: &str = "identifier.scan.trace-code-length";
const TWO_SCANS: &str = "identifier.scan.two-scans";
const TRACE: &str = "81234560000000000017";

pub(super) fn texts(g: &str) -> Vec<ParseCase> {
    let typed =
        trace_codes().into_iter().chain(labelled(g)).map(|(name, text, result)| (name, text, NO_SYMBOLOGY, result));
    let pairing = "identifier.scan.pairing";
    typed
        .chain([
            ("trace-in-a-query", format!("https://a.example/query?code={TRACE}&t=20260101"), NO_KEY, READ),
            ("trace-in-a-path", format!("]Q1https://a.example/c/{TRACE}"), NO_KEY, READ),
            ("trace-escaped", format!("https://a.example?to=%2Fq%3Fcode%3D{TRACE}"), NO_KEY, READ),
            ("serial-in-a-link", format!("https://a.example/v?gtin={g}&sn={TRACE}"), NO_KEY, NO_KEY),
            ("order-in-a-link", "https://a.example/o?id=20260101000000000017".into(), NO_KEY, NO_KEY),
            ("short-link", "https://a.example/U/bbbbcdef7k".into(), NO_KEY, NO_KEY),
            ("case-contents", format!("]C102{g}172911303712\u{1d}10R8C4"), pairing, READ),
            ("case-contents-and-serial", format!("]C102{g}3712\u{1d}21K7"), pairing, READ),
            ("case-contents-and-sscc", format!("]C10000614141123456789002{g}3712"), READ, READ),
        ])
        .collect()
}

fn trace_codes() -> Vec<(&'static str, String, &'static str)> {
    vec![
        ("groups", "81234 56000 00000 00017".into(), READ),
        ("groups-with-dashes", "8123456-000000000-0017".into(), READ),
        ("groups-with-no-break-spaces", "81234\u{a0}56000\u{a0}00000\u{2009}00017".into(), READ),
        ("groups-of-an-sscc", "00 0 0614141 123456789 0".into(), "ambiguous"),
        ("groups-too-short", "81234 56000 00000 0017".into(), LENGTH),
        ("trace-too-long", format!("{TRACE}1"), LENGTH),
        ("two-trace-codes", format!("{TRACE}\n81234560000000000025"), TWO_SCANS),
        ("trace-behind-its-label", format!("药品追溯码：{TRACE}，请核对"), READ),
        ("trace-in-groups-behind-a-label", "【追溯码】81234 56000 00000 00017【批号】2501".into(), READ),
        ("trace-in-two-parts", "药品标识码：8123456 序列号：0000000000017".into(), READ),
        ("trace-behind-another-label", format!("Code: {TRACE}."), READ),
        ("trace-too-short-behind-a-label", "追溯码：8123456000000000017".into(), LENGTH),
        ("two-trace-codes-in-a-text", format!("追溯码：{TRACE}\n和 81234560000000000025"), TWO_SCANS),
        ("chinese-text", "订单号2026010112345678".into(), "identifier.scan.not-a-medicine-code"),
    ]
}

fn labelled(g: &str) -> Vec<(&'static str, String, &'static str)> {
    vec![
        ("labels", format!("PC: {g} SN: KT47UM Lot: R8C4 EXP: 11/2029"), READ),
        ("labels-without-colons", format!("GTIN (01) {g}\nS/N KT47UM\nLOT NO. R8C4\nEXP 2029-11-30"), READ),
        ("labels-in-chinese", format!("商品条码：{g}，生产批号：R8C4，有效期至：2029年11月30日"), READ),
        (
            "labels-of-india",
            format!("UPIC: {g}; Name: X; B.No. R8C4,Licence:7; Mfg. date: 2026; Exp. date: NOV.29"),
            READ,
        ),
        ("labels-and-a-written-date", format!("PC: {g}, Date of expiry: Nov 30, 2029"), READ),
        ("labels-and-two-days", format!("PC: {g} EXP: 05/06/2029"), "ambiguous"),
        ("labels-and-no-day", format!("PC: {g} EXP: 112029"), LABELS),
        ("labels-and-more-words", format!("PC: {g} Lot: R8C4 made in Example"), LABELS),
        ("labels-and-no-value", format!("PC: {g} SN: Lot: R8C4"), LABELS),
        ("labels-twice", format!("PC: {g} SN: KT47UM SN: KT47UX"), LABELS),
        ("labels-and-a-ppn", "PC: 111234567842 SN: KT47UM".into(), LABELS),
        ("labels-and-a-wrong-digit", "PC: 09504000059102 SN: KT47UM".into(), "identifier.scan.check-digit"),
        ("labels-without-product", format!("SN: {TRACE} Lot: R8C4"), "identifier.scan.no-product"),
        ("brackets-behind-a-label", format!("追溯码：(01){g}(21)KT47UM"), READ),
    ]
}
