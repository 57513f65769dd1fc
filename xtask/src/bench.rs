//! `cargo xtask bench`: times and sizes natively, then times in Node beside other libraries, then through the
//! bindings. `cargo xtask bench bindings` measures those alone, `cargo xtask bench browser` the npm package in Chromium,
//! `cargo xtask bench page` the patient page and the console there, `cargo xtask bench photographs` what scanners read,
//! `cargo xtask bench node` the node, `cargo xtask bench network` four validators, `growth` and `join` nodes with
//! PostgreSQL and object storage.

use crate::stage::{Outcome, Run};
use crate::{Result, all_passed, app, bindings, command, machine, npm, place, setup, size, web};
use std::path::PathBuf;
use std::process::Command;

const USAGE: &str = "usage: cargo xtask bench [bindings | browser | page | photographs | network | growth | join \
    | node [FLAG]... | engines [FLAG]...]";

pub(crate) fn task(arguments: &[&str]) -> Result {
    match arguments {
        // One missed bound must not hide the other figures.
        [] => all_passed([programs(), browser(), page(), languages()]),
        ["browser"] => browser(),
        ["page"] => page(),
        ["bindings"] => languages(),
        ["photographs"] => app::photographs(),
        ["node", flags @ ..] => node("node", flags),
        [part @ ("growth" | "join"), flags @ ..] => {
            setup::provide(&[&setup::SERVERS])?;
            node("node", &[&["--part", part], flags].concat())
        }
        ["network"] => node("network", &[]),
        ["engines", flags @ ..] => engines(flags),
        _ => Err(USAGE.into()),
    }
}

fn programs() -> Result {
    setup::provide(web::NEEDS)?;
    machine::print();
    command::run(command::cargo().args(["bench", "--package", "medproof-tests"]))?;
    let fixture = fixture()?;
    let wasm = size::build()?;
    machine::print();
    let script = place::node_tests().join("bench.mjs");
    command::run(command::program("node").arg(script).arg(wasm).arg(fixture))?;
    web::sizes(&web::build()?)
}

/// The npm package in Chromium beside other libraries.
fn browser() -> Result {
    setup::provide(npm::BENCH_NEEDS)?;
    let (package, fixture) = (npm::build()?, fixture()?);
    machine::print();
    let script = place::node_tests().join("bench_browser.mjs");
    command::run(command::program("node").arg(script).arg(package).arg(fixture))
}

/// The patient page and the console in Chromium, with a demonstration node.
fn page() -> Result {
    setup::provide(web::TEST_NEEDS)?;
    machine::print();
    web::bench()
}

/// A benchmark of the node against its aims; `node --help` lists the flags.
fn node(name: &str, flags: &[&str]) -> Result {
    machine::print();
    let bench = ["bench", "--profile", "measure", "--package", "medproof-node", "--bench", name, "--"];
    command::run(command::cargo().args(bench).args(flags))
}

/// The same benchmark with small counts and no bounds: that it still works.
pub(crate) fn node_stage(_: &mut Run) -> Result<Outcome> {
    command::run(short_node().args(["--", "--short"]))?;
    Ok(Outcome::Passed)
}

/// The benchmark of the node, built as the tests are.
pub(crate) fn short_node() -> Command {
    let mut cargo = command::cargo();
    cargo.args(["bench", "--profile", "dev", "--workspace", "--all-features", "--bench", "node"]);
    cargo
}

/// Our store beside other people's state trees, in a workspace of its own: they are no dependencies of the project.
fn engines(flags: &[&str]) -> Result {
    machine::print();
    let mut cargo = command::cargo();
    cargo.args(["run", "--release", "--manifest-path", "node-full/benches-compare/Cargo.toml", "--"]);
    command::run(cargo.args(flags).env("CARGO_TARGET_DIR", place::target().join("engines")))
}

fn languages() -> Result {
    setup::provide(&[&setup::PYTHON_PACKAGING, &setup::JVM])?;
    let fixture = fixture()?;
    machine::print();
    bindings::timing::compare(&fixture)
}

/// Two packs of a large product, seven signatures.
fn fixture() -> Result<PathBuf> {
    let folder = place::target().join("bench");
    let mut fixture = command::cargo();
    fixture.args(["run", "--release", "--package", "medproof-tests", "--bin", "bench_fixture", "--"]);
    command::run(fixture.arg(&folder))?;
    Ok(folder.join("bench.json"))
}
