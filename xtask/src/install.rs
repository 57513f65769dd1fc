//! `cargo xtask install`: installs an optimised node with the pages inside, for this machine.

use crate::{Result, command, paths, setup, web, web_tools};

/// Builds the pages and runs `cargo install` with `arguments`.
pub(crate) fn task(arguments: &[&str]) -> Result {
    setup::provide(web_tools::NEEDS)?;
    let mut cargo = command::cargo();
    cargo.args(["install", "--locked", "--path"]).arg(paths::root().join("node-full"));
    cargo.arg("--config").arg(paths::root().join("node-full/dist.toml"));
    // A relative `--root` means what it would in the user's shell.
    command::run(cargo.args(arguments).env("MEDPROOF_WEB", web::build()?).current_dir(std::env::current_dir()?))?;
    println!("  next: `medproof init --name NAME`, then `medproof run`");
    Ok(())
}
