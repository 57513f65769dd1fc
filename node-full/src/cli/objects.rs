//! `medproof objects`: snapshots and blocks in object storage.

use super::{
    Context,
    control::{self, Request},
    output::{Answer, Result, Told},
    progress,
    run_file::RunFile,
};
use clap::Subcommand;
use medproof_node::{ledger::joining::adopt, service::mirror};
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum Objects {
    /// Store a snapshot for new nodes; the node may be running.
    Snapshot,
    /// Bring a stopped node's ledger up to date. A new one begins from the newest snapshot.
    Fetch {
        /// Take the chain and the peers from this file, which `join` wrote. The node keeps a copy.
        #[arg(long, value_name = "FILE")]
        network: Option<PathBuf>,
        /// Use no snapshot: execute every block, and keep every event.
        #[arg(long)]
        replay: bool,
    },
}

impl Objects {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let data = &context.folder;
        let (code, done) = match self {
            Self::Snapshot => ("cli.objects.snapshot", control::perform(data, &Request::Snapshot)?),
            Self::Fetch { network, replay } => {
                RunFile::absent(data)?;
                network.map(|path| adopt(data, &path)).transpose()?;
                let bar = progress::counter();
                let fetched = mirror::objects::fetch(data, !replay, &mut |height| bar.set_position(height));
                bar.finish_and_clear();
                ("cli.objects.fetched", serde_json::json!(fetched?))
            }
        };
        Ok(Answer::told(Told::new(code).with("height", done.get("height").unwrap_or(&done)), done))
    }
}
