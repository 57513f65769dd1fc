//! `medproof postgres`: the ledger's tables in PostgreSQL.

use super::{
    CommandContext,
    control::{self, ControlRequest, Replicated},
    node_client::typed,
    output::{CommandOutput, OutputMessage, Result},
};
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(crate) enum PostgresCommand {
    /// Rebuild all rows from the ledger; the node may be running.
    Rebuild,
}

impl PostgresCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let done = match self {
            Self::Rebuild => control::perform(&context.folder, &ControlRequest::Rebuild)?,
        };
        let Replicated { height } = typed(&done)?;
        Ok(CommandOutput::message(OutputMessage::new("cli.postgres.rebuilt").with("height", height), done))
    }
}
