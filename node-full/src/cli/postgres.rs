//! `medproof postgres`: the ledger's tables in PostgreSQL.

use super::{
    Context,
    control::{self, Request},
    output::{CommandOutput, OutputMessage, Result},
};
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(crate) enum Postgres {
    /// Rebuild all rows from the ledger; the node may be running.
    Rebuild,
}

impl Postgres {
    pub(crate) fn perform(self, context: &Context) -> Result<CommandOutput> {
        let done = match self {
            Self::Rebuild => control::perform(&context.folder, &Request::Rebuild)?,
        };
        Ok(CommandOutput::message(
            OutputMessage::new("cli.postgres.rebuilt").with("height", done.get("height").unwrap_or(&done)),
            done,
        ))
    }
}
