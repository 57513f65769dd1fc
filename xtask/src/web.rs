//! The pages: built over the npm package into the target folder, and tested in a browser.

use crate::setup::{self, Part};
use crate::stage::{Outcome, Run};
use crate::{Result, bindings, command, demonstration, made, npm, place, programs, reproduce, size, table};
use std::{
    path::{Path, PathBuf},
    process::Command,
};

/// What building the pages needs.
pub(crate) const NEEDS: &[&Part] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::WEB_PACKAGES];

/// What testing them needs.
pub(crate) const TEST_NEEDS: &[&Part] =
    &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::WEB_PACKAGES, &setup::BROWSER];

/// `cargo xtask web`: builds the pages.
pub(crate) fn task(arguments: &[&str]) -> Result {
    crate::refuse(arguments)?;
    setup::provide(NEEDS)?;
    println!("  the pages lie in {}", build()?.display());
    Ok(())
}

/// Builds the widget and the pages, if they are not there as their sources are; answers their folder.
pub(crate) fn build() -> Result<PathBuf> {
    let (package, site) = (npm::build()?, place::target().join("web/site"));
    let inputs = [npm::read_by_build(), vec![place::demo_web()]].concat();
    made::once(&site, &inputs, || build_into(&site, &package))?;
    Ok(site)
}

fn build_into(site: &Path, package: &Path) -> Result {
    let modules = place::demo_web().join("node_modules");
    let installed = modules.join("@medproof/verify");
    bindings::renew(&installed)?;
    // As npm would install it: without its sources.
    for folder in ["dist", "messages"] {
        place::copy(&package.join(folder), &installed.join(folder))?;
    }
    std::fs::copy(package.join("package.json"), installed.join("package.json"))?;
    let node = |script: &str| {
        let mut node = command::program("node");
        node.arg(modules.join(script)).current_dir(place::demo_web());
        node
    };
    for project in [".", "src/saved"] {
        command::run(node("typescript/bin/tsc").args(["-p", project]))?;
    }
    // Each empties its folder first, so a page comes before what lies below it.
    let builds = [
        ("vite.config.ts", site.to_path_buf()),
        ("vite.shops.config.ts", site.join("widget")),
        ("vite.widget.config.ts", site.join("widget/v1")),
        ("vite.console.config.ts", site.join("console")),
        ("vite.my.config.ts", site.join("my")),
        ("vite.playground.config.ts", site.join("playground")),
    ];
    for (config, folder) in builds {
        let mut vite = node("vite/bin/vite.js");
        command::run(vite.args(["build", "--config", config, "--emptyOutDir", "--outDir"]).arg(folder))?;
    }
    Ok(())
}

/// Every test of the pages: against the lying node, and against a real one. Pictures of each state go to the folder that
/// `MEDPROOF_PICTURES` names.
pub(crate) fn stage(run: &mut Run) -> Result<Outcome> {
    let site = build()?;
    reproduce::names_no_folder(&site)?;
    sizes(&site)?;
    run.check(&mut in_browser(&site)?)
}

/// Prints what a browser loads for the patient page, the npm package and the widget, and holds it against its bounds.
pub(crate) fn sizes(site: &Path) -> Result {
    weigh(site)?;
    npm::widget(site)
}

/// How long the patient page takes for an answer, and the console for a pack that is given out and for its lists, against their
/// bounds.
pub(crate) fn bench() -> Result {
    let mut runner = in_browser(&build()?)?;
    // One after the other: side by side they would time each other. And in the browser that people have.
    runner.env("MEDPROOF_CHROMIUM", "/usr/bin/chromium");
    let benches = ["speed.bench.js", "giving.bench.js", "lists.bench.js", "day.bench.js"];
    command::run(runner.arg("--test-concurrency=1").args(benches))
}

/// Writes thirty photographs into `folder`, and which of them the patient page reads.
pub(crate) fn photographs(folder: &Path) -> Result {
    let mut runner = in_browser(&build()?)?;
    command::run(runner.env("MEDPROOF_PICTURES", folder).arg("photographs.bench.js"))
}

/// The test runner, for the files of `tests/web`.
fn in_browser(site: &Path) -> Result<Command> {
    let mut runner = command::program("node");
    // Two files at a time: left to itself Node runs one where there are two cores, and much of a file is waiting.
    runner.args(["--test", "--test-concurrency=2", "--test-reporter=tap"]);
    runner.current_dir(place::root().join("tests/web"));
    runner.env("MEDPROOF_SITE", site).env("MEDPROOF_LIAR", programs::build(programs::LIAR)?);
    runner.env("MEDPROOF_NODE", programs::build(programs::NODE)?);
    runner.env("MEDPROOF_DEMO", demonstration::data()?);
    runner.env("MEDPROOF_TOOLS_NODE", place::node_tests().join("node_modules"));
    Ok(runner)
}

/// Prints what a first visitor of the patient page loads, without the scanner, and holds it against its bound.
fn weigh(site: &Path) -> Result {
    let mut rows = Vec::new();
    let mut together = 0;
    for path in std::fs::read_dir(site.join("assets"))?.map(|entry| entry.map(|entry| entry.path())) {
        let path = path?;
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        // One of two languages is loaded; the larger one counts.
        if NOT_LOADED.iter().any(|start| name.starts_with(start)) {
            continue;
        }
        let [raw, gzip, _] = size::measure(&path)?;
        together += gzip;
        rows.push(vec![name, raw.to_string(), gzip.to_string()]);
    }
    rows.sort();
    let [raw, gzip, _] = size::measure(&site.join("index.html"))?;
    together += gzip;
    rows.push(vec!["index.html".into(), raw.to_string(), gzip.to_string()]);
    rows.push(vec!["together".into(), String::new(), together.to_string()]);
    table::print("The patient page, without its scanner", &["file", "raw", "gzip -9"], &rows);
    if together > BOUND_GZIP {
        return Err(format!("the patient page has {together} bytes by gzip, more than {BOUND_GZIP}").into());
    }
    println!("  by gzip {together} of at most {BOUND_GZIP} bytes");
    Ok(())
}

/// What is loaded when somebody scans, keeps a pack, checks several, asks what happened, opens what was kept of that or has a
/// recalled pack, and the smaller of two languages.
const NOT_LOADED: &[&str] = &[
    "zxing_",
    "scan_worker",
    "cabinet-",
    "kept-",
    "lasting-",
    "watch-",
    "several-",
    "qr-",
    "history",
    "medproof_wasm_full",
    "full_verifier-",
    "flow-",
    "shared-",
    "en-",
];

/// Maximum size of the patient page until its first answer. `light.test.js` checks the same in a browser, with the node's answers.
const BOUND_GZIP: u64 = 300 * 1024;
