//! The HTTP status of each error code. Clients depend on both, so neither may change.

use medproof_basics::code::Code;
use medproof_core::scan::ScanError;
use medproof_epcis::error::Rule;
use medproof_server::api::problem::Problem;

/// One status and code per line.
const STATUSES: &str = include_str!("statuses.txt");

#[test]
fn status_of_every_code_is_unchanged() {
    let mut changed = Vec::new();
    for (status, code) in STATUSES.lines().filter_map(|line| line.split_once(' ')) {
        let found = find(code).map(|code| Problem::new(code).status());
        if found.is_none_or(|found| found.as_str() != status) {
            changed.push(format!("{code}: {found:?}, was {status}"));
        }
    }
    assert!(STATUSES.lines().count() > 300 && changed.is_empty(), "{changed:#?}");
}

/// Looks up a code. Core and store codes share one status per family.
fn find(code: &'static str) -> Option<Code> {
    let epcis = || Rule::ALL.iter().find(|rule| rule.code() == code).map(|rule| Code::from(*rule));
    let other = || match code.split('.').next()? {
        "trust" => Some(Code::Trust(code)),
        "store" => Some(Code::Store(code)),
        "identifier" => Some(Code::Scan(ScanError::Empty)),
        _ => None,
    };
    Code::find(code).or_else(epcis).or_else(other)
}
