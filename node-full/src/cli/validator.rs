//! `medproof validator`: the validator set and this node's validator key.

use super::{
    CommandContext,
    approval::save_request,
    confirm::ConfirmationArgs,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Result},
    run_file::RunningNodeInfo,
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::{code::Code, config::Config, error::NodeError, folder::DataFolder, keyring};
use medproof_ledger::node;
use medproof_server::public::types::chain::{ValidatorChangeRequest, ValidatorSetResponse, ValidatorSummary};
use serde_json::json;
use std::{collections::BTreeMap, path::PathBuf};

/// Manage the validators, which sign the blocks.
#[derive(Debug, Subcommand)]
pub(crate) enum ValidatorCommand {
    /// List the validators of the next block, with their voting power.
    List,
    /// Show this node's validator key and peer address.
    Own,
    /// Replace this node's validator key when the old key can no longer sign safely; stop the node first.
    New(ConfirmationArgs),
    /// Ask the validators to approve adding or removing validators.
    Change(ValidatorChangeArgs),
}

/// Changes to the validator set.
#[derive(Debug, Args)]
pub(crate) struct ValidatorChangeArgs {
    /// A validator key to add, with its voting power, as `KEY=1`; may be given more than once.
    #[arg(long = "add", value_name = "KEY=POWER", value_parser = parse_power)]
    added: Vec<(String, u32)>,
    /// A validator key to remove; may be given more than once.
    #[arg(long = "remove", value_name = "KEY")]
    removed: Vec<String>,
    /// The file to save the approval request to.
    #[arg(long = "for-approval", value_name = "FILE")]
    file: PathBuf,
}

impl ValidatorCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        match self {
            Self::List => list(context),
            Self::Own => own(context),
            Self::New(confirmation) => new(context, &confirmation),
            Self::Change(change) => change.request_approval(context),
        }
    }
}

impl ValidatorChangeArgs {
    fn request_approval(&self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        let mut powers = voting_powers(&typed(&node.get("/v1/validators", &[])?)?);
        for key in &self.removed {
            powers
                .remove(&key.to_lowercase())
                .ok_or_else(|| NodeError::new(Code::CliValidatorAbsent).with("key", key))?;
        }
        powers.extend(self.added.iter().cloned());
        let validators = powers.into_iter().map(|(key, power)| ValidatorSummary { key, power }).collect();
        save_request(&self.file, node.post("/v1/validators", &[], &ValidatorChangeRequest { validators })?)
    }
}

fn own(context: &CommandContext) -> Result<CommandOutput> {
    let key = own_key(&context.folder)?;
    let listen = match RunningNodeInfo::find(&context.folder)? {
        Some(run) => run.p2p,
        None => Config::load(&context.folder)?.consensus.listen,
    };
    let peer = format!("{}@{listen}", node::peer_name(&context.folder)?);
    let lines = vec![key.clone(), peer.clone()];
    Ok(CommandOutput::lines(lines, json!({ "key": key, "peer": peer })))
}

fn own_key(folder: &DataFolder) -> Result<String> {
    Ok(keyring::to_hex(&keyring::public_key(&node::validator_key(folder)?.key).0))
}

fn list(context: &CommandContext) -> Result<CommandOutput> {
    let found: ValidatorSetResponse = typed(&NodeClient::new(context)?.get("/v1/validators", &[])?)?;
    let own = own_key(&context.folder)?;
    let labels = DisplayNameResolver::new(context);
    let rows = voting_powers(&found).into_iter().map(|(key, power)| {
        let member = labels.validator_owner(&key) + if key == own { " *" } else { "" };
        [key, power.to_string(), member]
    });
    let lines = table(&context.output, "columns.validators", rows);
    Ok(CommandOutput::lines(lines, json!({ "own": own, "validators": found.validators, "height": found.height })))
}

fn new(context: &CommandContext, confirmation: &ConfirmationArgs) -> Result<CommandOutput> {
    RunningNodeInfo::require_stopped(&context.folder)?;
    confirmation.require_for(&context.output, "ask.validator-new", || context.folder.path().display().to_string())?;
    let key = keyring::to_hex(&node::new_validator_key(&context.folder)?.0);
    Ok(CommandOutput::message(OutputMessage::new("cli.validator.new").with("key", &key), json!({ "key": key })))
}

/// Returns each validator's voting power, by key.
fn voting_powers(set: &ValidatorSetResponse) -> BTreeMap<String, u32> {
    set.validators.iter().map(|ValidatorSummary { key, power }| (key.clone(), *power)).collect()
}

fn parse_power(text: &str) -> std::result::Result<(String, u32), String> {
    let (key, power) = text.split_once('=').ok_or("expected KEY=POWER")?;
    keyring::from_hex::<32>(key).ok_or("a key has 64 hexadecimal digits")?;
    let power =
        power.parse().ok().filter(|power| *power > 0).ok_or("the power must be a whole number of at least 1")?;
    Ok((key.to_lowercase(), power))
}
