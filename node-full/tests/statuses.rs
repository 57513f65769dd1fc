//! Checks the HTTP status of each error code. Clients depend on both the code and its status, so neither may change.

use medproof_basics::code::Code;
use medproof_core::scan::ScanError;
use medproof_epcis::error::Rule;
use medproof_server::api::problem::Problem;

/// The expected statuses. Each line holds an HTTP status and an error code.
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

#[test]
#[expect(deprecated, reason = "tests the released method")]
fn deprecated_status_method_agrees() {
    for (status, code) in STATUSES.lines().filter_map(|line| line.split_once(' ')) {
        assert_eq!(find(code).unwrap().status().as_str(), status, "{code}");
    }
}

/// Looks up an error code by name. All `trust.*` codes share one HTTP status, as do all `store.*` codes and all
/// `identifier.*` codes, so any code of the family will do.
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
