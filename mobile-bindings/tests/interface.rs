//! Checks that the bindings expose all of `core::plain` and add little else.

#![expect(clippy::unwrap_used, reason = "tests")]

use medproof_core::plain;
use medproof_mobile::{Client, ClientError, Mode, Policy, Purpose, check_fork, read_message};
use std::fs;
use std::path::{Path, PathBuf};

const SOURCES: [&str; 11] = [
    include_str!("../src/bundle.rs"),
    include_str!("../src/client.rs"),
    include_str!("../src/contract.rs"),
    include_str!("../src/functions.rs"),
    include_str!("../src/inquiry.rs"),
    include_str!("../src/leaflet.rs"),
    include_str!("../src/notice.rs"),
    include_str!("../src/policy.rs"),
    include_str!("../src/record.rs"),
    include_str!("../src/seller.rs"),
    include_str!("../src/verdict.rs"),
];

/// Returns the names declared with `keyword` at the start of a line.
fn names<'a>(source: &'a str, keyword: &'a str) -> impl Iterator<Item = &'a str> {
    let declared = source.lines().filter_map(move |line| line.trim_start().strip_prefix(keyword));
    declared.map(|rest| rest.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default())
}

/// Returns the source of `core::plain`, except `flat`, which is a byte encoding of the same records.
fn plain() -> String {
    let core = Path::new("../core/src");
    let parts = fs::read_dir(core.join("plain")).unwrap().map(|entry| entry.unwrap().path());
    let parts = parts.filter(|path| path.is_file() && !path.ends_with("flat.rs"));
    parts.chain([core.join("plain.rs")]).map(|path| fs::read_to_string(path).unwrap()).collect()
}

/// The compiler catches items that are renamed in the core crate. This test catches items that are added there.
#[test]
fn exposes_every_public_item_of_core_plain() {
    let has = |start: &str, name: &str| SOURCES.iter().any(|source| source.contains(&format!("{start}{name}")));
    let plain = plain();
    let functions: Vec<&str> = names(&plain, "pub fn ").filter(|name| !has("pub fn ", &format!("{name}("))).collect();
    let records = names(&plain, "pub struct ");
    let records: Vec<&str> = records
        .filter(|name| !has("pub struct ", &format!("{name} {{")) && !has("    ", &format!("{name} {{")))
        .filter(|name| !has("pub struct ", &format!("{name}(")))
        .collect();
    assert!(functions.is_empty() && records.is_empty(), "functions {functions:?} and records {records:?} are missing");
    assert!(names(&plain, "pub fn ").count() > 10 && names(&plain, "pub struct ").count() > 10);
}

#[test]
fn core_knows_each_purpose_and_mode() {
    let anchor = first_anchor();
    let client = Client::new(anchor).unwrap();
    for purpose in [Purpose::Holder, Purpose::Buyer, Purpose::Dispenser, Purpose::Receiver] {
        for mode in [Mode::Online, Mode::Carried] {
            let policy =
                Policy { purpose, mode, max_age_online_ms: None, max_age_carried_ms: None, clock_tolerance_ms: None };
            let verdict = client.verify("(01)09504000000011".into(), Vec::new(), 0, policy).unwrap();
            assert_eq!(verdict.overall, "cannot-tell");
        }
    }
}

#[test]
fn errors_distinguish_malformed_from_untrusted() {
    let code = |code: &str| code.to_owned();
    let cut = check_fork(vec![b'M']).unwrap_err();
    assert_eq!(cut, ClientError::Malformed { code: code("trust.message.truncated") });
    assert_eq!(cut.to_string(), "trust.message.truncated");
    assert_eq!(
        read_message("leaflet".into(), Vec::new()),
        Err(ClientError::Malformed { code: code("trust.message.type") })
    );
    let problem = plain::Problem { code: "trust.certificate.power-short", expected: Some(7), found: Some(3) };
    let refused = ClientError::from(problem);
    assert_eq!(refused.to_string(), "trust.certificate.power-short (expected 7, found 3)");
}

/// The bindings must stay thin. Logic belongs in the core crate.
#[test]
fn the_crate_stays_within_15_percent_of_cores_lines() {
    let [own, core] = ["src", "../core/src"].map(|folder| count_lines(Path::new(folder)));
    println!("mobile-bindings has {own} lines, core {core}");
    assert!(own * 100 <= core * 15 && own > 0, "{own} of {core}");
}

fn count_lines(folder: &Path) -> usize {
    let count = |path: PathBuf| {
        if path.is_dir() { count_lines(&path) } else { fs::read_to_string(&path).unwrap().lines().count() }
    };
    fs::read_dir(folder).unwrap().map(|entry| count(entry.unwrap().path())).sum()
}

/// Returns the anchor of the first shared test vector.
fn first_anchor() -> Vec<u8> {
    let vectors = fs::read("../tests/vectors/verify.json").unwrap();
    let vectors: serde_json::Value = serde_json::from_slice(&vectors).unwrap();
    base64(vectors.pointer("/cases/0/anchor").and_then(serde_json::Value::as_str).unwrap())
}

fn base64(text: &str) -> Vec<u8> {
    use base64::{Engine, engine::general_purpose::STANDARD};
    STANDARD.decode(text).unwrap()
}
