//! Linters for TypeScript, JavaScript, Python and GitHub workflows. `.eslintignore` and `ruff.toml` list the legacy
//! files that are exempt.

use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, all_passed, command, npm, paths};
use std::collections::BTreeMap;
use std::path::Path;

/// The tools that the linters need. The web pages' npm packages are included for their type definitions.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::NODE_PACKAGES, &setup::WEB_PACKAGES, &setup::PYTHON_PACKAGING];

/// Runs all linters, even if some of them fail.
pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    all_passed([scripts(), python(), python_types()]).map(|()| StageOutcome::Passed)
}

/// Lints the GitHub workflows.
pub(crate) fn workflows_stage(run: &mut TestRun) -> Result<StageOutcome> {
    if !(setup::ACTIONLINT.present)() {
        return Ok(StageOutcome::Skipped("actionlint is absent; set-up needs Go to build it".into()));
    }
    run.check(&mut command::program("actionlint"))
}

/// Lints TypeScript and JavaScript. `tsc` checks their types in the stage `pages`.
fn scripts() -> Result {
    let mut oxlint = command::program(&npm::tool(".bin/oxlint").display().to_string());
    oxlint.args(["--type-aware", "--deny-warnings", "--no-error-on-unmatched-pattern"]);
    command::run(oxlint.env("OXLINT_TSGOLINT_PATH", npm::tool(".bin/tsgolint")))
}

fn python() -> Result {
    command::run(setup::package_python().args(RUFF))
}

/// Type-checks the Python files that ruff lints, except tests.
fn python_types() -> Result {
    let files = command::stdout(setup::package_python().args(RUFF).arg("--show-files"))?;
    for source in source_by_folder(&files, &paths::root()).values() {
        let mut mypy = setup::package_python();
        // Read type information from imported files, but ignore their errors, because those files may be exempt from
        // linting.
        mypy.args(["-m", "mypy", "--strict", "--follow-imports=silent", "--cache-dir"]);
        mypy.arg(paths::target().join("mypy")).args(source);
        command::run(mypy.env("MYPYPATH", paths::root().join("mobile-bindings/python")))?;
    }
    Ok(())
}

/// Groups the Python sources in `files` (one per line) by directory, because mypy rejects two files with the same name.
fn source_by_folder<'a>(files: &'a str, root: &Path) -> BTreeMap<&'a Path, Vec<&'a Path>> {
    let mut folders = BTreeMap::<_, Vec<_>>::new();
    let source = files.lines().map(Path::new).filter(|file| is_source(file.strip_prefix(root).unwrap_or(file)));
    for (folder, file) in source.filter_map(|file| Some((file.parent()?, file))) {
        folders.entry(folder).or_default().push(file);
    }
    folders
}

fn is_source(file: &Path) -> bool {
    let is_python = file.extension().is_some_and(|extension| extension == "py" || extension == "pyi");
    is_python && !file.iter().any(|part| part == "tests")
}

const RUFF: &[&str] = &["-m", "ruff", "check", "--no-cache"];

#[cfg(test)]
mod tests {
    use super::source_by_folder;
    use std::path::Path;

    #[test]
    fn types_are_checked_in_source_and_not_in_tests() {
        let files = "/tests/it/ruff.toml\n/tests/it/a/one.py\n/tests/it/a/tests/test_one.py\n/tests/it/b/one.py\n\
            /tests/it/b/two.pyi\n/tests/it/tests/python/three.py\n";
        let found = source_by_folder(files, Path::new("/tests/it"));
        let found: Vec<String> = found.values().map(|folder| format!("{folder:?}")).collect();
        let expected = [r#"["/tests/it/a/one.py"]"#, r#"["/tests/it/b/one.py", "/tests/it/b/two.pyi"]"#];
        assert_eq!(found, expected);
    }
}
