//! The download size of the package, and its limit.

use super::module::SIMD;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, paths, size, table};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// The maximum gzipped size of everything that the README's example loads.
const MAX_GZIP_BYTES: u64 = 260 * 1024;

/// The maximum gzipped size that the widget's script may add to the package. Browsers check the integrity hash of a
/// script but not of its imports, so the widget must be a single file that includes both the English and the Chinese
/// texts.
const MAX_WIDGET_GZIP_BYTES: u64 = 40 * 1024;

pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    let gzip = print(&super::build()?)?;
    if gzip > MAX_GZIP_BYTES {
        return Err(format!("{gzip} bytes by gzip are more than {MAX_GZIP_BYTES}").into());
    }
    println!("  by gzip {gzip} of at most {MAX_GZIP_BYTES} bytes");
    Ok(StageOutcome::Passed)
}

/// Prints the widget's size, and checks how much it adds to the package.
pub(crate) fn widget(site: &Path) -> Result {
    let folder = site.join("widget/v1");
    let sizes = |file: &str| size::measure(&folder.join(file));
    let script = sizes("medproof-verify.js")?;
    let files = [SIMD.file, "en.json", "zh-Hans.json"];
    let mut rows = vec![row("medproof-verify.js", script)];
    for file in files {
        rows.push(row(file, sizes(file)?));
    }
    table::print("The widget", &["file", "raw", "gzip -9", "brotli"], &rows);
    let [_, mut more, _] = script;
    let dist = paths::target().join("npm/verify/dist");
    for file in with_imports(&dist, &["index.js"])? {
        let [_, gzip, _] = size::measure(&dist.join(file))?;
        more = more.saturating_sub(gzip);
    }
    println!("  the script adds {more} of at most {MAX_WIDGET_GZIP_BYTES} bytes by gzip to the package");
    if more > MAX_WIDGET_GZIP_BYTES {
        return Err(format!("the widget adds {more} bytes by gzip, more than {MAX_WIDGET_GZIP_BYTES}").into());
    }
    Ok(())
}

/// Prints the size of each file and returns the gzipped total.
pub(super) fn print(package: &Path) -> Result<u64> {
    let mut together = [0; 3];
    let mut rows = Vec::new();
    let mut files = with_imports(&package.join("dist"), &["index.js"])?;
    // A page loads one language, and the Chinese texts are the larger ones.
    files.extend([SIMD.file, "texts/zh-Hans.js"].map(String::from));
    for file in files {
        let sizes = size::measure(&package.join("dist").join(&file))?;
        rows.push(row(&file, sizes));
        together.iter_mut().zip(sizes).for_each(|(sum, size)| *sum += size);
    }
    rows.push(row("together", together));
    table::print("The npm package, as the README's example loads it", &["file", "raw", "gzip -9", "brotli"], &rows);
    let [_, gzip, _] = together;
    Ok(gzip)
}

/// Returns the entry points with all shared chunks that they import, directly or not.
fn with_imports(dist: &Path, entries: &[&str]) -> Result<BTreeSet<String>> {
    let mut pending: Vec<String> = entries.iter().map(ToString::to_string).collect();
    let mut files = BTreeSet::new();
    while let Some(file) = pending.pop() {
        let script = fs::read_to_string(dist.join(&file))?;
        if files.insert(file) {
            let paths = script.split('"').filter_map(|text| text.trim_start_matches('.').strip_prefix('/'));
            pending.extend(paths.filter(|name| name.starts_with("shared-")).map(String::from));
        }
    }
    Ok(files)
}

fn row(name: &str, sizes: [u64; 3]) -> Vec<String> {
    std::iter::once(name.to_owned()).chain(sizes.map(|size| size.to_string())).collect()
}
