//! `medproof report`: erases the private parts of a report from the public.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    node_client::NodeClient,
    output::{CommandOutput, Result},
};
use clap::Subcommand;
use medproof_server::http::path_segment;
use serde_json::json;

/// Manage reports from the public.
#[derive(Debug, Subcommand)]
pub(crate) enum ReportCommand {
    /// Erase a report's note, place and photo; cannot be undone.
    Erase {
        /// The report's number.
        id: String,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
}

impl ReportCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let Self::Erase { id, confirmation } = self;
        let (node, output) = (NodeClient::new(context)?, &context.output);
        confirmation.require_for(output, "ask.report-erase", || id.clone())?;
        node.delete(&format!("/v1/reports/{}", path_segment(&id)))?;
        Ok(CommandOutput::lines(vec![output.phrase("done.report-erase", &[("target", &id)])], json!({ "report": id })))
    }
}
