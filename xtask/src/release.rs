//! `cargo xtask release`: collects the packages of a release in one directory, with their checksums.

use crate::bindings::{self, kotlin};
use crate::{Result, command, debian, dist, npm, paths, setup, web, web_tools};
use std::fs;

/// Builds all packages. The arguments are those of `cargo xtask dist`.
pub(crate) fn task(arguments: &[&str]) -> Result {
    if !debian::is_available() {
        return Err("a release needs `dpkg-deb`".into());
    }
    let folder = paths::target().join("packages");
    bindings::recreate_dir(&folder)?;
    setup::provide(&[web_tools::NEEDS, &[&setup::JVM, &setup::PYTHON_PACKAGING]].concat())?;
    dist::task(arguments)?;
    paths::copy(&debian::packages(), &folder)?;
    // The npm package ships the widget, which is built with the pages.
    web::build()?;
    kotlin::package()?;
    for file in [npm::pack(&npm::build()?)?, kotlin::jar()] {
        fs::copy(&file, folder.join(file.file_name().unwrap_or_default()))?;
    }
    let mut pip = setup::package_python();
    pip.args(["-m", "pip", "wheel", "--quiet", "--no-deps", "--no-build-isolation", "--wheel-dir"]).arg(&folder);
    command::run(pip.arg(bindings::bindings().join("python")))?;

    let checksums =
        command::stdout(command::program("sha256sum").args(paths::files_under(&folder)?).current_dir(&folder))?;
    fs::write(folder.join("SHA256SUMS"), &checksums)?;
    println!("{checksums}  the packages are in {}", folder.display());
    Ok(())
}
