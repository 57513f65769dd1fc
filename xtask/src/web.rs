//! Builds the web pages, which depend on the npm package, into the target directory, and checks their sizes.

use crate::stage::{StageOutcome, TestRun};
use crate::web_tools::{NEEDS, install_package, node};
use crate::{Result, bindings, build_cache, command, npm, paths, reproduce, setup, site, size, table};
use std::path::{Path, PathBuf};

/// `cargo xtask web`: builds the pages.
pub(crate) fn task(arguments: &[&str]) -> Result {
    crate::expect_no_arguments(arguments)?;
    setup::provide(NEEDS)?;
    println!("  the pages lie in {}", build()?.display());
    Ok(())
}

/// Builds all that a node serves if it is out of date, and returns its directory.
pub(crate) fn build() -> Result<PathBuf> {
    // The manual's generator writes temporary files into `demo-web`, which another thread would take for a change.
    build_cache::once_per_run("web", || {
        let (copy, manual) = (build_pages()?.join("manual"), site::build()?);
        build_cache::build_if_changed(&copy, &[manual.with_extension("made-from")], || {
            bindings::recreate_dir(&copy)?;
            paths::copy(&manual, &copy)
        })
    })?;
    Ok(folder())
}

/// Like [`build`], without the manual.
pub(crate) fn build_pages() -> Result<PathBuf> {
    let (package, site) = (npm::build()?, folder());
    let inputs = [npm::build_inputs(), vec![paths::demo_web(), paths::root().join("xtask/src/web.rs")]].concat();
    build_cache::build_if_changed(&site, &inputs, || {
        build_into(&site, &package)?;
        // The package ships the widget, which is built from it.
        let widget = package.join("widget");
        bindings::recreate_dir(&widget)?;
        paths::copy(&site.join("widget/v1"), &widget)
    })?;
    Ok(site)
}

fn folder() -> PathBuf {
    paths::target().join("web/site")
}

fn build_into(site: &Path, package: &Path) -> Result {
    install_package(package)?;
    // Each build first empties its output directory. A build that writes to a parent directory must therefore run
    // before the builds that write to its subdirectories.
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

/// Builds the npm package and the pages, and checks their types and sizes.
pub(crate) fn build_stage(_: &mut TestRun) -> Result<StageOutcome> {
    let site = build()?;
    install_package(&npm::build()?)?;
    for project in [".", "src/saved", "manual"] {
        command::run(node("@typescript/native/bin/tsc").args(["-p", project]))?;
    }
    reproduce::check_no_local_paths(&site)?;
    sizes(&site).map(|()| StageOutcome::Passed)
}

/// Prints the download sizes of the patient page, the npm package and the widget, and checks their limits.
pub(crate) fn sizes(site: &Path) -> Result {
    check_page_size(site)?;
    npm::widget(site)
}

/// Prints the download size for a first visit to the patient page, and checks its limit. The scanner is not counted.
fn check_page_size(site: &Path) -> Result {
    let mut rows = Vec::new();
    let mut total = 0;
    for path in std::fs::read_dir(site.join("assets"))?.map(|entry| entry.map(|entry| entry.path())) {
        let path = path?;
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        // Skip files that are loaded on demand. Also skip the English texts, because a visitor loads only one language
        // and the Chinese texts are the larger ones.
        if LAZY_LOADED.iter().any(|start| name.starts_with(start)) {
            continue;
        }
        let [raw, gzip, _] = size::measure(&path)?;
        total += gzip;
        rows.push(vec![name, raw.to_string(), gzip.to_string()]);
    }
    rows.sort();
    let [raw, gzip, _] = size::measure(&site.join("index.html"))?;
    total += gzip;
    rows.push(vec!["index.html".into(), raw.to_string(), gzip.to_string()]);
    rows.push(vec!["together".into(), String::new(), total.to_string()]);
    table::print("The patient page, without its scanner", &["file", "raw", "gzip -9"], &rows);
    if total > MAX_GZIP_BYTES {
        return Err(format!("the patient page has {total} bytes by gzip, more than {MAX_GZIP_BYTES}").into());
    }
    println!("  by gzip {total} of at most {MAX_GZIP_BYTES} bytes");
    Ok(())
}

/// Name prefixes of the files that do not count towards the page's size. These are the English texts (smaller than the
/// Chinese ones), the verifier for older browsers, and the code that is loaded on demand.
const LAZY_LOADED: &[&str] = &[
    "zxing_",
    "scan_worker",
    "about-",
    "camera-",
    "edition-",
    "leaflet",
    "report-",
    "screens-",
    "saved_",
    "cabinet-",
    "kept-",
    "lasting-",
    "watch-",
    "several-",
    "qr-",
    "demo_start-",
    "history",
    "medproof_wasm_fallback",
    "flow-",
    "shared-",
    "en-",
];

/// The maximum gzipped size of everything the patient page downloads before its first verdict. `download_size.test.js`
/// limits the whole first visit, including the node's responses.
const MAX_GZIP_BYTES: u64 = 340 * 1024;
