//! Scans from public bug reports about pharmacy and hospital software, with their correct parse results. `cargo xtask
//! test scans` runs them through every client.

use medproof_core::plain::parse_scan;
use medproof_tests::{
    report,
    scans::{ScanOutcome, table},
};
use serde_json::json;

#[test]
fn every_scan_is_read_right_or_refused() {
    let Some(cases) = table() else { return };
    let (mut read, mut ambiguous, mut refused, mut wrong) = (0, 0, 0, Vec::new());
    for case in &cases {
        let scan = parse_scan(&case.scan, false);
        let mut readings = scan.readings.iter().map(|reading| json!(reading));
        let outcome = match (scan.code, scan.result) {
            (Some(code), _) => {
                refused += 1;
                println!("{}: {code}, wanted: {}", case.id, case.expected);
                ScanOutcome::Refused(code.into())
            }
            (_, "ambiguous") => {
                ambiguous += 1;
                ScanOutcome::Ambiguous(readings.collect())
            }
            _ => {
                read += 1;
                ScanOutcome::Read(readings.next().expect("a reading"))
            }
        };
        if !case.allows(&outcome) {
            wrong.push(format!("{} {}: {outcome:?}", case.id, case.expected));
        }
    }
    println!("{read} read, {ambiguous} ambiguous, {refused} refused");
    report::ran("scans from bug reports", cases.len());
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
