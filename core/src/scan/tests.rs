//! Scan parser tests: notations, damaged scans and errors.

use super::{
    CryptoTailStatus, ParseMode, Scan, ScanError, ScanInterpretation, ScanNotation, ScanRepair, ScanTarget, keyboard,
    parse, write,
};
use crate::identity::{Day, ProductCode, ProductCodeScheme};
use std::{format, string::String, string::ToString, vec, vec::Vec};

const GS: &str = "\u{1d}";

fn read(text: &str, mode: ParseMode) -> ScanInterpretation {
    match parse(text, mode) {
        Scan::Read(reading) => reading,
        other => panic!("`{text}`: {other:?}"),
    }
}

fn error(text: &str, mode: ParseMode) -> ScanError {
    match parse(text, mode) {
        Scan::Unreadable(error) => error,
        other => panic!("`{text}`: {other:?}"),
    }
}

fn ambiguous(text: &str) -> Vec<ScanInterpretation> {
    match parse(text, ParseMode::Tolerant) {
        Scan::Ambiguous(readings) => readings,
        other => panic!("`{text}`: {other:?}"),
    }
}

/// Returns the scheme, code and serial of every identity of a pack.
fn packs(reading: &ScanInterpretation) -> Vec<(ProductCodeScheme, &str, &str)> {
    let ScanTarget::Pack(packs) = &reading.target else { panic!("{:?}", reading.target) };
    packs.iter().map(|pack| (pack.product.scheme(), pack.product.code(), pack.serial.as_str())).collect()
}

fn repairs(reading: &ScanInterpretation) -> Vec<ScanRepair> {
    reading.repairs.iter().collect()
}

fn lot(reading: &ScanInterpretation) -> Option<&str> {
    reading.lot.as_ref().map(|lot| lot.as_str())
}

#[test]
fn one_pack_in_every_notation() {
    let scans = [
        ("]d2010950400005910121A/1\u{1d}17280500101234567p", ScanNotation::ElementString),
        ("]C1172805001012345\u{1d}010950400005910121A/1", ScanNotation::ElementString),
        ("]d1[)>\u{1e}05\u{1d}010950400005910121A/1\u{1d}1728050010L\u{1e}\u{4}", ScanNotation::ElementString),
        ("https://id.gs1.org/01/09504000059101/10/L/21/A%2F1?17=280500", ScanNotation::DigitalLink),
        (
            "]Q1HTTPS://EXAMPLE.COM/some/stem/01/09504000059101/21/A%2f1?17=280500&lang=zh#top",
            ScanNotation::DigitalLink,
        ),
    ];
    for (scan, form) in scans {
        let reading = read(scan, ParseMode::Strict);
        assert_eq!(reading.form, form);
        assert_eq!(packs(&reading), [(ProductCodeScheme::Gtin, "09504000059101", "A/1")], "{scan}");
        assert_eq!(reading.expiry, Day::from_date(2028, 5, 31), "{scan}");
        assert!(reading.repairs.is_empty());
        assert_eq!(read(scan, ParseMode::Tolerant), reading);
    }
    let urn = read("URN:epc:id:sgtin:950400.0005910.A:1.%22", ParseMode::Strict);
    assert_eq!(packs(&urn), [(ProductCodeScheme::Gtin, "09504000059101", "A:1.\"")]);
    let urn = read("urn:epc:id:sgtin:950400.0005910.A%2F1", ParseMode::Strict);
    assert_eq!(packs(&urn), [(ProductCodeScheme::Gtin, "09504000059101", "A/1")]);
}

