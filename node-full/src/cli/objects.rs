//! `medproof objects`: snapshots and blocks in object storage.

use super::{
    CommandContext,
    control::{self, ControlRequest, Replicated},
    node_client::typed,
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
        let (code, height, done) = match self {
            Self::Snapshot => {
                let done = control::perform(data, &ControlRequest::Snapshot)?;
                ("cli.objects.snapshot", typed::<Replicated>(&done)?.height, done)
            }
            Self::Fetch { network, replay } => {
                RunningNodeInfo::require_stopped(data)?;
                network.map(|path| adopt(data, &path)).transpose()?;
                let bar = progress::counter();
                let fetched = replication::objects::fetch(data, !replay, &mut |height| bar.set_position(height));
                bar.finish_and_clear();
                let fetched = fetched?;
                ("cli.objects.fetched", fetched.height, serde_json::json!(fetched))
            }
        };
        Ok(CommandOutput::message(OutputMessage::new(code).with("height", height), done))
    }
}
