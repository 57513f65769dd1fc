#![expect(clippy::unwrap_used, reason = "tests")]

use super::{
    Coverage::{Covered, NotCovered, Possibly},
    *,
};

/// Checks lists of batch numbers, separated by `|`.
fn check(scope: &RecallScope, covered: &str, possibly: &str, others: &str) {
    for (lots, expected) in [(covered, Covered), (possibly, Possibly), (others, NotCovered)] {
        for lot in lots.split('|') {
            assert_eq!(scope.coverage(&ItemLabel::of_lot(lot)), expected, "{lot} in {scope:?}");
        }
    }
}

fn range(first: &str, last: &str) -> Option<RecallScope> {
    LotRange::new(LotKey::new(first), LotKey::new(last)).map(RecallScope::Range)
}

#[test]
fn a_batch_covers_its_spellings_and_spares_its_neighbours() {
    let lot = |text| RecallScope::Lot(LotKey::new(text));
    check(
        &lot("250611"),
        "250611|２５０６１１|2506 11",
        "00250611|20250611|25O6I1|2506-11|250611-2|250611A|A250611|25061102|批号250611|Lot 250611|250610、250611||N/A|无",
        "250612|20250612|250610|25061|1250611|A250612|250612-1",
    );
    check(&lot("31-407-KM"), "31–407–km", "31-407-KM02|31407KM|31407KM02", "31-407-KN|31-408-KM");
    check(&lot("250611-1"), "250611-1", "250611|250611-01|250611/1", "250611-2");
    check(&lot("20250611"), "20250611", "250611|0611", "250612|0612|240611");
    check(&lot("SH6011"), "sh6011", "6011|H6011", "6012|SJ6011|011");
    check(&lot("BJ317"), "BJ317", "317", "318|17");
    check(&lot("L1"), "l1", "L-1|L01|L1-2", "L2|L10|L11|11|L");
    check(&lot("0412@7"), "0412_7", "04127|0412-7", "0412@8");
}

#[test]
fn a_range_follows_the_pattern_of_its_ends() {
    check(&range("7310401", "7310403").unwrap(), "7310401|7310402|7310403", "07310402|7310402-1|", "7310400|7310404");
    check(&range("K12-0017", "K12-0055").unwrap(), "k12-0030", "K120030|K12-30", "K12-0056|K13-0030|J12-0030");
    check(&range("260301", "260320").unwrap(), "260310", "0310", "0321|250310");
    check(&range("FA1230", "FA1240").unwrap(), "FA1234", "A1234|1234", "B1234|A1241");
    check(&range("A9", "A12").unwrap(), "A9|A10", "A010", "A8|A13|A100");
    check(&range("23A01", "23C05").unwrap(), "23B77", "23-B77", "23C06|24B01");
    check(&range("A01B", "A20B").unwrap(), "A05B", "A05C", "A21B");
    for (first, last) in [("5", "5"), ("6", "5"), ("31", "407-KM"), ("A1", "2"), ("", "")] {
        assert_eq!(range(first, last), None);
    }
}

#[test]
fn a_prefix_or_suffix_tests_one_end() {
    check(&RecallScope::Prefix(LotKey::new("52")), "52|5201a", "05201|5-201", "5301|1520");
    check(&RecallScope::Suffix(LotKey::new("KM")), "31-407-km", "31-407-KM02", "KM31");
}

#[test]
fn a_missing_value_is_possibly_covered() {
    let expiry =
        |day| RecallScope::Expiry(Day(5)..=Day(9)).coverage(&ItemLabel { expiry: day, ..ItemLabel::default() });
    assert_eq!([4, 5, 9, 10].map(|day| expiry(Some(Day(day)))), [NotCovered, Covered, Covered, NotCovered]);
    assert_eq!(expiry(None), Possibly);
    assert_eq!(RecallScope::All.coverage(&ItemLabel::default()), Covered);

    let scope = RecallScope::Serial(Serial::new("S1").unwrap(), Some(LotKey::new("A")));
    let pack = |lot, serial| scope.coverage(&ItemLabel { serial: Serial::new(serial).ok(), ..ItemLabel::of_lot(lot) });
    assert_eq!([pack("B", "s1"), pack("A", "SI"), pack("A", "S2")], [Covered, Covered, NotCovered]);
    assert_eq!([pack("A", ""), pack("B", "")], [Possibly, NotCovered]);
}

#[test]
fn the_gs1_form_is_fixed() {
    for (printed, stored) in [("KPL r004", "KPLr004"), ("0412@7", "0412_7"), ("Ａ－１", "A-1"), ("甲01", "%753201")]
    {
        assert_eq!(gs1_lot(printed).unwrap().as_str(), stored);
        assert!(is_same_lot(printed, stored));
    }
    for refused in ["", " ", "A\u{1d}1", "A\u{200b}1", "\u{410}1", "123456789012345678901"] {
        assert!(gs1_lot(refused).is_err(), "{refused}");
    }
}

#[test]
fn a_long_number_may_have_lost_its_letters() {
    for (first, last, lot, expected) in [
        ("C2605011", "C2605020", "2605012", Possibly),
        ("2605011", "2605020", "C2605012", Possibly),
        ("C2605011", "C2605020", "D2605012", NotCovered),
        ("C2611", "C2620", "2612", Possibly),
        ("C11", "C20", "12", NotCovered),
    ] {
        let range = LotRange::new(LotKey::new(first), LotKey::new(last));
        assert_eq!(range.map(|range| range.coverage(&LotKey::new(lot))), Some(expected), "{lot}");
        assert_eq!(LotKey::new(&first.replace("11", "12")).coverage(&LotKey::new(lot)), expected, "{lot}");
    }
}
