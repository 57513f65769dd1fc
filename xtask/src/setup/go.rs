//! Tools that are built with Go. Their checks report a skip on a machine without Go.

use super::{InstallOutcome, Prerequisite};
use crate::{Result, command, paths};

pub(crate) const ACTIONLINT: Prerequisite = Prerequisite {
    name: "actionlint",
    about: "the check of the GitHub workflows",
    present: || command::succeeds(command::program("actionlint").arg("-version")),
    install: || install("github.com/rhysd/actionlint/cmd/actionlint@v1.7.12"),
};

/// Builds the program `package` into the tools directory, without optimisation.
pub(super) fn install(package: &str) -> Result<InstallOutcome> {
    if command::succeeds(command::program("go").arg("version")) {
        let mut go = command::program("go");
        go.args(["install", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s", package]);
        command::run(go.env("CGO_ENABLED", "0").env("GOBIN", paths::tools().join("bin")))?;
    } else {
        println!("  the checks with {package} are skipped until you install Go");
    }
    Ok(InstallOutcome::Done)
}
