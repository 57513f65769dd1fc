//! libfaketime and promtool. Tests report a skip if one is missing.

use super::{InstallOutcome, Prerequisite, browser::apt_install};
use crate::{Result, command};

pub(crate) const OPERATIONS: Prerequisite = Prerequisite {
    name: "operations",
    about: "tests with wrong clocks, and of the metrics",
    present: || ["faketime", "promtool"].iter().all(|name| command::succeeds(command::program(name).arg("--version"))),
    install,
};

fn install() -> Result<InstallOutcome> {
    if let InstallOutcome::Manual(command) = apt_install(&["faketime", "prometheus"])? {
        println!("  some tests are skipped until you run: {command}");
    }
    Ok(InstallOutcome::Done)
}
