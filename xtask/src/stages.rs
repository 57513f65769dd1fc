//! The list of all stages of `cargo xtask test`.

use crate::resume::inputs::*;
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun, TestStage};
use crate::{
    Result, advisories, app, bench, bindings, browser_tests, clients, command, cover, debian, faults, features, format,
    fuzz, install_check, lint, miri, npm, paths, programs, reproduce, rust_lints, rust_tests, semver, system_tests,
    vectors, web, web_tools, witness,
};
use std::process::Command;

/// The smallest check that includes a stage.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Tier {
    Quick,
    /// The part of `--all` that a time limit never cuts.
    Required,
    All,
    Long,
}

/// Returns the stages of `last` and the tiers before it, in order.
pub(crate) fn up_to(last: Tier) -> impl Iterator<Item = (Tier, &'static TestStage)> {
    let tiers = [
        (Tier::Quick, QUICK_STAGES),
        (Tier::Required, REQUIRED_STAGES),
        (Tier::All, STAGES),
        (Tier::Long, LONG_STAGES),
    ];
    let included = tiers.into_iter().filter(move |(tier, _)| *tier <= last);
    included.flat_map(|(tier, stages)| stages.iter().map(move |stage| (tier, stage)))
}

/// The quick check, with cheap failures first. It needs only the demonstration's tools and Chromium.
const QUICK_STAGES: &[TestStage] = &[
    TestStage::new("format", format::NEEDS, format::stage).reading(AREAS),
    TestStage::new("lint", lint::NEEDS, lint::stage).reading(AREAS),
    TestStage::new("features", &[], features::stage).reading(&[]),
    TestStage::new("clippy-verifier", &[&setup::LINTERS], rust_lints::verifier_stage).reading(&[NPM]),
    TestStage::new("pages", web_tools::NEEDS, web::build_stage).reading(&[PAGES, NPM, DOCS, PROJECT]),
    TestStage::new("npm-size", npm::NEEDS, npm::weight).reading(&[NPM]),
    TestStage::new("tests", &[&setup::CARGO_NEXTEST], rust_tests::quick_stage).reading(AREAS),
    TestStage::new("vectors", &[], vectors::stage).reading(&[]),
    TestStage::new("npm", NPM_TOOLS, npm::stage).reading(&[NPM_TESTS, NPM, SCRIPT_FIXTURES]),
    TestStage::new("journeys", browser_tests::JOURNEY_NEEDS, browser_tests::journeys_stage).reading(&[
        PAGES,
        NODE,
        NPM,
        BROWSER_TESTS,
        SCRIPT_FIXTURES,
        DOCS,
    ]),
];

const REQUIRED_STAGES: &[TestStage] =
    &[TestStage::new("clippy", &[&setup::LINTERS], rust_lints::workspace_stage).reading(AREAS)];

