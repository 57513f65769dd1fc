//! The barcode scanner library: its Kotlin bindings and a host build for the tests.

use super::folder;
use crate::bindings::{copy_stripped, generate, kotlin};
use crate::{Result, command, paths};
use std::env::consts::{DLL_PREFIX, DLL_SUFFIX};

/// Builds the library and its bindings into the directories that Maven reads.
pub(super) fn provide() -> Result {
    command::run(command::cargo().args(["build", "--package", "medproof-scanner", "--profile", "mobile"]))?;
    let library = paths::target().join("mobile").join(format!("{DLL_PREFIX}medproof_scanner{DLL_SUFFIX}"));
    generate("kotlin", &library, &folder().join("generated"))?;
    copy_stripped(&library, &folder().join("test-resources").join(kotlin::jna_platform())).map(|_| ())
}
