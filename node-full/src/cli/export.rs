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
use std::{
    io::{self, IsTerminal},
    path::{Path, PathBuf},
};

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
        save(context, &format!("/v1/export/{}", list.name()), &[], &self.out)
    }
}

/// Saves the spreadsheet at `route` as the new file `out`, whose name gives the format.
pub(super) fn save(context: &CommandContext, route: &str, query: &[(&str, &str)], out: &Path) -> Result<CommandOutput> {
    let format = match ListFileFormat::of_name(&out.display().to_string()) {
        Some(ListFileFormat::Csv) => "csv",
        Some(ListFileFormat::Xlsx) => "xlsx",
        _ => {
            let cause = context.output.phrase("invalid.export-name", &[("path", &out.display())]);
            return Err(NodeError::new(Code::CliArguments).with("cause", cause).into());
        }
    };
    if out.exists() {
        return Err(NodeError::new(Code::CliExists).with("path", out.display()).into());
    }
    let progress = |len: usize| {
        if len >= 1 << 20 && io::stderr().is_terminal() {
            eprint!("{} MiB\r", len >> 20);
        }
    };
    let bytes = NodeClient::new(context)?.download(route, &[query, &[("format", format)]].concat(), progress)?;
    folder::write_private(out, &bytes)?;
    let path = out.display().to_string();
    let message = OutputMessage::new("cli.export").with("path", &path).with("len", bytes.len());
    Ok(CommandOutput::message(message, json!({ "path": path, "len": bytes.len() })))
}