#[test]
fn ppn_ntin_and_pzn_give_the_same_identity() {
    let ppn = "[)>\u{1e}06\u{1d}9N111234567842\u{1d}1TLOT1\u{1d}D271200\u{1d}SABC\u{1e}\u{4}";
    let reading = read(ppn, ParseMode::Strict);
    assert_eq!(reading.form, ScanNotation::IfaPpn);
    assert_eq!(packs(&reading), [(ProductCodeScheme::Pzn, "12345678", "ABC")]);
    assert_eq!((lot(&reading), reading.expiry), (Some("LOT1"), Day::from_date(2027, 12, 31)));
    let ntin = write::with_check_digit("0415012345678").unwrap_or_default();
    let element = read(&format!("]d201{ntin}21ABC{GS}71012345678"), ParseMode::Strict);
    assert_eq!(packs(&element), packs(&reading));
    let both = ppn.replace("\u{1d}1T", &format!("\u{1d}8P{ntin}\u{1d}1T"));
    assert_eq!(packs(&read(&both, ParseMode::Strict)), packs(&reading));
    assert_eq!(error(&ppn.replace("7842", "7843"), ParseMode::Tolerant), ScanError::CheckDigit);
    assert_eq!(error(&ppn.replace("\u{1e}\u{4}", ""), ParseMode::Strict), ScanError::Envelope);
    assert_eq!(repairs(&read(&ppn.replace("\u{1e}\u{4}", ""), ParseMode::Tolerant)), [ScanRepair::EnvelopeEnd]);
    assert_eq!(error("[)>\u{1e}07\u{1d}x\u{1e}\u{4}", ParseMode::Tolerant), ScanError::Envelope);
    assert_eq!(error("[)>\u{1e}06\u{1d}1TX\u{1e}\u{4}", ParseMode::Strict), ScanError::NoKey);
    assert_eq!(error("[)>\u{1e}06\u{1d}9N111234567842\u{1d}D2712\u{1e}\u{4}", ParseMode::Strict), ScanError::BadValue);
}

#[test]
fn national_codes_accompany_the_gtin() {
    let reading = read("]d20109504000059101715614140567890\u{1d}7101234\u{1d}21S1", ParseMode::Strict);
    assert_eq!(
        packs(&reading),
        [(ProductCodeScheme::Gtin, "09504000059101", "S1"), (ProductCodeScheme::National, "US614140567890", "S1")]
    );
    for (ai, country) in [("711", "FR"), ("712", "ES"), ("713", "BR"), ("714", "PT"), ("716", "IT"), ("717", "CR")] {
        let reading = read(&format!("]d20109504000059101{ai}12345"), ParseMode::Strict);
        let ScanTarget::Product(products) = reading.target else { panic!("{ai}") };
        assert_eq!(
            products[1],
            ProductCode::new(ProductCodeScheme::National, &format!("{country}12345")).expect("a code")
        );
    }
    let five = "]d201095040000591017111\u{1d}7121\u{1d}7131\u{1d}7141";
    assert_eq!(error(five, ParseMode::Strict), ScanError::TooManyCodes);
    let link = read("https://a.example/01/09504000059101/21/S?711=3400934567890", ParseMode::Strict);
    assert_eq!(packs(&link), [(ProductCodeScheme::Gtin, "09504000059101", "S")], "a query identifies nothing");
}

#[test]
fn levels() {
    let lots = [
        "]d2010950400005910110L1",
        "urn:epc:class:lgtin:950400.0005910.L1",
        "https://a.example/01/09504000059101/10/L1",
    ];
    for scan in lots {
        let ScanTarget::Lot { products, lot } = read(scan, ParseMode::Strict).target else { panic!("{scan}") };
        assert_eq!((products[0].code(), lot.as_str()), ("09504000059101", "L1"));
    }
    for scan in ["]E09504000059101", "]d20109504000059101", "urn:epc:idpat:sgtin:950400.0005910.*", "]I109504000059101"]
    {
        assert!(matches!(read(scan, ParseMode::Strict).target, ScanTarget::Product(_)), "{scan}");
    }
    for scan in
        ["]C100006141411234567890", "urn:epc:id:sscc:0614141.0123456789", "https://a.example/00/006141411234567890"]
    {
        let ScanTarget::Unit(sscc) = read(scan, ParseMode::Strict).target else { panic!("{scan}") };
        assert_eq!(sscc.digits(), "006141411234567890");
    }
    let composite = read("]E09504000059101|]e010L\u{1d}17280101", ParseMode::Strict);
    assert!(matches!(composite.target, ScanTarget::Lot { .. }));
    assert_eq!(error("]C1000061414112345678900109504000059101", ParseMode::Tolerant), ScanError::TwoKeys);
}

