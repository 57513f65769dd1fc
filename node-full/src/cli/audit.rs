//! `medproof audit`: exports and verifies the audit log.

use super::{
    CommandContext,
    node_client::NodeClient,
    output::{CommandOutput, OutputMessage, Result},
};
use clap::Subcommand;
use medproof_basics::{error::NodeError, folder, keyring::to_hex};
use medproof_server::audit::service::{VerifyError, verify};
use serde_json::json;
use std::path::PathBuf;

/// Export and verify the audit log.
#[derive(Debug, Subcommand)]
pub(crate) enum AuditCommand {
    /// Save the running node's log.
    Export {
        /// The file to write.
        #[arg(short, long, value_name = "FILE")]
        out: PathBuf,
        /// The first entry to export.
        #[arg(long, default_value_t = 0)]
        from: u64,
    },
    /// Check that no entry of a saved log was changed, removed or reordered.
    Verify {
        /// The saved log.
        file: PathBuf,
    },
}

impl AuditCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        match self {
            Self::Export { out, from } => export(context, out, from),
            Self::Verify { file } => check(&file),
        }
    }
}

fn export(context: &CommandContext, out: PathBuf, from: u64) -> Result<CommandOutput> {
    let node = NodeClient::as_operator(context)?;
    let page = |from: u64| node.get_bytes("/v1/audit", &[("from", &from.to_string())], "text/plain");
    let (mut log, mut next) = (page(from)?, from);
    let mut entries = entry_lines(&log).len();
    // The node returns the log in pages; the last page is empty.
    while entries > 0 {
        next += entries as u64;
        let more = page(next)?;
        let lines = entry_lines(&more);
        entries = lines.len();
        lines.iter().for_each(|line| log.extend_from_slice(line));
    }
    folder::write_private(&out, &log)?;
    Ok(CommandOutput::message(
        OutputMessage::new("cli.audit.export").with("path", out.display()),
        json!({ "path": out }),
    ))
}

/// Returns the lines of a page after the header, including line endings.
fn entry_lines(page: &[u8]) -> Vec<&[u8]> {
    page.split_inclusive(|byte| *byte == b'\n').skip(1).collect()
}

fn check(file: &std::path::Path) -> Result<CommandOutput> {
    let text = String::from_utf8(folder::read(file)?).map_err(|cause| NodeError::invalid_file(file, cause))?;
    let verified = verify(&text).map_err(|error| to_node_error(&error))?;
    let (count, head) = (verified.entries.len(), to_hex(&verified.head.0));
    let message = match verified.withheld {
        0 => OutputMessage::new("cli.audit.verify").with("head", &head),
        withheld => OutputMessage::new("cli.audit.verify-partial").with("missing", withheld),
    };
    let view = json!({ "first": verified.first, "entries": count, "withheld": verified.withheld, "head": head });
    Ok(CommandOutput::message(message.with("count", count), view))
}

fn to_node_error(error: &VerifyError) -> NodeError {
    let node_error = NodeError::new(error.code());
    match error {
        VerifyError::Line { line } | VerifyError::Hash { line } => node_error.with("line", line),
        _ => node_error,
    }
}