/// The other stages of `--all`, in the order of a first run.
///
/// Some of them wait for nodes and browsers, which leaves CPU time to prebuild for the later ones.
const STAGES: &[TestStage] = &[
    TestStage::new("deny", &[&setup::CARGO_DENY], deny).reading(&[]),
    TestStage::new("advisories", &[&setup::CARGO_DENY], advisories::stage),
    TestStage::new("workflows", &[&setup::ACTIONLINT], lint::workflows_stage).reading(&[PROJECT]),
    TestStage::new("node", &[&setup::NODE_PACKAGES], node).reading(&[]),
    TestStage::new("vectors-python", &[&setup::PYTHON], vectors_python).reading(&[]),
    TestStage::new("released-verifier", &[&setup::PYTHON], released_verifier).reading(&[]),
    TestStage::new("doctests", &[], rust_tests::doc_stage).reading(&[NODE, DOCS]),
    TestStage::new("system", SYSTEM_TOOLS, system_tests::stage)
        .reading(&[NODE_TESTS, NODE_FIXTURES, NODE])
        .with_modules(system_tests::modules)
        .with_prebuild(programs::build_all),
    TestStage::new("slow-tests", RUST_TOOLS, rust_tests::slow_stage).reading(&[
        CRATE_TESTS,
        NODE,
        NODE_FIXTURES,
        MOBILE,
    ]),
    TestStage::new("ignored-tests", RUST_TOOLS, rust_tests::ignored_stage),
    TestStage::new("witness", &[], witness::stage)
        .reading(&[NODE_FIXTURES, NODE_TESTS, NODE])
        .with_prebuild(witness::build),
    TestStage::new("bench-node", &[&setup::SERVERS], bench::node_stage)
        .reading(&[NODE_BENCHES, NODE_FIXTURES, NODE])
        .with_prebuild(|| compile(bench::node_bench_command())),
    TestStage::new("consumers", npm::consumers::NEEDS, npm::consumers::stage)
        .reading(&[NPM_TESTS, NPM, NODE, PAGES, SCRIPT_FIXTURES, MOBILE, DOCS])
        .with_prebuild(|| web::build().map(drop)),
    TestStage::new("web", browser_tests::NEEDS, browser_tests::stage)
        .reading(&[BROWSER_TESTS, SCRIPT_FIXTURES, PAGES, NPM, NODE])
        .with_modules(browser_tests::modules),
    TestStage::new("mobile-size", &[], bindings::weight)
        .reading(&[MOBILE])
        .with_prebuild(|| bindings::library().map(drop)),
    TestStage::new("python-package", &[&setup::PYTHON_PACKAGING], bindings::python::stage)
        .reading(&[PYTHON, MOBILE])
        .with_prebuild(bindings::python::install),
    TestStage::new("scans", bindings::scans::NEEDS, bindings::scans::stage).reading(&[
        PYTHON,
        MOBILE,
        NODE,
        NPM,
        SCRIPT_FIXTURES,
    ]),
    TestStage::new("kotlin", &[&setup::JVM], bindings::kotlin::stage)
        .reading(&[KOTLIN, MOBILE])
        .with_prebuild(bindings::kotlin::package),
    TestStage::new("swift", &[&setup::SWIFT], bindings::swift::stage)
        .reading(&[SWIFT, MOBILE, DOCS])
        .with_prebuild(bindings::swift::build),
    TestStage::new("ios-app", &[&setup::SWIFT], bindings::swift::app_stage)
        .reading(&[SWIFT, MOBILE, KOTLIN, NODE])
        .with_prebuild(bindings::swift::build_app_model),
    TestStage::new("samples", &[&setup::PYTHON_PACKAGING, &setup::JVM, &setup::SWIFT], bindings::samples::stage)
        .reading(&[MOBILE, KOTLIN, SWIFT, PYTHON, NODE]),
    TestStage::new("fhir-clients", clients::NEEDS, clients::stage).reading(&[NODE]).with_prebuild(clients::build),
    TestStage::new("app", app::TEST_NEEDS, app::stage)
        .reading(&[KOTLIN, MOBILE, NODE, PAGES])
        .with_prebuild(app::build_tests),
    TestStage::new("fuzz", &[], fuzz::stage).reading(&[NODE]).with_prebuild(fuzz::build),
    TestStage::new("docs", &[], |run| run.check(&mut rust_lints::rustdoc()?))
        .reading(&[NODE, NPM, MOBILE, DOCS])
        .with_prebuild(|| command::run(&mut rust_lints::rustdoc()?)),
    TestStage::new("core-plain", &[], |run| run.check(&mut core_plain()))
        .reading(&[])
        .with_prebuild(|| compile(core_plain())),
    TestStage::new("contract-sdk", &[&setup::LINTERS, &setup::BARE_TARGET], rust_lints::contract_sdk_stage)
        .reading(&[NODE]),
    TestStage::new("no-std", &[&setup::BARE_TARGET], |run| run.check(&mut no_std()))
        .reading(&[])
        .with_prebuild(|| command::run(&mut no_std())),
];

const RUST_TOOLS: &[&Prerequisite] = &[&setup::CARGO_NEXTEST, &setup::CONTRACT_COMPILER];
const SYSTEM_TOOLS: &[&Prerequisite] =
    &[&setup::CARGO_NEXTEST, &setup::SERVERS, &setup::OPERATIONS, &setup::CONTRACT_COMPILER, &setup::PYTHON];
const NPM_TOOLS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::BROWSER];