#[test]
fn trace_codes_can_be_ambiguous() {
    let code = "81234567890123456789";
    for scan in [format!("]C0{code}"), format!("]d1{code}")] {
        let reading = read(&scan, ParseMode::Strict);
        assert_eq!(
            (reading.form, packs(&reading)),
            (ScanNotation::ChinaTrace, vec![(ProductCodeScheme::China, "8123456", "7890123456789")])
        );
    }
    assert_eq!(error(code, ParseMode::Strict), ScanError::NoSymbology);
    assert_eq!(read(code, ParseMode::Tolerant).form, ScanNotation::ChinaTrace);
    // These GS1 element strings are 20 characters long, so each could also be a Chinese trace code.
    for double in ["00006141411234567890", "01095040000591012001", "010950400005910121AB"] {
        let forms: Vec<ScanNotation> = ambiguous(double).iter().map(|reading| reading.form).collect();
        assert_eq!(forms, [ScanNotation::ElementString, ScanNotation::ChinaTrace], "{double}");
        assert_eq!(read(&format!("]C1{double}"), ParseMode::Tolerant).form, ScanNotation::ElementString);
        assert_eq!(read(&format!("]C0{double}"), ParseMode::Tolerant).form, ScanNotation::ChinaTrace);
    }
}

#[test]
fn strict_refuses_what_tolerant_reads() {
    let cases: [(&str, ScanError, &[ScanRepair]); 6] = [
        ("010950400005910121A1", ScanError::NoSymbology, &[]),
        ("]d2\u{1d}010950400005910121A1", ScanError::NotMedicine, &[ScanRepair::LeadingByte]),
        (
            "\u{feff}]d2010950400005910121A1\r\n",
            ScanError::NoSymbology,
            &[ScanRepair::LeadingByte, ScanRepair::TrailingByte],
        ),
        ("]d1010950400005910121A1\u{1d}17280101", ScanError::NotMedicine, &[ScanRepair::Unmarked]),
        (
            "https://a.example/gtin/9504000059101/ser/A1",
            ScanError::NoKey,
            &[ScanRepair::ShortGtin, ScanRepair::LinkWord],
        ),
        ("9504000059101", ScanError::NoSymbology, &[]),
    ];
    for (scan, strict, repaired) in cases {
        assert_eq!(error(scan, ParseMode::Strict), strict, "{scan}");
        if scan.len() == 20 {
            continue;
        }
        let reading = read(scan, ParseMode::Tolerant);
        assert_eq!(repairs(&reading), repaired, "{scan}");
    }
    assert_eq!(error("]d20109504000059101250X", ParseMode::Strict), ScanError::Pairing);
    assert!(matches!(read("]d20109504000059101250X", ParseMode::Tolerant).target, ScanTarget::Product(_)));
}

#[test]
fn skips_redundant_separators() {
    for mode in [ParseMode::Strict, ParseMode::Tolerant] {
        let reading = read("]d20109504000059101\u{1d}21A1\u{1d}17280101\u{1d}", mode);
        assert_eq!(packs(&reading), [(ProductCodeScheme::Gtin, "09504000059101", "A1")]);
    }
    assert_eq!(error("]d20109504000059101\u{1d}\u{1d}21A1", ParseMode::Strict), ScanError::UnknownAi);
}

