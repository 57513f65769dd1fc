//! `medproof contract new`, `build` and `test`, which work on a source folder and need no node.

use super::super::output::{CommandOutput, OutputMessage, Printer, Result};
use clap::{Args, builder::PossibleValuesParser};
use medproof_basics::{code::Code, error::NodeError, keyring::to_hex, text::printable_name};
use medproof_contracts::{
    Program, project, standard,
    testing::{self, TestResult},
};
use medproof_core::hash::sha256;
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
};

/// A source folder to create.
#[derive(Debug, Args)]
pub(crate) struct NewArgs {
    /// The folder to create.
    folder: PathBuf,
    /// Copy this standard contract instead of the starter.
    #[arg(long, value_name = "NAME", value_parser = PossibleValuesParser::new(standard::ALL.map(|it| it.name)))]
    from: Option<String>,
    /// The contract's name; defaults to the folder's, or to that of the copied contract.
    #[arg(long)]
    name: Option<String>,
}

/// An existing source folder.
#[derive(Debug, Args)]
pub(crate) struct FolderArgs {
    /// The contract's source folder.
    #[arg(default_value = ".")]
    folder: PathBuf,
}

impl NewArgs {
    pub(super) fn create(self, output: &Printer) -> Result<CommandOutput> {
        let (source, name) = match self.from.as_deref().and_then(standard::find) {
            // A copy keeps its name, so that it builds the shipped module.
            Some(standard) => (&standard.source, self.name),
            None => (&standard::STARTER, self.name.or_else(|| Some(self.folder.file_name()?.to_string_lossy().into()))),
        };
        project::create(&self.folder, source, name.as_deref())?;
        let path = self.folder.display().to_string();
        Ok(CommandOutput::lines(vec![output.phrase("done.contract-new", &[("path", &path)])], json!({ "path": path })))
    }
}

impl FolderArgs {
    pub(super) fn build(self, output: &Printer) -> Result<CommandOutput> {
        Ok(module_output(output, &self.folder.join(project::MODULE_FILE), &project::build(&self.folder)?))
    }

    pub(super) fn test(self, output: &Printer) -> Result<CommandOutput> {
        run_tests(output, &self.folder, &project::build(&self.folder)?)
    }
}

/// Describes a module's file by its size and hash.
pub(super) fn module_output(output: &Printer, path: &Path, wasm: &[u8]) -> CommandOutput {
    let (path, hash) = (path.display().to_string(), to_hex(&sha256(wasm).0));
    let line = output.phrase("contract.module", &[("path", &path), ("len", &wasm.len()), ("hash", &hash)]);
    CommandOutput::lines(vec![line], json!({ "path": path, "len_bytes": wasm.len(), "hash": hash }))
}

/// Runs the tests in `folder` on `wasm`. The exit code is 1 if any of them fails.
pub(super) fn run_tests(output: &Printer, folder: &Path, wasm: &[u8]) -> Result<CommandOutput> {
    let path = folder.join(project::TESTS_FILE);
    let tests = fs::read_to_string(&path).map_err(|cause| NodeError::file(&path, &cause))?;
    let results = testing::run(&Program::load(wasm)?, &tests)?;
    let failed = results.iter().filter(|result| result.failure.is_some()).count();
    let mut lines: Vec<_> = results.iter().flat_map(|result| result_lines(output, result)).collect();
    lines.push(match failed {
        0 => output.phrase("contract.tests-passed", &[("count", &results.len())]),
        _ => output.render(&OutputMessage::new(Code::CliContractTests.as_str()).with("count", failed)),
    });
    let tests: Vec<_> = results.iter().map(result_view).collect();
    let view = json!({ "hash": to_hex(&sha256(wasm).0), "failed": failed, "tests": tests });
    Ok(CommandOutput { exit: u8::from(failed > 0), ..CommandOutput::lines(lines, view) })
}

fn result_lines(output: &Printer, result: &TestResult) -> Vec<String> {
    let Some(failure) = &result.failure else {
        return vec![output.phrase("contract.test-passed", &[("name", &result.name)])];
    };
    let mut lines = vec![output.phrase("contract.test-failed", &[("name", &result.name), ("step", &failure.step)])];
    let nothing = [output.phrase("word.no-rows", &[])];
    for (key, listed) in [("contract.test-expected", &failure.expected), ("contract.test-found", &failure.found)] {
        let listed = if listed.is_empty() { &nothing[..] } else { listed };
        lines.extend(listed.iter().map(|line| output.phrase(key, &[("line", &printable_name(line))])));
    }
    lines
}

fn result_view(result: &TestResult) -> Value {
    let failure = result.failure.as_ref();
    let failure = failure.map(|it| json!({ "step": it.step, "expected": it.expected, "found": it.found }));
    json!({ "name": result.name, "failure": failure })
}
