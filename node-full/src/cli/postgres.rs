//! `medproof postgres`: the ledger's tables in PostgreSQL.

use super::{
    Context,
    control::{self, Request},
    output::{Answer, Result, Told},
};
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(crate) enum Postgres {
    /// Rebuild all rows from the ledger; the node may be running.
    Rebuild,
}

impl Postgres {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let done = match self {
            Self::Rebuild => control::perform(&context.folder, &Request::Rebuild)?,
        };
        Ok(Answer::told(Told::new("cli.postgres.rebuilt").with("height", done.get("height").unwrap_or(&done)), done))
    }
}
