//! Sets up two Python environments. The first provides the `cryptography` package; it is the system's Python if that
//! has the package, and otherwise a virtual environment in the tools directory. The second environment holds MedProof's
//! own Python package.

use super::{InstallOutcome, Prerequisite};
use crate::{Result, command, paths};
use std::fs;
use std::path::PathBuf;
use std::process::Command;

pub(crate) const PYTHON: Prerequisite =
    Prerequisite { name: "python", about: "the second verifier", present: || python().is_ok(), install };

pub(crate) const PYTHON_PACKAGING: Prerequisite = Prerequisite {
    name: "python-packaging",
    about: "the Python package, and the checks of Python code",
    present: || {
        let installed = fs::read_to_string(packaging().join(INSTALLED));
        installed.is_ok_and(|installed| installed == PACKAGES) && command::succeeds(package_python().arg("--version"))
    },
    install: install_packaging,
};

/// Creates a command for the interpreter that the Python package is installed into.
pub(crate) fn package_python() -> Command {
    command::program(&packaging().join("bin/python").display().to_string())
}

/// Creates a command for a Python interpreter that has `cryptography`, which the independent Python verifier needs.
pub(crate) fn python() -> Result<Command> {
    let candidates = [PathBuf::from("python3"), venv_dir().join("bin/python")];
    let able = candidates
        .into_iter()
        .map(|path| path.display().to_string())
        .find(|path| command::succeeds(command::program(path).args(["-c", "import cryptography"])));
    able.map(|path| command::program(&path)).ok_or_else(|| "no Python with the package `cryptography`".into())
}

fn install() -> Result<InstallOutcome> {
    command::run(command::program("python3").args(["-m", "venv"]).arg(venv_dir()))?;
    let pip = venv_dir().join("bin/pip").display().to_string();
    command::run(command::program(&pip).args(["install", "--quiet", "cryptography"]))?;
    Ok(InstallOutcome::Done)
}

fn install_packaging() -> Result<InstallOutcome> {
    command::run(command::program("python3").args(["-m", "venv"]).arg(packaging()))?;
    let requirements = packaging().join("requirements.txt");
    fs::write(&requirements, PACKAGES)?;
    command::run(package_python().args(["-m", "pip", "install", "--quiet", "--requirement"]).arg(&requirements))?;
    fs::rename(requirements, packaging().join(INSTALLED))?;
    Ok(InstallOutcome::Done)
}

fn packaging() -> PathBuf {
    paths::tools().join("python-packaging")
}

fn venv_dir() -> PathBuf {
    paths::tools().join("python")
}

/// Names, versions and hashes of the packages for [`PYTHON_PACKAGING`].
const PACKAGES: &str = include_str!("../../python.txt");

/// The name of the file that holds a copy of [`PACKAGES`] from the last installation.
const INSTALLED: &str = "installed.txt";
