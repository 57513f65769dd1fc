//! The C compiler for fully static binaries.

use super::Prerequisite;
use super::browser::apt_install;
use crate::command;

pub(crate) const MUSL: Prerequisite = Prerequisite {
    name: "musl",
    about: "the static program of the node",
    present: || command::succeeds(command::program("musl-gcc").arg("--version")),
    install: || apt_install(&["musl-tools"]),
};
