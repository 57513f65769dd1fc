//! `medproof objects`: snapshots and blocks in object storage.

use super::{
    CommandContext,
    control::{self, ControlRequest},
    output::{CommandOutput, OutputMessage, Result},
    progress,
    run_file::RunningNodeInfo,
};
use clap::Subcommand;
use medproof_ledger::joining::adopt;
use medproof_server::replication;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum ObjectStoreCommand {
    /// Store a snapshot for new nodes; the node may be running.
    Snapshot,
    /// Bring a stopped node's ledger up to date. An empty ledger starts from the newest snapshot.
    Fetch {
        /// Read the chain and peers from this file, written by `join`. The node saves a copy.
        #[arg(long, value_name = "FILE")]
        network: Option<PathBuf>,
        /// Ignore snapshots: execute every block and store every event.
        #[arg(long)]
        replay: bool,
    },
}

impl ObjectStoreCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let data = &context.folder;
        let (code, done) = match self {
            Self::Snapshot => ("cli.objects.snapshot", control::perform(data, &ControlRequest::Snapshot)?),
            Self::Fetch { network, replay } => {
                RunningNodeInfo::require_stopped(data)?;
                network.map(|path| adopt(data, &path)).transpose()?;
                let bar = progress::counter();
                let fetched = replication::objects::fetch(data, !replay, &mut |height| bar.set_position(height));
                bar.finish_and_clear();
                ("cli.objects.fetched", serde_json::json!(fetched?))
            }
        };
        Ok(CommandOutput::message(OutputMessage::new(code).with("height", done.get("height").unwrap_or(&done)), done))
    }
}
