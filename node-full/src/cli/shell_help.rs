//! `medproof completions` and `medproof man`: help for shells, generated from the commands' own definitions.

use super::{
    CliArgs, help,
    output::{CommandOutput, Result},
};
use clap::{Args, Command, CommandFactory};
use clap_complete::Shell;
use medproof_basics::error::NodeError;
use serde_json::json;
use std::{fs, path::PathBuf};

/// Print the completion script for a shell.
#[derive(Debug, Args)]
pub(crate) struct CompletionsCommand {
    /// The shell.
    shell: Shell,
}

/// Write a man page for each command.
#[derive(Debug, Args)]
pub(crate) struct ManCommand {
    /// The folder for the man pages.
    folder: PathBuf,
}

impl CompletionsCommand {
    pub(crate) fn perform(self) -> CommandOutput {
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut definition(), "medproof", &mut script);
        // The output would escape the tabs that indent the script.
        let script = String::from_utf8_lossy(&script).replace('\t', "    ");
        CommandOutput::lines(script.lines().map(String::from).collect(), json!({ "script": script }))
    }
}

impl ManCommand {
    pub(crate) fn perform(self) -> Result<CommandOutput> {
        fs::create_dir_all(&self.folder)
            .and_then(|()| clap_mangen::generate_to(definition(), &self.folder))
            .map_err(|cause| NodeError::file(&self.folder, &cause))?;
        let path = self.folder.join("medproof.1").display().to_string();
        Ok(CommandOutput::lines(vec![path.clone()], json!({ "path": path })))
    }
}

fn definition() -> Command {
    help::localised(CliArgs::command(), help::language()).disable_help_subcommand(true)
}
