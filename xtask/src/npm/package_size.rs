//! The download size of the package, and its limit.

use super::module::SIMD;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, paths, size, table};
use std::fs;
use std::path::Path;

/// The maximum gzipped size of the wasm module and scripts together.
const MAX_GZIP_BYTES: u64 = 150 * 1024;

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
    let [_, wasm, _] = sizes(SIMD.file)?;
    let [_, gzip, _] = script;
    let more = (gzip + wasm).saturating_sub(print(&paths::target().join("npm/verify"))?);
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
    for file in files_loaded_by_page(&package.join("dist"))? {
        let sizes = size::measure(&package.join("dist").join(&file))?;
        rows.push(row(&file, sizes));
        together.iter_mut().zip(sizes).for_each(|(sum, size)| *sum += size);
    }
    rows.push(row("together", together));
    table::print("The npm package, as a page loads it", &["file", "raw", "gzip -9", "brotli"], &rows);
    let [_, gzip, _] = together;
    Ok(gzip)
}

/// Returns the wasm module, `index.js` and its imports. A page loads these files if it uses the verifier without the
/// networking code (`flow`).
fn files_loaded_by_page(dist: &Path) -> Result<Vec<String>> {
    let mut files = vec![SIMD.file.to_owned(), "index.js".to_owned()];
    let script = fs::read_to_string(dist.join("index.js"))?;
    files.extend(
        script
            .split(['"', '\''])
            .filter_map(|text| text.strip_prefix("./shared-"))
            .map(|name| format!("shared-{name}")),
    );
    Ok(files)
}

fn row(name: &str, sizes: [u64; 3]) -> Vec<String> {
    std::iter::once(name.to_owned()).chain(sizes.map(|size| size.to_string())).collect()
}
