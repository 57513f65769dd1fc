//! libfaketime and promtool. Tests report a skip if one is missing.

use super::{Prerequisite, browser::apt_install_optional};
use crate::command;

pub(crate) const OPERATIONS: Prerequisite = Prerequisite {
    name: "operations",
    about: "tests with wrong clocks, and of the metrics",
    present: || ["faketime", "promtool"].iter().all(|name| command::succeeds(command::program(name).arg("--version"))),
    install: || apt_install_optional(&["faketime", "prometheus"]),
};
