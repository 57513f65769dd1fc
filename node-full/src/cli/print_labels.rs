//! `medproof label`: saves GS1 DataMatrix labels for packs, cases and pallets.

use super::{
    CommandContext,
    node_client::NodeClient,
    output::{CommandOutput, Result},
    serials::{CodeInputArgs, prefix_ssccs},
};
use clap::Args;
use medproof_basics::{code::Code, error::NodeError, folder};
use medproof_server::labels::types::{LabelFormat, LabelRequest};
use serde_json::json;
use std::path::PathBuf;

/// Save GS1 DataMatrix labels for your own packs, cases and pallets, as PDF or ZPL.
#[derive(Debug, Args)]
pub(crate) struct LabelCommand {
    /// Read the codes as serials of this medicine.
    #[arg(long)]
    product: Option<String>,
    /// The output file, ending in `.pdf` or `.zpl`.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// The ZPL printer's resolution: 203, 300 or 600.
    #[arg(long, default_value = "203")]
    dpi: u16,
    #[command(flatten)]
    codes: CodeInputArgs,
}

impl LabelCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let path = self.out.display().to_string();
        let format = match self.out.extension().unwrap_or_default().to_ascii_lowercase().to_str() {
            Some("pdf") => LabelFormat::Pdf,
            Some("zpl") => LabelFormat::Zpl,
            _ => {
                let cause = context.output.phrase("invalid.label-name", &[("path", &path)]);
                return Err(NodeError::new(Code::CliArguments).with("cause", cause).into());
            }
        };
        if self.out.exists() {
            return Err(NodeError::new(Code::CliExists).with("path", &path).into());
        }
        let (serials, items) = match &self.product {
            Some(product) => (self.codes.serials(product, None)?, Vec::new()),
            None => (Vec::new(), prefix_ssccs(self.codes.required()?)),
        };
        let count = serials.len() + items.len();
        let request = LabelRequest { format, dpi: Some(self.dpi), product: self.product, serials, items };
        folder::write_private(&self.out, &NodeClient::new(context)?.post_for_bytes("/v1/labels", &request, "*/*")?)?;
        let line = context.output.phrase("done.label", &[("count", &count), ("path", &path)]);
        Ok(CommandOutput::lines(vec![line], json!({ "path": path, "count": count })))
    }
}