#[test]
fn repetition() {
    assert_eq!(lot(&read("]d2010950400005910110L\u{1d}10L", ParseMode::Strict)), Some("L"));
    assert_eq!(error("]d2010950400005910110L\u{1d}10M", ParseMode::Tolerant), ScanError::Contradiction);
    assert_eq!(error("https://a.example/01/09504000059101/10/L?99=A&99=A", ParseMode::Tolerant), ScanError::Repeated);
    let both = "]d2010950400005910117280101\u{1d}70032801010800";
    assert_eq!(read(both, ParseMode::Strict).expiry, Day::from_date(2028, 1, 1));
    assert_eq!(error(&both.replace("70032801", "70032802"), ParseMode::Strict), ScanError::Contradiction);
}

#[test]
fn patient_data_are_refused_in_both_modes() {
    for tail in ["8018123456789012345675", "725019800101", "7253Doe", "72561"] {
        for mode in [ParseMode::Strict, ParseMode::Tolerant] {
            assert_eq!(error(&format!("]d20109504000059101{tail}"), mode), ScanError::PatientData);
        }
    }
    assert_eq!(error("https://a.example/8018/123456789012345675", ParseMode::Tolerant), ScanError::PatientData);
    assert_eq!(error("8018123456789012345675", ParseMode::Tolerant), ScanError::PatientData);
}

#[test]
fn separators_that_arrived_as_another_character() {
    let scan = "]d2010950400005910121A1\u{1d}1728010110L";
    let expected = read(scan, ParseMode::Strict);
    for other in ["|", "^", "{GS}", "[GS]", "␝", "~", "#", "\u{1e}", "\u{0}"] {
        let reading = read(&scan.replace(GS, other), ParseMode::Tolerant);
        assert_eq!(repairs(&reading), [ScanRepair::SeparatorReplaced], "{other}");
        assert_eq!(reading.elements, expected.elements);
        assert!(matches!(parse(&scan.replace(GS, other), ParseMode::Strict), Scan::Unreadable(_)), "{other}");
    }
    let several = read("]d20109504000059101^21A1|17280101~10L", ParseMode::Tolerant);
    assert_eq!((packs(&several)[0].2, lot(&several)), ("A1", Some("L")));
    // The characters of `<GS>` are valid in a serial, so both interpretations are returned.
    let readings = ambiguous(&scan.replace(GS, "<GS>"));
    assert_eq!(packs(&readings[0])[0].2, "A1<GS>1728010110L");
    assert_eq!(
        (&readings[1].elements, repairs(&readings[1])),
        (&expected.elements, vec![ScanRepair::SeparatorReplaced])
    );
    let ppn = "[)>{RS}06{GS}9N111234567842{GS}SABC{RS}{EOT}";
    assert_eq!(packs(&read(ppn, ParseMode::Tolerant)), [(ProductCodeScheme::Pzn, "12345678", "ABC")]);
}

#[test]
#[cfg_attr(miri, ignore = "the search for lost separators takes minutes in an interpreter")]
fn separators_that_did_not_arrive() {
    // The serial has the maximum length of 20 characters, so there is only one position for the separator.
    let one = read("]d2010950400005910121ABCDEFGHJKLMNPQRSTUV10L5", ParseMode::Tolerant);
    assert_eq!(repairs(&one), [ScanRepair::SeparatorRestored]);
    assert_eq!((packs(&one)[0].2, lot(&one)), ("ABCDEFGHJKLMNPQRSTUV", Some("L5")));
    // The lot number contains `17` followed by a date. That could be part of the lot or a separate expiry date (AI 17).
    let lots: Vec<String> = ambiguous("]d2010950400005910121ABCDEFGHJKLMNPQRSTUV10LX17280101")
        .iter()
        .map(|reading| lot(reading).unwrap_or_default().to_string())
        .collect();
    assert_eq!(lots, ["LX", "LX17280101"]);
    // A scan without separators may have lost them, so it yields both the unrepaired and the repaired interpretation.
    for symbology in ["", "]d2"] {
        let readings = ambiguous(&format!("{symbology}01095040000591011728010110LX21S1"));
        assert!(matches!(readings[0].target, ScanTarget::Lot { .. }) && readings[0].repairs.is_empty());
        assert_eq!((packs(&readings[1])[0].2, lot(&readings[1])), ("S1", Some("LX")));
    }
    // The digits `10` inside a serial do not have to start a lot number.
    assert_eq!(packs(&read("]d2010950400005910121AA1BB1001", ParseMode::Tolerant))[0].2, "AA1BB1001");
}

