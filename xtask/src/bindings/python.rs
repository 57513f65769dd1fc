//! The Python package: installs it from the checkout as a user would, then runs its tests.

use super::{bindings, samples::LanguageSample};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, build_cache, command, programs, setup};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// Installs the wheel, runs all Python tests, and type-checks a program that uses it.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    install()?;
    require_current_stub()?;
    let tests = tests();
    // Check the type stubs against the generated Python module. Then use the stubs to type-check the package and its
    // tests.
    for check in [CHECK_STUBS, CHECK_PACKAGE_TYPES, CHECK_TEST_TYPES] {
        command::run(setup::package_python().args(check).current_dir(&tests))?;
    }
    let mut unittest = setup::package_python();
    unittest.env("MEDPROOF_LIAR", programs::build(programs::LIAR)?);
    run.check(unittest.args(["-B", "-m", "unittest", "discover", "--verbose"]).current_dir(&tests))
}

/// Compares the type stub with the installed module, and rewrites it under `MEDPROOF_WRITE_PAGES`. It is committed
/// because the quick check reads it without building the library.
fn require_current_stub() -> Result {
    let (folder, mut python) = (bindings().join("python"), setup::package_python());
    let stub = command::stdout(python.arg("-B").arg(folder.join("write_stub.py")))?;
    let file = folder.join("medproof/medproof_mobile.pyi");
    if fs::read_to_string(&file)?.trim() == stub.trim() {
        return Ok(());
    }
    if env::var_os("MEDPROOF_WRITE_PAGES").is_some() {
        fs::write(file, format!("{}\n", stub.trim()))?;
    }
    Err("the Python type stub is outdated: `MEDPROOF_WRITE_PAGES=1` rewrites it, and the next run installs it".into())
}

/// The Python sample programs: the `medproof-check` command and the quick-start example.
pub(crate) const SAMPLE: LanguageSample = LanguageSample { language: "Python", build: install, program, first };

fn program() -> Command {
    let mut python = setup::package_python();
    python.args(["-m", "medproof"]);
    python
}

fn first() -> Command {
    let mut python = setup::package_python();
    python.arg(bindings().join("examples/first.py"));
    python
}

/// Builds and installs the wheel, once per run.
pub(crate) fn install() -> Result {
    let mut pip = setup::package_python();
    pip.args(["-m", "pip", "install", "--quiet", "--force-reinstall", "--no-deps", "--no-build-isolation"]);
    build_cache::once_per_run("the installed wheel", || command::run(pip.arg(bindings().join("python"))))
}

/// Returns the command that benchmarks verification on `fixture`. The regular tests do not run it.
pub(crate) fn timing(fixture: &Path) -> Command {
    let mut python = setup::package_python();
    python.arg(tests().join("timing.py")).arg(fixture);
    python
}

fn tests() -> PathBuf {
    bindings().join("python/tests")
}

const CHECK_STUBS: &[&str] = &["-m", "mypy.stubtest", "--ignore-missing-stub", "medproof.medproof_mobile"];
const CHECK_PACKAGE_TYPES: &[&str] = &["-m", "mypy", "--strict", "--no-incremental", "-p", "medproof"];
// Tests do not need their own type annotations.
const CHECK_TEST_TYPES: &[&str] =
    &["-m", "mypy", "--strict", "--allow-untyped-defs", "--allow-untyped-calls", "--no-incremental", "."];
