//! `cargo xtask bench`: measures times and sizes in native code, in Node.js (compared with other libraries), and
//! through the language bindings.
//!
//! An argument selects one part: `hospital` (the node's daily work), `soak` (the same for an hour on four validators),
//! `bindings`, `browser` (the npm package in Chromium), `page` (the patient page and the
//! console in Chromium), `photographs` (the scanners), `node`, `network` (four validators), or `growth` and `join`
//! (nodes with PostgreSQL and object storage).

use crate::stage::{StageOutcome, TestRun};
use crate::{
    Result, all_passed, app, bindings, browser_tests, command, machine, npm, paths, programs, setup, web, web_tools,
};
use std::path::PathBuf;
use std::process::Command;

const USAGE: &str = "usage: cargo xtask bench [bindings | browser | page | photographs | network [PART] | growth | join \
    | hospital [FLAG]... | soak [FLAG]... | node [FLAG]... | engines [FLAG]...]";

pub(crate) fn task(arguments: &[&str]) -> Result {
    match arguments {
        // Run every benchmark even if one exceeds its limit.
        [] => all_passed([programs(), browser(), page(), languages()]),
        ["browser"] => browser(),
        ["page"] => page(),
        ["bindings"] => languages(),
        ["photographs"] => app::photographs(),
        ["node", flags @ ..] => node("node", flags),
        [part @ ("hospital" | "soak" | "growth" | "join"), flags @ ..] => {
            setup::provide(&[&setup::SERVERS])?;
            node("node", &[&["--part", part], flags].concat())
        }
        ["network", part @ ..] => node("network", part),
        ["engines", flags @ ..] => engines(flags),
        _ => Err(USAGE.into()),
    }
}

fn programs() -> Result {
    setup::provide(web_tools::NEEDS)?;
    machine::print();
    command::run(command::cargo().args(["bench", "--package", "medproof-tests"]))?;
    let fixture = fixture()?;
    let package = npm::build()?;
    machine::print();
    let script = paths::node_tests().join("bench.mjs");
    command::run(command::program("node").arg(script).arg(package).arg(fixture))?;
    web::sizes(&web::build()?)
}

/// Benchmarks the npm package in Chromium against other libraries.
fn browser() -> Result {
    setup::provide(npm::BENCH_NEEDS)?;
    let (package, fixture) = (npm::build()?, fixture()?);
    machine::print();
    let script = paths::node_tests().join("bench_browser.mjs");
    command::run(command::program("node").arg(script).arg(package).arg(fixture))
}

/// Benchmarks the patient page and the console in Chromium, with a demo node.
fn page() -> Result {
    setup::provide(browser_tests::NEEDS)?;
    machine::print();
    browser_tests::bench()
}

/// Runs the benchmark `name` of `medproof-node` with `flags`, and checks its performance targets.
fn node(name: &str, flags: &[&str]) -> Result {
    machine::print();
    let bench = ["bench", "--profile", "measure", "--package", "medproof-node", "--bench", name, "--"];
    command::run(command::cargo().args(bench).args(flags))
}

/// Smoke-tests the node benchmark with a small workload and without checking its performance targets.
pub(crate) fn node_stage(_: &mut TestRun) -> Result<StageOutcome> {
    command::run(node_bench_command().args(["--", "--short"]))?;
    Ok(StageOutcome::Passed)
}

/// Returns the command for the node benchmark, built with the same profile as the tests.
pub(crate) fn node_bench_command() -> Command {
    let mut cargo = command::cargo();
    cargo.args(["bench", "--profile", "dev", "--workspace", "--all-features", "--bench", "node"]);
    cargo
}

/// Benchmarks our store against other state tree implementations. The benchmark has its own Cargo workspace, so that
/// those implementations do not become dependencies of this project.
fn engines(flags: &[&str]) -> Result {
    machine::print();
    let mut cargo = command::cargo();
    cargo.args(["run", "--release", "--manifest-path", "node-full/benches-compare/Cargo.toml", "--"]);
    command::run(cargo.args(flags).env("CARGO_TARGET_DIR", paths::target().join("engines")))
}

fn languages() -> Result {
    setup::provide(&[&setup::PYTHON_PACKAGING, &setup::JVM])?;
    let fixture = fixture()?;
    machine::print();
    bindings::timing::compare(&fixture)
}

/// Generates the benchmark fixture: two packs and a pallet of a large product, with seven signatures.
fn fixture() -> Result<PathBuf> {
    let folder = paths::target().join("bench");
    command::run(command::program(&programs::build("bench_fixture")?.display().to_string()).arg(&folder))?;
    Ok(folder.join("bench.json"))
}
