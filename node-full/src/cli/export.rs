//! `medproof export`: saves medicines, lots or stock as a spreadsheet.

use super::{
    CommandContext,
    node_client::NodeClient,
    output::{CommandOutput, OutputMessage, Result},
};
use clap::{Args, ValueEnum};
use medproof_basics::{code::Code, error::NodeError, folder};
use medproof_lists::ListFileFormat;
use medproof_server::medicines::service::export;
use serde_json::json;
use std::path::PathBuf;

/// Export medicines, lots or stock as a spreadsheet.
#[derive(Debug, Args)]
pub(crate) struct ExportCommand {
    /// The list to export.
    #[arg(value_enum)]
    list: ExportListKind,
    /// The output file, ending in `.xlsx` or `.csv`.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ExportListKind {
    Medicines,
    Lots,
    Stock,
}

impl ExportCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let list = match self.list {
            ExportListKind::Medicines => export::ExportKind::Medicines,
            ExportListKind::Lots => export::ExportKind::Lots,
            ExportListKind::Stock => export::ExportKind::Stock,
        };
        let format = match ListFileFormat::of_name(&self.out.display().to_string()) {
            Some(ListFileFormat::Csv) => "csv",
            Some(ListFileFormat::Xlsx) => "xlsx",
            _ => {
                let cause = context.output.phrase("invalid.export-name", &[("path", &self.out.display())]);
                return Err(NodeError::new(Code::CliArguments).with("cause", cause).into());
            }
        };
        if self.out.exists() {
            return Err(NodeError::new(Code::CliExists).with("path", self.out.display()).into());
        }
        let path = format!("/v1/export/{}", list.name());
        let bytes = NodeClient::new(context)?.get_bytes(&path, &[("format", format)], "*/*")?;
        folder::write_private(&self.out, &bytes)?;
        let path = self.out.display().to_string();
        let message = OutputMessage::new("cli.export").with("path", &path).with("len", bytes.len());
        Ok(CommandOutput::message(message, json!({ "path": path, "len": bytes.len() })))
    }
}
