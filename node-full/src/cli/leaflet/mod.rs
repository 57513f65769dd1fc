//! `medproof leaflet`: publishes, lists, shows and withdraws leaflets.

mod publish;
mod show;
mod text;
mod withdraw;

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::{code::Code, error::NodeError, folder};
use medproof_server::leaflets::types::{LeafletHistory, LeafletSummary};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum LeafletCommand {
    /// Preview a leaflet and publish it, as the medicine's issuer or a regulator.
    Publish(publish::PublishArgs),
    /// List a medicine's current and former leaflets.
    List {
        /// The medicine's code.
        product: String,
    },
    /// Verify and print a medicine's current leaflet.
    Show(show::ShowArgs),
    /// Withdraw a leaflet. The version that it replaced does not come back.
    Withdraw(withdraw::WithdrawArgs),
    /// Save a leaflet's approved original, or its source file if it has none.
    Original(OriginalArgs),
}

/// An original to save.
#[derive(Debug, Args)]
pub(crate) struct OriginalArgs {
    #[command(flatten)]
    leaflet: VersionArgs,
    /// Save the source file, even if there is an approved original.
    #[arg(long)]
    source: bool,
    /// The file to create.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
struct VersionArgs {
    /// The medicine's code.
    product: String,
    /// The leaflet's version, as shown by `leaflet list`.
    #[arg(value_name = "VERSION")]
    number: u32,
}

impl LeafletCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        match self {
            Self::Publish(args) => args.perform(context),
            Self::Show(args) => args.perform(context),
            Self::Withdraw(args) => args.perform(context),
            Self::Original(args) => args.perform(context),
            Self::List { product } => {
                let response = NodeClient::new(context)?.get("/v1/leaflets", &[("product", &product)])?;
                Ok(CommandOutput::lines(
                    version_table(context, &typed::<LeafletHistory>(&response)?.leaflets),
                    response,
                ))
            }
        }
    }
}

impl OriginalArgs {
    fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (path, version) = (self.out.display().to_string(), self.leaflet.number.to_string());
        if self.out.exists() {
            return Err(NodeError::new(Code::CliExists).with("path", &path).into());
        }
        let mut query = vec![("product", self.leaflet.product.as_str()), ("version", &version)];
        query.extend(self.source.then_some(("index", "0")));
        folder::write_public(&self.out, &NodeClient::new(context)?.get_bytes("/v1/leaflets/original", &query, "*/*")?)?;
        let line = context.output.phrase("done.leaflet-original", &[("path", &path)]);
        Ok(CommandOutput::lines(vec![line], json!({ "path": path })))
    }
}

fn version_table(context: &CommandContext, leaflets: &[LeafletSummary]) -> Vec<String> {
    let (output, names) = (&context.output, DisplayNameResolver::new(context));
    let or_all = |text: String| if text.is_empty() { output.phrase("leaflet.all", &[]) } else { text };
    let row = |leaflet: &LeafletSummary| {
        let status = match leaflet.status.as_str() {
            "current" => "leaflet.current",
            "withdrawn" => "leaflet.withdrawn",
            "replaced" => "leaflet.replaced",
            _ => "leaflet.draft",
        };
        [
            leaflet.version.to_string(),
            output.phrase(status, &[]),
            leaflet.language.clone(),
            or_all(leaflet.market.clone()),
            or_all(leaflet.lots.join(" ")),
            output.phrase(if leaflet.safety_change { "word.yes" } else { "word.no" }, &[]),
            leaflet.day.clone(),
            names.pick(leaflet.publisher_zh.clone(), leaflet.publisher_en.clone()),
            output.list(&leaflet.originals),
        ]
    };
    table(output, "columns.leaflets", leaflets.iter().map(row))
}