#[test]
#[cfg_attr(miri, ignore = "the search for lost separators takes minutes in an interpreter")]
fn keyboards() {
    let scan = "]d2010950400005910121Zebra-Y\u{1d}1728010110L";
    let expected = read(scan, ParseMode::Strict);
    let on = |text: &str, layout: &str| -> String {
        let shown = |c: char| if c < ' ' { c } else { layout.chars().nth(c as usize - 0x20).unwrap_or(c) };
        text.chars().map(shown).collect()
    };
    let caps = "]D2010950400005910121zEBRA-y\u{1d}1728010110l";
    let cases = [
        (String::from(caps), ScanRepair::CapsLock),
        (on(scan, keyboard::QWERTZ), ScanRepair::KeyboardQwertz),
        (on(scan, keyboard::AZERTY), ScanRepair::KeyboardAzerty),
    ];
    for (typed, repair) in cases {
        let reading = read(&typed, ParseMode::Tolerant);
        assert_eq!(repairs(&reading), [repair], "{typed}");
        assert_eq!(reading.elements, expected.elements);
    }
    let link = "https://a.example/01/09504000059101/21/Zy-1";
    for layout in [keyboard::QWERTZ, keyboard::AZERTY] {
        assert_eq!(packs(&read(&on(link, layout), ParseMode::Tolerant))[0].2, "Zy-1");
    }
    let lost = on("]d2010950400005910121ZBCDEFGHJKLMNPQRSTUV10L5", keyboard::QWERTZ);
    let lost = ambiguous(&lost);
    assert_eq!(repairs(&lost[0]), [ScanRepair::SeparatorRestored, ScanRepair::KeyboardQwertz]);
    assert_eq!(packs(&lost[0])[0].2, "ZBCDEFGHJKLMNPQRSTUV");
    // The Italian layout garbles the symbology identifier just as QWERTZ does, so it gives a second interpretation. It
    // does not swap Y and Z, so the serial differs.
    assert_eq!((repairs(&lost[1])[1], packs(&lost[1])[0].2), (ScanRepair::KeyboardOther, "YBCDEFGHJKLMNPQRSTUV"));
}

#[test]
fn crypto_tails_are_noted() {
    let signature = "A".repeat(44);
    let cases = [
        (String::from("21S"), CryptoTailStatus::Absent),
        (format!("21S{GS}91ABCD{GS}92{signature}"), CryptoTailStatus::Present),
        (format!("21S{GS}93ABCD"), CryptoTailStatus::Present),
        (format!("21S{GS}91ABCD{GS}92{signature}A"), CryptoTailStatus::WrongLength),
        (format!("21S{GS}92{signature}"), CryptoTailStatus::WrongLength),
        (format!("21S{GS}93ABC"), CryptoTailStatus::WrongLength),
    ];
    for (tail, expected) in cases {
        assert_eq!(read(&format!("]d20109504000059101{tail}"), ParseMode::Strict).crypto_tail, expected, "{tail}");
    }
}

