//! The shared test vectors, which every implementation must pass.
//!
//! Each case states its expected overall verdict and reasons, and the generator fails if `medproof-core` disagrees. The
//! other fields of the expected verdict are copied from the output of `medproof-core`.

mod advance;
mod bundle;
mod case;
mod client_memory;
mod contract;
mod decode;
mod first_reading;
mod invalid;
mod many;
mod newer_leaves;
mod recorded;
mod safety;
mod scan;
mod scan_faults;
mod scan_text;
mod seller;
mod settle;
mod state;
mod succession;
mod table;
mod two_lots;
mod valid;

use serde_json::{Value, json};
use std::path::Path;

/// Writes all vector files into `folder` and returns the number of cases in each.
pub fn write_all(folder: &Path) -> std::io::Result<Vec<(&'static str, usize)>> {
    std::fs::create_dir_all(folder.join("safety"))?;
    let mut verify = table::cases();
    verify.extend(valid::cases());
    verify.extend(newer_leaves::cases());
    verify.extend(two_lots::cases());
    verify.extend(invalid::cases());
    verify.extend(state::cases());
    verify.extend(client_memory::cases());
    verify.extend(first_reading::cases());
    verify.extend(seller::scan_cases());
    verify.extend(recorded::cases());
    verify.extend(safety::scan_cases());
    let files = [
        ("decode.json", decode::cases()),
        ("text.json", decode::text_cases()),
        ("scan.json", scan::cases()),
        ("verify.json", verify),
        ("many.json", many::cases()),
        ("bucket.json", [many::bucket_cases(), recorded::bucket_cases()].concat()),
        ("bundle.json", [bundle::cases(), recorded::bundle_cases()].concat()),
        ("seller.json", seller::cases()),
        ("contract.json", contract::cases()),
        ("settle.json", [settle::cases(), recorded::settle_cases()].concat()),
        ("advance.json", [advance::cases(), succession::cases()].concat()),
        ("disclosure.json", many::disclosure_cases()),
        ("fork.json", advance::fork_cases()),
        // The bindings must run every file at the top level, and have no call for this message.
        ("safety/safety.json", safety::cases()),
    ];
    let mut counts = Vec::new();
    for (name, cases) in files {
        counts.push((name, cases.len()));
        write(&folder.join(name), &cases)?;
    }
    let (answers, count) = crate::answers::vectors();
    std::fs::create_dir_all(folder.join("answers"))?;
    std::fs::write(folder.join("answers/answers.json"), answers)?;
    for (name, bytes) in crate::answers::sample_files() {
        std::fs::write(folder.join("answers").join(name), bytes)?;
    }
    counts.push(("answers.json", count));
    Ok(counts)
}

/// Writes one case per line, so that diffs show which cases changed.
fn write(path: &Path, cases: &[Value]) -> std::io::Result<()> {
    let mut names: Vec<&Value> = cases.iter().map(|case| &case["name"]).collect();
    names.sort_by_key(|name| name.to_string());
    assert!(names.is_sorted_by(|a, b| a.to_string() < b.to_string()), "{}: two cases have one name", path.display());
    let lines: Vec<String> = cases.iter().map(Value::to_string).collect();
    let text = format!("{{\"format\": {}, \"cases\": [\n{}\n]}}\n", json!("medproof vectors 0"), lines.join(",\n"));
    std::fs::write(path, text)
}
