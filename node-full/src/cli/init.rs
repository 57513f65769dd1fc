//! `medproof init`: creates the data folder for a new node.

use super::{
    CommandContext,
    output::{CommandOutput, OutputMessage, Result},
};
use clap::Args;
use medproof_basics::{error::NodeError, folder, keyring::to_hex, text::check_name};
use medproof_core::{anchor::Anchor, encoding::Message};
use medproof_ledger::{
    genesis_file::GenesisFile,
    node::{init, init_with},
};
use medproof_server::status::service::clock_guard;
use serde_json::json;
use std::path::PathBuf;

/// Create the data folder for a new node.
#[derive(Debug, Args)]
pub(crate) struct InitCommand {
    /// The name of the chain and of its one member.
    #[arg(long, default_value = "MedProof")]
    name: String,
    /// Start the chain from this `genesis.toml`.
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    genesis: Option<PathBuf>,
}

impl InitCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let data = &context.folder;
        check_name("--name", &self.name)?;
        match self.genesis {
            Some(path) => init_with(data, GenesisFile::load(&path)?)?,
            None => init(data, &self.name, jiff::Timestamp::now())?,
        }
        clock_guard::confirm(data)?;
        let path = data.anchor();
        let anchor = Anchor::from_bytes(&folder::read(&path)?)
            .map_err(|cause| NodeError::contents(&path, cause.code()).with_source(cause))?;
        let (chain_id, fingerprint) = (to_hex(&anchor.chain_id().0), anchor.fingerprint());
        let message =
            OutputMessage::new("cli.init").with("path", data.path().display()).with("fingerprint", &fingerprint);
        let view = json!({ "data": data.path(), "anchor": path, "chain_id": chain_id, "fingerprint": fingerprint });
        Ok(CommandOutput::message(message, view))
    }
}
