//! Reports to `cargo xtask test` which suites ran and which tests were skipped.

use std::{
    env,
    fs::OpenOptions,
    io::{self, Write},
    thread,
};

/// Records that `count` cases of `suite` ran.
pub fn ran(suite: &str, count: usize) {
    append(&format!("suite\t{suite}\t{count}\n"));
}

/// Marks the current test as skipped. Call it on the test's own thread, before returning early.
///
/// Rust's test harness cannot skip at run time and counts the test as passed; `cargo xtask test` corrects that.
pub fn skipped(reason: &str) {
    // The harness names each thread after its test.
    let test = thread::current().name().unwrap_or("unnamed").to_owned();
    // Unlike `eprintln!`, this is not captured, so a plain `cargo test` shows it too.
    io::stderr().write_all(format!("skipped {test}: {reason}\n").as_bytes()).expect("standard error can be written");
    append(&format!("skipped\t{test}\t{reason}\n"));
}

/// Marks the current test as skipped because a program is missing.
pub fn absent(name: &str) {
    skipped(&format!("{name} is absent"));
}

/// Appends the line in one write, so that lines of parallel tests do not mix.
fn append(line: &str) {
    let Some(path) = env::var_os("MEDPROOF_SUITE_REPORT") else { return };
    let mut file = OpenOptions::new().append(true).create(true).open(path).expect("the report file opens");
    file.write_all(line.as_bytes()).expect("the report file can be written");
}
