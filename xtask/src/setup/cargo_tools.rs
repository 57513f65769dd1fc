//! Installation of cargo tools. An installed tool is kept if its version matches. Otherwise set-up installs a prebuilt
//! binary from a package registry, or builds the tool without optimisation: a tool that runs for seconds is not worth
//! minutes of compiling.

use super::{InstallOutcome, Prerequisite, wheels};
use crate::{Result, command, paths};
use std::fs;

pub(crate) const CARGO_DENY: Prerequisite = Prerequisite {
    name: "cargo-deny",
    about: "the check of licences and sources",
    present: || is_packaged("cargo-deny"),
    install: || install_prebuilt("cargo-deny"),
};

pub(crate) const CARGO_NEXTEST: Prerequisite = Prerequisite {
    name: "cargo-nextest",
    about: "the Rust tests",
    present: || is_packaged("cargo-nextest"),
    install: || install_prebuilt("cargo-nextest"),
};

pub(crate) const CARGO_FUZZ: Prerequisite = Prerequisite {
    name: "cargo-fuzz",
    about: "fuzzing",
    present: || is_packaged("cargo-fuzz"),
    install: || install_prebuilt("cargo-fuzz"),
};

pub(crate) const CARGO_LLVM_COV: Prerequisite = Prerequisite {
    name: "cargo-llvm-cov",
    about: "line coverage",
    present: || is_packaged("cargo-llvm-cov"),
    install: || install_prebuilt("cargo-llvm-cov"),
};

pub(crate) const CARGO_CYCLONEDX: Prerequisite = Prerequisite {
    name: "cargo-cyclonedx",
    about: "bills of materials",
    present: || has_version("cargo-cyclonedx", &["cyclonedx", "--version"], "0.5.10"),
    install: || build("cargo-cyclonedx", "0.5.10"),
};

pub(crate) const CARGO_SEMVER_CHECKS: Prerequisite = Prerequisite {
    name: "cargo-semver-checks",
    about: "the check that released Rust interfaces still work",
    present: || has_version("cargo-semver-checks", &["semver-checks", "--version"], "0.52.0"),
    install: || build("cargo-semver-checks", "0.52.0"),
};

pub(crate) const WASM_PACK: Prerequisite = Prerequisite {
    name: "wasm-pack",
    about: "the check that wasm-pack builds the same package",
    present: || has_version("wasm-pack", &["--version"], "0.15.2"),
    install: || build("wasm-pack", "0.15.2"),
};

pub(crate) const WASM_BINDGEN: Prerequisite = Prerequisite {
    name: "wasm-bindgen",
    about: "the check that wasm-pack builds the same package",
    present: || has_version("wasm-bindgen", &["--version"], &wasm_bindgen_version()),
    install: || build("wasm-bindgen-cli", &wasm_bindgen_version()),
};

/// Returns the version of the `wasm-bindgen` library in `Cargo.lock`. The command-line tool must have exactly the same
/// version.
fn wasm_bindgen_version() -> String {
    let lock = fs::read_to_string(paths::root().join("Cargo.lock")).unwrap_or_default();
    locked_version(&lock, "wasm-bindgen").unwrap_or_default().to_owned()
}

fn locked_version<'a>(lock: &'a str, name: &str) -> Option<&'a str> {
    let (_, after) = lock.split_once(&format!("\nname = \"{name}\"\nversion = \""))?;
    after.split_once('"').map(|(version, _)| version)
}

/// Returns true if `program` reports `version` when it is run with `arguments`.
fn has_version(program: &str, arguments: &[&str], version: &str) -> bool {
    let output = command::stdout(command::program(program).args(arguments));
    output.is_ok_and(|output| output.split_whitespace().any(|word| word == version))
}

fn is_packaged(name: &str) -> bool {
    wheels::version(name).is_some_and(|version| has_version(name, &["--version"], version))
}

/// Installs a prebuilt binary, or builds the tool if none fits this machine.
fn install_prebuilt(name: &str) -> Result<InstallOutcome> {
    match wheels::install(name) {
        Ok(()) => Ok(InstallOutcome::Done),
        Err(cause) => {
            println!("  no ready program ({cause}); building it");
            build(name, wheels::version(name).unwrap_or_default())
        }
    }
}

fn build(name: &str, version: &str) -> Result<InstallOutcome> {
    // Keep this build directory until the tool is installed, so that an interrupted build can resume.
    let objects = paths::tools().join("build");
    let install = |lock: &[&str]| {
        let mut cargo = command::cargo();
        cargo.args(["install", name, "--version", version, "--debug", "--force"]).args(lock);
        cargo.arg("--root").arg(paths::tools()).env("CARGO_TARGET_DIR", &objects);
        command::run(cargo.env("CARGO_PROFILE_DEV_DEBUG", "0").env("CARGO_PROFILE_DEV_OPT_LEVEL", "0"))
    };
    if let Err(cause) = install(&["--locked"]) {
        println!("  not with its own lock file ({cause}); trying the newest fitting dependencies");
        install(&[])?;
    }
    fs::remove_dir_all(&objects)?;
    Ok(InstallOutcome::Done)
}

#[cfg(test)]
mod tests {
    use super::locked_version;

    #[test]
    fn finds_exactly_the_named_package() {
        let lock = "[[package]]\nname = \"wasm-bindgen-test\"\nversion = \"0.3.80\"\n\n[[package]]\nname = \"wasm-bindgen\"\nversion = \"0.2.130\"\n";
        assert_eq!(locked_version(lock, "wasm-bindgen"), Some("0.2.130"));
        assert_eq!(locked_version(lock, "wasm"), None);
    }
}
