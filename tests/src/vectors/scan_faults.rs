//! Test vectors for codes that were altered by a scanner, a keyboard layout or manual typing.

use medproof_core::scan::write::with_check_digit;

/// A test case, as (name, scanned text, expected result in strict mode, expected result in tolerant mode).
type ParseCase = (&'static str, String, &'static str, &'static str);

pub(super) fn texts(g: &str) -> Vec<ParseCase> {
    let mut texts = separators(g);
    texts.extend(keyboards(g));
    texts.extend(printed(g));
    texts.extend(other_codes(g));
    texts
}

const GS: &str = "\u{1d}";
const READ: &str = "read";
const AMBIGUOUS: &str = "ambiguous";
const NO_SYMBOLOGY: &str = "identifier.scan.no-symbology";
const NOT_MEDICINE: &str = "identifier.scan.not-a-medicine-code";
const BAD_VALUE: &str = "identifier.scan.bad-value";
const SEPARATOR_LOST: &str = "identifier.scan.separator-lost";
const TWO_SCANS: &str = "identifier.scan.two-scans";
const KEYBOARD: &str = "identifier.scan.keyboard";
const CODE_32: &str = "identifier.scan.code-32";

fn separators(g: &str) -> Vec<ParseCase> {
    let with = |mark: &str| format!("]d201{g}21KT47UM3QWP52{mark}1729113010R8C4");
    let plain = |mark: &str| format!("01{g}21KT47UM3QWP52{mark}1729113010R8C4");
    vec![
        ("name-in-small-letters", with("<gs>"), BAD_VALUE, READ),
        ("name-of-the-function", with("{Fnc1}"), BAD_VALUE, READ),
        ("name-as-percent-code", with("%1d"), BAD_VALUE, READ),
        ("name-as-entity", with("&#29;"), BAD_VALUE, READ),
        ("name-before-the-code", format!("[FNC1]{}", plain("[FNC1]")), NO_SYMBOLOGY, READ),
        ("picture-of-no-character", format!("\u{fffd}{}", plain("\u{fffd}")), NO_SYMBOLOGY, READ),
        ("picture-of-old-screens", with("\u{2194}"), BAD_VALUE, READ),
        ("number-of-the-character", with("029"), BAD_VALUE, AMBIGUOUS),
        ("low-line-as-separator", with("_"), BAD_VALUE, AMBIGUOUS),
        ("low-lines-as-separators", format!("]d201{g}10R8C4_21KT47UM3QWP52_17291130"), BAD_VALUE, AMBIGUOUS),
        ("lost-marked", format!("]d201{g}1729113010R8C421KT47UM"), READ, AMBIGUOUS),
        ("lost-and-product-last", format!("21KT47UM1729113010R8C401{g}"), NO_SYMBOLOGY, AMBIGUOUS),
        ("lost-before-others", format!("]d201{g}10R8C4{}30120", "2400072405".repeat(2)), BAD_VALUE, SEPARATOR_LOST),
        ("lost-in-an-envelope", "[)>069N1112345678421TR8C4D291100SKT47UM".into(), NO_SYMBOLOGY, SEPARATOR_LOST),
        ("ten-in-a-serial", format!("]d201{g}21KT4108"), READ, READ),
        ("patient-behind-a-name", format!("]d201{g}21KT<GS>7253X"), READ, "identifier.scan.patient-data"),
    ]
}

fn keyboards(g: &str) -> Vec<ParseCase> {
    vec![
        ("caps-lock-without-mark", format!("01{g}21kt47um{GS}10r8c4{GS}17291130"), NO_SYMBOLOGY, AMBIGUOUS),
        ("caps-lock-in-a-link", format!("HTTPS://ID.EXAMPLE/01/{g}/21/kt47"), READ, AMBIGUOUS),
        ("capitals-in-a-link", format!("HTTPS://ID.EXAMPLE/01/{g}/21/KT47"), READ, READ),
        ("small-host-in-a-link", format!("HTTPS://id.example/01/{g}/21/kt47"), READ, READ),
        ("y-without-mark", format!("01{g}21KY47UM{GS}10R8C4{GS}17291130"), NO_SYMBOLOGY, AMBIGUOUS),
        ("y-with-a-bar", format!("01{g}21KY47UM|10R8C4"), NO_SYMBOLOGY, AMBIGUOUS),
        ("slash-without-mark", format!("01{g}21K/47UM{GS}10R8C4{GS}17291130"), NO_SYMBOLOGY, AMBIGUOUS),
        ("plus-and-y", format!("+d201{g}21KY47UM{GS}10R8C4"), NO_SYMBOLOGY, AMBIGUOUS),
        ("nordic", format!("¨d201{g}21KT47UM{GS}10R8C4"), NO_SYMBOLOGY, READ),
        ("swiss", format!("¨d201{g}21KY'7UM{GS}10R8C4"), NO_SYMBOLOGY, READ),
        ("turkish", format!("üd201{g}21Kı47UM{GS}10R8C4"), NO_SYMBOLOGY, READ),
        ("hungarian", format!("úd2{}", format!("01{g}21KY47UM").replace('0', "ö")), NO_SYMBOLOGY, AMBIGUOUS),
        ("czech", ")ě=".into(), NO_SYMBOLOGY, NOT_MEDICINE),
        ("czech-with-y", ")děé+éířéčééééří+é+ě+KYč".into(), NO_SYMBOLOGY, AMBIGUOUS),
        ("dutch", format!("*d201{g}21KT47UM"), NO_SYMBOLOGY, KEYBOARD),
        ("greek", format!("]δ201{g}21ΚΤ47ΘΜ"), "identifier.scan.symbology", KEYBOARD),
        ("cyrillic", format!("ъв201{g}21ЛЕ47ГЬ{GS}10К8С4"), NO_SYMBOLOGY, KEYBOARD),
        ("greek-without-mark", format!("01{g}21ΚΤ47ΘΜ{GS}10Ρ8Ψ4"), NO_SYMBOLOGY, KEYBOARD),
    ]
}

fn printed(g: &str) -> Vec<ParseCase> {
    let short = g.trim_start_matches('0');
    let full_width: String = format!("(01){g}(21)KT47UM(17)291130(10)R8C4")
        .chars()
        .map(|c| char::from_u32(c as u32 + 0xfee0).expect("a character"))
        .collect();
    vec![
        ("brackets", format!("(01){g}(21)KT47UM(17)291130(10)R8C4"), READ, READ),
        ("brackets-with-blanks", format!("(01) {g} (21) KT47 UM ( 17 ) 291130\n(10) R8C4"), BAD_VALUE, READ),
        ("brackets-of-full-width", full_width, NO_SYMBOLOGY, READ),
        ("brackets-of-chinese-text", format!("【01】{g}【21】KT47UM"), NO_SYMBOLOGY, READ),
        ("brackets-that-are-square", format!("[01]{g}[21]KT47UM"), NO_SYMBOLOGY, READ),
        ("brackets-behind-a-mark", format!("]d2(01){g}(21)KT47UM"), NOT_MEDICINE, READ),
        ("brackets-in-a-serial", format!("(01){g}(21)K(T)(9)4\\(10)7(10)R8C4"), READ, READ),
        ("brackets-and-separators", format!("(01){g}(21)KT47UM{GS}(10)R8C4{GS}"), BAD_VALUE, READ),
        ("brackets-and-a-dash", format!("(01){g}(21)KT47UM-(10)R8C4"), READ, AMBIGUOUS),
        ("brackets-and-a-dash-behind-digits", format!("(01){g}(21)4078876651-(10)R8C4"), BAD_VALUE, READ),
        ("brackets-in-small-letters", format!("(01){g}(21)kt47um(10)r8c4"), READ, AMBIGUOUS),
        ("brackets-in-mixed-letters", format!("(01){g}(21)Kt47um(10)r8c4"), READ, READ),
        ("brackets-and-a-short-gtin", format!("(01){short}(21)KT47UM"), BAD_VALUE, READ),
        (
            "brackets-and-a-wrong-short-gtin",
            "(01)9504000059102(21)KT47UM".into(),
            BAD_VALUE,
            "identifier.scan.check-digit",
        ),
        ("brackets-unknown", format!("(05){g}(21)KT47UM"), "identifier.scan.unknown-ai", "identifier.scan.unknown-ai"),
        (
            "brackets-of-a-patient",
            "(8018)123456789012345675".into(),
            "identifier.scan.patient-data",
            "identifier.scan.patient-data",
        ),
    ]
}

fn other_codes(g: &str) -> Vec<ParseCase> {
    let ean = &g[1..];
    let outer = with_check_digit(&format!("1{}", &g[1..13])).expect("13 digits");
    let pack = format!("01{g}21KT47UM{GS}1729113010R8C4");
    vec![
        ("ean-behind", format!("{pack}{ean}"), NO_SYMBOLOGY, READ),
        ("ean-behind-a-line", format!("{pack}\r\n{ean}\r\n"), NO_SYMBOLOGY, READ),
        ("ean-behind-a-zero", format!("01{g}21KT47UM{GS}1729113010R80{ean}"), NO_SYMBOLOGY, READ),
        ("ean-behind-marked", format!("]d2{pack}]E0{ean}"), BAD_VALUE, READ),
        ("ean-behind-a-mark", format!("]d2{pack}{ean}"), READ, AMBIGUOUS),
        ("ean-before", format!("{ean}{pack}"), NO_SYMBOLOGY, READ),
        ("ean-before-marked", format!("]E0{ean}]d2{pack}"), BAD_VALUE, READ),
        ("ean-of-an-outer-pack", format!("01{outer}21KT47UM{GS}10R8C4{ean}"), NO_SYMBOLOGY, READ),
        ("ean-as-a-serial", format!("01{g}21{ean}"), NO_SYMBOLOGY, READ),
        ("two-packs", format!("01{g}21KT47UM01{g}21KT47UX"), NO_SYMBOLOGY, TWO_SCANS),
        ("two-marked", format!("]d2{pack}]d2{pack}"), BAD_VALUE, TWO_SCANS),
        ("two-eans", format!("{ean}{ean}"), NO_SYMBOLOGY, TWO_SCANS),
        ("lot-and-expiry-alone", "1729113010R8C4".into(), NO_SYMBOLOGY, "identifier.scan.no-product"),
        ("pzn-in-code-39", "]A0-12345678".into(), NOT_MEDICINE, READ),
        ("pzn-of-seven-digits", "-2345674".into(), NO_SYMBOLOGY, ""),
        ("pzn-as-printed", "PZN - 12345678".into(), NO_SYMBOLOGY, READ),
        ("pzn-with-a-wrong-digit", "]A0-12345679".into(), NOT_MEDICINE, "identifier.scan.check-digit"),
        ("code-32", "]A01P4GS7".into(), NOT_MEDICINE, CODE_32),
        ("code-32-as-printed", "A045183926".into(), NO_SYMBOLOGY, CODE_32),
        ("bare-gtin-8", "96385074".into(), NO_SYMBOLOGY, READ),
        ("envelope-without-head", format!("9N111234567842{GS}1TR8C4{GS}D291100{GS}SKT47UM"), NO_SYMBOLOGY, READ),
        ("link-in-the-wrong-order", format!("https://a/01/{g}/21/KT/10/R8"), LINK_ORDER, LINK_ORDER),
        ("link-with-a-slash-behind", format!("https://a/01/{g}/10/R8/"), LINK_FAULT, READ),
    ]
}

const LINK_ORDER: &str = "identifier.scan.link-order";
const LINK_FAULT: &str = "identifier.scan.no-key";
