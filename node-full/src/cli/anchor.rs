//! `medproof anchor`: shows the fingerprints of the trust anchors, and exports the newest anchor for inclusion in apps.

use super::{
    CommandContext,
    node_client::NodeClient,
    output::{CommandOutput, OutputMessage, Result},
};
use clap::Args;
use medproof_basics::{
    clock::{day_of, format_day},
    code::Code,
    error::NodeError,
    folder,
};
use medproof_core::{anchor::Anchor, encoding::Message};
use medproof_ledger::anchors::end;
use serde_json::{Value, json};
use std::path::PathBuf;

/// Show the current anchors with their fingerprints and expiry dates.
#[derive(Debug, Args)]
pub(crate) struct AnchorCommand {
    /// Save the newest anchor in this file, to ship it with an app or a page.
    #[arg(short, long, value_name = "FILE")]
    out: Option<PathBuf>,
}

impl AnchorCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        let (in_use, newest) = (fetch_anchor(&node, &[])?, fetch_anchor(&node, &[("newest", "true")])?);
        let mut all = vec![anchor_message("cli.anchor.in-use", &in_use), anchor_message("cli.anchor.newest", &newest)];
        if let Some(path) = &self.out {
            folder::write_public(path, &newest.to_bytes())?;
            all.push(OutputMessage::new("cli.anchor.saved").with("path", path.display()));
        }
        let paragraphs: Vec<String> = all.iter().map(|message| context.output.render(message)).collect();
        let view = json!({ "in_use": view(&in_use), "newest": view(&newest), "path": self.out });
        Ok(CommandOutput::lines(vec![paragraphs.join("\n\n")], view))
    }
}

fn fetch_anchor(node: &NodeClient, query: &[(&str, &str)]) -> Result<Anchor> {
    let bytes = node.get_bytes("/v1/anchor", query, "application/vnd.medproof.anchor")?;
    Ok(Anchor::from_bytes(&bytes)
        .map_err(|cause| NodeError::new(Code::CliAnswer).with("cause", cause.code()).with_source(cause))?)
}

fn anchor_message(code: &str, anchor: &Anchor) -> OutputMessage {
    OutputMessage::new(code).with("fingerprint", anchor.fingerprint()).with("day", format_day(day_of(end(anchor))))
}

fn view(anchor: &Anchor) -> Value {
    json!({ "fingerprint": anchor.fingerprint(), "height": anchor.header().height().0, "until_ms": end(anchor).0 })
}
