//! Checks which of the project's real suites a changed file invalidates.

#![expect(clippy::unwrap_used, reason = "tests")]

use super::{InputFile, Priority, into_batches, suites_of};
use crate::stages::{self, Tier};

/// Returns each suite of `--all`, and whether it depends on the file at `path`.
fn dependents(path: &str) -> Vec<(String, bool)> {
    let file = [InputFile::new(path, "", None)];
    let suites = stages::up_to(Tier::All).flat_map(|(_, stage)| suites_of(&stage.inputs(), &file).unwrap());
    suites.map(|suite| (suite.name, !suite.inputs.is_empty())).collect()
}

fn check(path: &str, invalidated: &[&str], untouched: &[&str]) {
    let found = dependents(path);
    for (suites, expected) in [(invalidated, true), (untouched, false)] {
        for suite in suites {
            assert!(found.contains(&((*suite).to_owned(), expected)), "{path}: {suite}");
        }
    }
}

const LOGIN: &str = "web/console/login.test.js";

#[test]
fn core_manifests_and_unknown_files_invalidate_everything() {
    for path in ["core/src/lib.rs", "wasm/Cargo.toml", "node-full/messages/en.json", "new-folder/file", "tests/new"] {
        let found = dependents(path);
        assert!(found.len() > 200 && found.iter().all(|(_, depends)| *depends), "{path}");
    }
}

#[test]
fn product_code_invalidates_the_suites_that_run_it() {
    check("demo-web/src/console/new.tsx", &["pages", "journeys", LOGIN], &["system/orders", "kotlin"]);
    check("node-full/pharmacy/src/lib.rs", &["clippy", "system/orders", LOGIN, "app", "samples"], &["kotlin", "npm"]);
    check("mobile-bindings/kotlin/New.kt", &["kotlin", "app", "samples"], &["swift", "system/orders", LOGIN]);
    check("mobile-bindings/src/lib.rs", &["kotlin", "app", "swift", "ios-app", "python-package", "scans"], &[LOGIN]);
}

#[test]
fn a_test_invalidates_only_itself_unless_others_can_use_it() {
    check("tests/e2e/console/login.test.js", &[LOGIN, "lint"], &["web/offline.test.js", "system/orders", "consumers"]);
    check("tests/e2e/demo.js", &[LOGIN, "journeys", "consumers"], &["system/orders"]);
    check("node-full/tests/orders.rs", &["system/orders", "clippy"], &["system/stock", LOGIN, "bench-node"]);
    check("node-full/tests/manual.rs", &["system/manual", "system/contract_manual"], &["system/orders"]);
    for shared in ["all.rs", "testnet/mod.rs", "test_node/mod.rs", "statuses.txt", "new-data.json"] {
        check(&format!("node-full/tests/{shared}"), &["system/orders", "system/http"], &[LOGIN]);
    }
}

#[test]
fn a_document_invalidates_the_tests_that_read_it() {
    check("docs/zh/pharmacy/console.md", &["tests", "web/console/manual_pictures.test.js"], &[LOGIN, "system/orders"]);
    check("docs/en/pharmacy/scenario.md", &["system/scenario"], &["system/orders"]);
    check("docs/zh/library/shop.md", &["web/shop.test.js"], &[]);
    check("docs/reference/epcis.md", &["system/epcis"], &[]);
}

#[test]
fn an_urgent_suite_does_not_bring_its_whole_stage_forward() {
    let due = [
        ("web", "c", Priority::LastRun(9)),
        ("web", "b", Priority::LastRun(5)),
        ("kotlin", "k", Priority::LastRun(1)),
        ("web", "a", Priority::ChangedOrFailed),
    ];
    let batches = into_batches(due.map(|(name, suite, priority)| (Some(priority), name, suite.into())).into());
    assert_eq!(batches.iter().map(|batch| batch.suites.concat()).collect::<Vec<_>>(), ["a", "k", "bc"]);
}