#[test]
#[cfg_attr(miri, ignore = "the search for lost separators takes minutes in an interpreter")]
fn refusals() {
    let cases = [
        ("", ScanError::Empty),
        ("]d2", ScanError::Empty),
        ("]", ScanError::Symbology),
        ("]XX1", ScanError::Symbology),
        ("TESTING", ScanError::NotMedicine),
        ("]Q1WIFI:S:x;;", ScanError::NotMedicine),
        ("javascript:alert(1)", ScanError::NotMedicine),
        ("]d2010950400005910221A1", ScanError::CheckDigit),
        ("]d20109504000059101890", ScanError::UnknownAi),
        ("]d2010950400005910117281301", ScanError::BadValue),
        ("]d210LOT", ScanError::NoProduct),
        ("urn:epc:id:sgln:0614141.12345.400", ScanError::Urn),
        ("urn:epc:id:sgtin:061414.812345.6789", ScanError::Urn),
        ("urn:epc:id:sgtin:0614141.812345.67/89", ScanError::Urn),
        ("https://user@a.example/01/09504000059101", ScanError::Link),
        ("https://id.gs1.org@evil.example/01/09504000059101", ScanError::Link),
        ("https://a.example:65536/01/09504000059101", ScanError::Link),
        ("https://bücher.example/01/09504000059101", ScanError::Link),
        ("https://id.gs1.org/GhFRJydaKIlXggowOSwMo", ScanError::CompressedLink),
    ];
    for (scan, expected) in cases {
        assert_eq!(error(scan, ParseMode::Tolerant), expected, "`{scan}`");
    }
    assert_eq!(error(&"0".repeat(2049), ParseMode::Tolerant), ScanError::TooLong);
}

#[test]
#[cfg_attr(miri, ignore = "the search for lost separators takes minutes in an interpreter")]
fn limits() {
    let elements = |count: usize| format!("]d20109504000059101{}", "37\u{1d}".replace("37", "99A").repeat(count - 1));
    assert!(matches!(parse(&elements(64), ParseMode::Tolerant), Scan::Read(_)));
    assert_eq!(error(&elements(65), ParseMode::Tolerant), ScanError::TooLong);
    let hostile = format!("]d2010950400005910121{}", "10".repeat(100));
    assert!(matches!(parse(&hostile, ParseMode::Tolerant), Scan::Unreadable(_) | Scan::Ambiguous(_)));
}

#[test]
fn canonical_links() {
    let link = |scan: &str| write::canonical_link(&read(scan, ParseMode::Strict));
    let pack = "https://id.gs1.org/01/09504000059101/10/L%2B/21/A%2F1?17=280500";
    assert_eq!(link("]d2010950400005910121A/1\u{1d}1728050010L+").as_deref(), Some(pack));
    assert_eq!(link(pack).as_deref(), Some(pack));
    let ppn = link("[)>\u{1e}06\u{1d}9N111234567842\u{1d}SABC\u{1e}\u{4}");
    assert_eq!(ppn.as_deref(), Some("https://id.gs1.org/01/04150123456782/21/ABC"));
    assert_eq!(link("]C081234567890123456789"), None);
    assert_eq!(link("]C100006141411234567890").as_deref(), Some("https://id.gs1.org/00/006141411234567890"));
}

#[test]
fn codes_are_distinct_and_grouped() {
    let all = [
        ScanError::Empty,
        ScanError::TooLong,
        ScanError::Symbology,
        ScanError::NoSymbology,
        ScanError::NotMedicine,
        ScanError::NoKey,
        ScanError::TwoKeys,
        ScanError::UnknownAi,
        ScanError::BadValue,
        ScanError::CheckDigit,
        ScanError::PatientData,
        ScanError::Contradiction,
        ScanError::Repeated,
        ScanError::Pairing,
        ScanError::Link,
        ScanError::CompressedLink,
        ScanError::Urn,
        ScanError::Envelope,
        ScanError::TooManyCodes,
        ScanError::TooManyReadings,
        ScanError::TwoScans,
        ScanError::Keyboard,
        ScanError::SeparatorLost,
        ScanError::NoProduct,
        ScanError::Code32,
        ScanError::LinkOrder,
        ScanError::TraceCodeLength,
        ScanError::Labels,
    ];
    let mut codes: Vec<String> = all.iter().map(ToString::to_string).collect();
    assert!(codes.iter().all(|code| code.starts_with("identifier.scan.")));
    codes.sort();
    codes.dedup();
    assert_eq!(codes.len(), all.len());
}
