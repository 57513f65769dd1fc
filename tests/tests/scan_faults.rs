//! Checks that a scanner or keyboard fault never turns one pack's code into an unambiguous scan of another pack.

use medproof_core::scan::{ParseMode, Scan, ScanInterpretation, ScanTarget, parse};
use medproof_tests::{
    report,
    rng::Rng,
    scanner_faults::{PackLabel, layouts},
};
use std::collections::BTreeMap;

const PACKS: u64 = 10_000;

#[test]
fn no_fault_makes_one_pack_another() {
    let layouts = layouts();
    assert!(layouts.len() >= 15, "{} keyboards", layouts.len());
    let (mut rng, mut counts) = (Rng(16), BTreeMap::new());
    for _ in 0..PACKS {
        let pack = PackLabel::random(&mut rng);
        for (error, text) in pack.with_faults(&layouts, &mut rng) {
            let outcome = outcome(&pack, &parse(&text, ParseMode::Tolerant));
            assert_ne!(outcome, "another pack", "{error}: `{}` for {pack:?}", text.escape_debug());
            *counts.entry((error, outcome)).or_insert(0_usize) += 1;
        }
    }
    for ((error, outcome), count) in &counts {
        println!("{error}: {outcome} {count}");
    }
    report::ran("codes with faults", counts.values().sum());
}

fn outcome(pack: &PackLabel, scan: &Scan) -> &'static str {
    match scan {
        Scan::Read(reading) if is_same_pack(pack, reading) => "read",
        Scan::Read(reading) if matches!(reading.target, ScanTarget::Pack(_)) => "another pack",
        Scan::Read(_) => "no pack",
        Scan::Ambiguous(readings) if readings.iter().any(|reading| is_same_pack(pack, reading)) => "ambiguous",
        Scan::Ambiguous(_) => "ambiguous without it",
        _ => "refused",
    }
}

fn is_same_pack(pack: &PackLabel, reading: &ScanInterpretation) -> bool {
    let is_lot = reading.lot.as_ref().is_some_and(|lot| lot.as_str() == pack.lot);
    is_lot && matches!(&reading.target, ScanTarget::Pack(packs) if packs[0].serial.as_str() == pack.serial)
}
