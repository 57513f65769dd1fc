//! `medproof parameters`: shows and changes the chain's agreed parameters.

use super::{
    CommandContext,
    approval::save_request,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    table::table,
};
use clap::{Args, Subcommand};
use medproof_server::public::types::chain::{ChainParameterValues, CurrentParameters, ParameterChangeRequest};
use std::path::PathBuf;

/// Show and change the chain's parameters.
#[derive(Debug, Subcommand)]
pub(crate) enum ParametersCommand {
    /// Show the current parameters.
    Show,
    /// Ask the validators to approve new values; the other parameters stay as they are.
    Change(ChangeParametersArgs),
}

/// New parameter values.
#[derive(Debug, Args)]
pub(crate) struct ChangeParametersArgs {
    /// The idle time before the node makes an empty block, in seconds (1 to 3,600).
    #[arg(long)]
    heartbeat_seconds: Option<u32>,
    /// The number of days during which a dispensing can be undone, at most 30.
    #[arg(long)]
    undo_days: Option<u8>,
    /// The number of days for which new clients rely on a trusted header, at most 731.
    #[arg(long)]
    trusting_period_days: Option<u32>,
    /// The rules version; must be changed on its own, and cannot be reverted.
    #[arg(long, conflicts_with_all = ["heartbeat_seconds", "undo_days", "trusting_period_days"])]
    rules_version: Option<u32>,
    /// The file to write the approval request to.
    #[arg(long = "for-approval", value_name = "FILE")]
    file: PathBuf,
}

impl ParametersCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        match self {
            Self::Show => {
                let found = node.get("/v1/parameters", &[])?;
                let (CurrentParameters { parameters, rules_version }, output) = (typed(&found)?, &context.output);
                let version = [output.phrase("parameter.rules-version", &[]), rules_version.to_string()];
                let rows = rows(output, &parameters).into_iter().chain([version]);
                Ok(CommandOutput::lines(table(output, "columns.parameters", rows), found))
            }
            Self::Change(change) => save_request(&change.file, node.post("/v1/parameters", &[], &change.parameters())?),
        }
    }
}

impl ChangeParametersArgs {
    fn parameters(&self) -> ParameterChangeRequest {
        ParameterChangeRequest {
            heartbeat_ms: self.heartbeat_seconds.map(|seconds| seconds.saturating_mul(1_000)),
            undo_days: self.undo_days,
            trusting_period_ms: self.trusting_period_days.map(|days| u64::from(days) * DAY_MS),
            rules_version: self.rules_version,
        }
    }
}

/// Returns the name and value of each parameter, in the units of `parameters change`.
pub(super) fn rows(output: &Printer, parameters: &ChainParameterValues) -> [[String; 2]; 3] {
    [
        ("parameter.heartbeat", f64::from(parameters.heartbeat_ms) / 1_000.0),
        ("parameter.undo", f64::from(parameters.undo_days)),
        ("parameter.trusting-period", parameters.trusting_period_ms as f64 / DAY_MS as f64),
    ]
    .map(|(name, value)| [output.phrase(name, &[]), value.to_string()])
}

const DAY_MS: u64 = 86_400_000;
