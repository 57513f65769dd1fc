//! Test vectors for ambiguous scans. Each vector has one proof that covers all interpretations of the scan. The client
//! uses the proof to choose an interpretation, and must then give the expected verdict.

use super::case::VectorCase;
use crate::{
    ledger::{Ledger, TestValidators},
    stock::{LOT, gtin},
};
use medproof_core::{encoding::Message, plain::scan_codes};
use serde_json::Value;

const GS: &str = "\u{1d}";

pub(super) fn cases() -> Vec<Value> {
    let mut ledger = Ledger::new("settle", TestValidators::new("settle", &[1; 4]));
    let anchor = ledger.anchor();
    ledger.add_product(1);
    for serial in ["KZ47UM", "KY90TH", "KZ90TH", "R8", "RT55"] {
        ledger.add_pack(1, serial);
    }
    let block = ledger.seal(60_000);
    let now = block.header.time().0 + 1_000;
    let g = gtin(1);
    let pack = |serial: &str| format!("01{g}21{serial}{GS}10{LOT}{GS}17280531");
    let bare = |serial: &str| format!("01{g}21{serial}{GS}17280531");
    let typed = |serial: &str| format!("(01){g}(21){serial}(10){LOT}(17)280531");
    let cases = [
        ("one-reading", format!("]d2{}", pack("KZ47UM")), "ok", "state.active", Some("KZ47UM")),
        ("keyboard-as-it-stands", pack("KZ47UM"), "ok", "identifier.read-as", Some("KZ47UM")),
        ("keyboard-exchanged", bare("KY47UM"), "ok", "identifier.read-as", Some("KZ47UM")),
        ("keyboard-both-registered", bare("KY90TH"), "cannot-tell", "identifier.scan.ambiguous", None),
        ("keyboard-none-registered", bare("KY11AA"), "do-not-use", "identifier.absent-pack", Some("KY11AA")),
        ("caps-lock", pack("rt55").to_lowercase(), "ok", "identifier.read-as", Some("RT55")),
        ("separators-lost", format!("]d201{g}1728053110{LOT}21R8"), "ok", "identifier.read-as", Some("R8")),
        ("other-lot", pack("KZ47UM").replace(LOT, "L0"), "do-not-use", "agreement.lot-mismatch", Some("KZ47UM")),
        ("typed", typed("RT55"), "ok", "identifier.read-as", Some("RT55")),
        ("typed-in-small-letters", typed("rt55"), "ok", "identifier.read-as", Some("RT55")),
        ("typed-and-nowhere", typed("RT56"), "cannot-tell", "identifier.typed", Some("RT56")),
        (
            "typed-unknown-and-expired",
            format!("(01){}(21)RT55(17)200131", gtin(77)),
            "do-not-use",
            "expiry.expired-on-pack",
            Some("RT55"),
        ),
        ("unreadable", "hello".into(), "cannot-tell", "identifier.scan.not-a-medicine-code", None),
    ];
    let answered = cases.map(|(name, scan, overall, reason, serial)| {
        let codes = scan_codes(&scan);
        let texts: Vec<&str> = codes.iter().map(String::as_str).collect();
        let proof = if texts.is_empty() { Vec::new() } else { ledger.prove(&block, &texts).to_bytes() };
        let case = VectorCase::new(&format!("settle/{name}"), &anchor, &scan, proof, now);
        let (value, verdict, reading) = case.settle();
        let found = reading.as_ref().and_then(|reading| reading.serial.as_deref());
        assert_eq!((verdict.overall, found), (overall, serial), "{name}: {verdict:?}");
        assert!(verdict.reasons.contains(&reason), "{name}: {verdict:?}");
        value
    });
    answered.into()
}
