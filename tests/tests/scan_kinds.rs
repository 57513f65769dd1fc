//! Expected parse results for real-world codes from pharmacies and hospitals, grouped by kind.

use medproof_core::{
    plain::{ScanInfo, parse_scan},
    scan::MAX_READINGS,
};

/// Formats each possible interpretation of a scan as its product codes, serial and lot.
fn format_readings(scan: &ScanInfo) -> Vec<String> {
    let text = |value: &Option<String>| value.clone().unwrap_or_else(|| "-".into());
    let mut all: Vec<String> = scan
        .readings
        .iter()
        .map(|reading| format!("{} {} {}", reading.products.join("+"), text(&reading.serial), text(&reading.lot)))
        .collect();
    all.sort();
    all
}

#[test]
fn codes_are_read_right() {
    let pack = "1:04012345678901 H7KM30W R118";
    let cases = [
        // Separators that the scanner replaced with text or with another character.
        ("010401234567890121H7KM30W<gs>1729063010R118", pack),
        ("]d2010401234567890121H7KM30WQ5T24V<fnc1>1729063010R118", "1:04012345678901 H7KM30WQ5T24V R118"),
        ("[FNC1]010401234567890121H7KM30W[FNC1]1729063010R118", pack),
        ("\u{fffd}010401234567890121H7KM30W\u{fffd}1729063010R118", pack),
        ("]d2010401234567890121H7KM30W^1729063010R118", pack),
        // Codes as printed and as typed.
        ("(01)04012345678901(21)H7KM30W(17)290630(10)R118", pack),
        ("(01) 04012345678901 (21) H7KM 30W (17) 290630 (10) R118", pack),
        ("（０１）０４０１２３４５６７８９０１（２１）H7KM30W（１０）R118", pack),
        ("(01)4012345678901(21)H7KM30W(10)R118", pack),
        ("(01)04012345678901(21)55120934-(17)290630(10)R118", "1:04012345678901 55120934 R118"),
        // Codes garbled by Caps Lock or by a wrong keyboard layout, which the parser can detect from the text.
        ("]D2010401234567890121h7km30w\u{1d}1729063010r118", pack),
        ("¨d2010401234567890121H7KM30W\u{1d}1729063010R118", pack),
        ("$déà&à'à&é\"'(-è_çà&é&HèK?\"àZ\u{1d}&àR&&_", pack),
        // The pack's EAN-13 barcode was scanned into the same input field, right after the first code.
        ("010401234567890121H7KM30W\u{1d}1729063010R1184012345678901", pack),
        // Other code formats found on packs.
        ("4012345678901", "1:04012345678901 - -"),
        ("]E04012345678901", "1:04012345678901 - -"),
        ("]A0-12345678", "2:12345678 - -"),
        ("9N111234567842\u{1d}1TR118\u{1d}SH7KM30W", "2:12345678 H7KM30W R118"),
        ("https://id.example/01/04012345678901/10/R118/", "1:04012345678901 - R118"),
        // Digits that look like another GS1 application identifier are part of the serial.
        ("]d2010401234567890121KK1LL1004", "1:04012345678901 KK1LL1004 -"),
    ];
    for (code, expected) in cases {
        let scan = parse_scan(code, false);
        assert_eq!(
            (scan.result, format_readings(&scan)),
            ("read", vec![expected.to_string()]),
            "{}",
            code.escape_debug()
        );
    }
    println!("{} codes read", cases.len());
}

#[test]
fn codes_with_several_readings_keep_the_right_one() {
    let cases = [
        ("]d20104012345678901172906301 0R11821H7KM30W", "1:04012345678901 H7KM30W R118"),
        ("0104012345678901172906301 0R11821H7KM30W", "1:04012345678901 H7KM30W R118"),
        ("010401234567890121H7KM30WQ5T24V0291729063010R118", "1:04012345678901 H7KM30WQ5T24V R118"),
        ("010401234567890121H7KM30WQ5T24V_1729063010R118", "1:04012345678901 H7KM30WQ5T24V R118"),
        ("010401234567890121h7km30w\u{1d}1729063010r118", "1:04012345678901 H7KM30W R118"),
        ("010401234567890121HZKM30W\u{1d}1729063010R118", "1:04012345678901 HYKM30W R118"),
        ("+d2010401234567890121HZKM30W\u{1d}1729063010R118", "1:04012345678901 HYKM30W R118"),
        ("+d2010401234567890121HZKM30W\u{1d}1729063010R118", "1:04012345678901 HZKM30W R118"),
    ];
    for (code, expected) in cases {
        // The spaces only make application identifier 10 easier to spot in this test.
        let scan = parse_scan(&code.replace(' ', ""), false);
        assert!((2..=MAX_READINGS).contains(&scan.readings.len()), "{}: {scan:?}", code.escape_debug());
        assert!(format_readings(&scan).iter().any(|named| named == expected), "{}: {scan:?}", code.escape_debug());
    }
    println!("{} codes with several readings", cases.len());
}

#[test]
fn refusals_say_what_to_do() {
    let cases = [
        ("010401234567890121H7010401234567890121H8", "two-scans"),
        ("]d2010401234567890121H7KM30W]d2010401234567890121H7KM31W", "two-scans"),
        ("1729063010R118", "no-product"),
        ("]d21729063010R118", "no-product"),
        ("ъв2010401234567890121Р7ЛЬ30Ц", "keyboard"),
        ("010401234567890121Η7ΚΜ30Σ", "keyboard"),
        ("010401234567890110R1182400072405225161240007240522516", "separator-lost"),
        ("[)>069N1112345678421TR118SH7KM30W", "separator-lost"),
        ("]A00K3WX9", "code-32"),
        ("https://id.example/01/04012345678901/21/H7KM30W/10/R118", "link-order"),
        ("]d201401234567890121H7KM30W", "check-digit"),
    ];
    for (code, expected) in cases {
        let scan = parse_scan(code, false);
        let expected = format!("identifier.scan.{expected}");
        assert_eq!(scan.code, Some(expected.as_str()), "{}: {scan:?}", code.escape_debug());
    }
    println!("{} codes refused", cases.len());
}
