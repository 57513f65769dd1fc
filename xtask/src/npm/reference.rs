//! The npm package's API reference, generated from its types.

use crate::{Result, command, paths};
use std::path::{Path, PathBuf};

/// Generates the API reference for the built package and returns its directory. Fails if the reference mentions a type
/// that it does not document.
pub(crate) fn write(package: &Path) -> Result<PathBuf> {
    let folder = paths::target().join("npm/api");
    let mut typedoc = command::program("node");
    typedoc.arg(paths::consumers().join("node_modules/typedoc/bin/typedoc")).current_dir(package);
    typedoc.args(["--excludeInternal", "--excludePrivate", "--disableSources", "--hideGenerator"]);
    typedoc.args(["--treatWarningsAsErrors", "--name", "@medproof/verify", "--out"]).arg(&folder);
    command::run(&mut typedoc)?;
    Ok(folder)
}
