//! `cargo xtask miri`: runs core's tests under Miri to find undefined behaviour.

use crate::{Result, command, setup};

pub(crate) fn task(filters: &[&str]) -> Result {
    setup::provide(&[&setup::NIGHTLY, &setup::RUST_SRC, &setup::MIRI])?;
    command::run(command::nightly_cargo().args(["miri", "test", "--package", "medproof-core", "--"]).args(filters))
}
