//! Lookup of the external test suites: in `MEDPROOF_SUITES` if set, otherwise in `../shared/suites` next to the
//! checkout.

use crate::report;
use std::{env, path::PathBuf};

/// Finds the folder or file `name` among the suites. If it is missing, marks the current test as skipped.
pub fn find(name: &str) -> Option<PathBuf> {
    let suites = env::var_os("MEDPROOF_SUITES").map_or_else(|| DEFAULT_DIR.into(), PathBuf::from);
    let path = suites.join(name);
    if path.exists() {
        return Some(path);
    }
    report::skipped(&format!("no outside data: {name}"));
    None
}

/// Decodes hexadecimal digits.
pub fn from_hex(digits: &str) -> Vec<u8> {
    assert!(digits.len().is_multiple_of(2), "an odd number of digits: {digits}");
    (0..digits.len()).step_by(2).map(|at| u8::from_str_radix(&digits[at..at + 2], 16).expect("digits")).collect()
}

/// The default location. It is absolute because each crate's tests run in that crate's directory.
const DEFAULT_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../shared/suites");
