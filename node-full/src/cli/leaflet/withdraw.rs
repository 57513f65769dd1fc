//! `medproof leaflet withdraw`: says what patients get instead, and withdraws the leaflet once the user agrees.

use super::{
    super::{
        CommandContext,
        confirm::ConfirmationArgs,
        labels::DisplayNameResolver,
        node_client::{NodeClient, typed},
        output::{CommandOutput, Result},
    },
    VersionArgs, version_table,
};
use clap::Args;
use medproof_server::leaflets::types::{LeafletHistory, LeafletSummary, LeafletWithdrawal};

/// A leaflet to withdraw.
#[derive(Debug, Args)]
pub(crate) struct WithdrawArgs {
    #[command(flatten)]
    leaflet: VersionArgs,
    /// The role to act in, such as `hospital`; defaults to the first permitted role.
    #[arg(long = "as", value_name = "ROLE")]
    role: Option<String>,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl WithdrawArgs {
    pub(super) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (VersionArgs { product, number: version }, output) = (self.leaflet, &context.output);
        let node = NodeClient::in_role(context, self.role.as_deref())?;
        let name = DisplayNameResolver::new(context).product(&product);
        let history = node.get("/v1/leaflets", &[("product", &product)])?;
        // The node answers for a version that is not current, because this may be the rerun of an interrupted command.
        if let Some(mut lines) = effect(context, typed::<LeafletHistory>(&history)?.leaflets, version) {
            if !self.confirmation.is_possible() {
                lines.push(output.phrase("leaflet.not-withdrawn", &[]));
                return Ok(CommandOutput { exit: 1, ..CommandOutput::lines(lines, history) });
            }
            lines.push(output.phrase("leaflet.ask-withdraw", &[("version", &version), ("product", &name)]));
            self.confirmation.require(|| lines.join("\n"))?;
        }
        let role = self.role.as_deref().map(|role| ("as", role));
        let receipt = node.post("/v1/leaflets/withdraw", role.as_slice(), &LeafletWithdrawal { product, version })?;
        output.recorded("done.leaflet-withdraw", &[("version", &version), ("product", &name)], receipt)
    }
}

/// Describes the leaflet and those that remain. Returns `None` unless `version` is current.
fn effect(context: &CommandContext, leaflets: Vec<LeafletSummary>, version: u32) -> Option<Vec<String>> {
    let current = leaflets.into_iter().filter(|leaflet| leaflet.status == "current");
    let (withdrawn, remaining): (Vec<_>, Vec<_>) = current.partition(|leaflet| leaflet.version == version);
    let key = if withdrawn.first()?.lots.is_empty() { "leaflet.remaining" } else { "leaflet.remaining-for-lots" };
    Some(
        [version_table(context, &withdrawn), vec![context.output.phrase(key, &[])], version_table(context, &remaining)]
            .concat(),
    )
}