/// The slow stages, which `cargo xtask test --long` adds: longer versions of the regular stages, and benchmarks.
const LONG_STAGES: &[TestStage] = &[
    TestStage::new("semver", &[&setup::CARGO_SEMVER_CHECKS], semver::stage),
    TestStage::new("install", install_check::NEEDS, install_check::stage),
    TestStage::new("debian", &[], debian::stage),
    TestStage::new("other-servers", &[&setup::SERVERS, &setup::SEAWEEDFS], other_servers),
    TestStage::new("wasm-pack", npm::WASM_PACK_NEEDS, npm::wasm_pack_stage),
    TestStage::new("webkit", web_tools::NEEDS, browser_tests::webkit_stage),
    TestStage::new("android-example", &[&setup::JVM], app::packages::example_stage),
    TestStage::new("android-art", app::packages::NEEDS, app::packages::art_stage),
    TestStage::new("android-arm64", app::packages::NEEDS, app::packages::arm64_stage),
    TestStage::new("xcframework", &[&setup::SWIFT], bindings::ios::check::stage),
    TestStage::new("swift-consumer", &[&setup::SWIFT], bindings::swift::consumer::stage),
    TestStage::new("fuzz-long", &[&setup::CARGO_FUZZ], |_| passed(fuzz::task(&[]))),
    TestStage::new("faults", &[], |_| passed(faults::task(&[]))),
    TestStage::new("faults-pauses", &[], |_| passed(faults::task(&["pauses"]))),
    TestStage::new("faults-standby", &[], |_| passed(faults::task(&["standby"]))),
    TestStage::new("faults-network", &[], |_| passed(faults::task(&["network"]))),
    TestStage::new("faults-upgrade", &[], |_| passed(faults::task(&["upgrade"]))),
    TestStage::new("faults-simulation", &[], |_| passed(faults::task(&["simulation"]))),
    TestStage::new("faults-servers", &[], |_| passed(faults::task(&["servers"]))),
    TestStage::new("miri", &[&setup::NIGHTLY, &setup::RUST_SRC, &setup::MIRI], |_| passed(miri::task(&[]))),
    TestStage::new("cover", &[&setup::LLVM_TOOLS, &setup::CARGO_LLVM_COV], |_| passed(cover::task(&[]))),
    TestStage::new("reproduce", web_tools::NEEDS, |_| passed(reproduce::task(&[]))),
    TestStage::new("bench", browser_tests::NEEDS, |_| passed(bench::task(&[]))),
    TestStage::new("bench-node-long", &[], |_| passed(bench::task(&["node"]))),
    TestStage::new("bench-growth", &[], |_| passed(bench::task(&["growth"]))),
    TestStage::new("bench-join", &[], |_| passed(bench::task(&["join"]))),
    TestStage::new("bench-network", &[], |_| passed(bench::task(&["network"]))),
];

/// Repeats the tests with PostgreSQL through PgBouncer, and those with S3 against SeaweedFS.
fn other_servers(run: &mut TestRun) -> Result<StageOutcome> {
    run.check(programs::tests(&["--test", "all"], "scale::").envs([
        ("MEDPROOF_PGBOUNCER", "1"),
        ("MEDPROOF_SEAWEEDFS", "1"),
        ("MEDPROOF_EVERY_QUERY", "1"),
    ]))
}

fn passed(result: Result) -> Result<StageOutcome> {
    result.map(|()| StageOutcome::Passed)
}

fn core_plain() -> Command {
    let mut cargo = command::cargo();
    cargo.args(["test", "--package", "medproof-core", "--no-default-features", "--no-fail-fast"]);
    cargo
}

/// Builds tests or a benchmark without running them.
fn compile(mut cargo: Command) -> Result {
    command::run(cargo.arg("--no-run"))
}

/// Returns the command that checks `medproof-core` for a target without `std`. It fails if any dependency needs `std`.
fn no_std() -> Command {
    let mut build = setup::cargo_for(setup::BARE, "check");
    build.args(["--package", "medproof-core", "--no-default-features", "--features", "prove,serde"]);
    build
}

fn deny(run: &mut TestRun) -> Result<StageOutcome> {
    run.cargo(&["deny", "--all-features", "check", "licenses", "bans", "sources"])
}

/// Runs every `*.test.mjs` file of the Node tests.
fn node(run: &mut TestRun) -> Result<StageOutcome> {
    let mut node = command::program("node");
    node.args(["--test", "--test-reporter=tap"]).current_dir(paths::node_tests());
    run.check(&mut node)
}

fn vectors_python(run: &mut TestRun) -> Result<StageOutcome> {
    let script = paths::root().join("tests/conformance/python/verify.py");
    run.check(setup::python()?.arg(script).arg(paths::vectors()))
}

/// Gives the vectors of recorded packs, reports and rules version 5 to the last released verifiers that predate them.
fn released_verifier(run: &mut TestRun) -> Result<StageOutcome> {
    let script = paths::root().join("tests/conformance/released_verifier.py");

    for commit in ["22be789", "6fa3dd4", "ebfe16b"] {
        if !command::succeeds(command::program("git").args(["cat-file", "-e", commit])) {
            return Ok(StageOutcome::Skipped(format!("commit {commit} is not in this checkout's git history")));
        }
        run.check(setup::python()?.arg(&script).arg(commit))?;
    }
    Ok(StageOutcome::Passed)
}

#[cfg(test)]
mod tests {
    use super::{QUICK_STAGES, setup};

    #[test]
    fn the_quick_check_needs_no_other_runtime_or_server() {
        let heavy = [setup::JVM, setup::ICU, setup::SHOP_RUNTIMES, setup::FIREFOX, setup::SERVERS, setup::OPERATIONS];
        for need in QUICK_STAGES.iter().flat_map(|stage| stage.needs) {
            assert!(heavy.iter().all(|tool| tool.name != need.name), "{}", need.name);
        }
    }
}
