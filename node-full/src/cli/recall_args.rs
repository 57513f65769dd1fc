//! The arguments that the `medproof recall` commands share.

use super::{node_client::NodeClient, output::Result};
use clap::{Args, ValueEnum};
use serde_json::Value;

/// The product or lot to act on.
#[derive(Debug, Args)]
pub(crate) struct RecallTargetArgs {
    /// The medicine's code.
    #[arg(long)]
    pub(super) product: String,
    /// The lot; without it, the whole product.
    #[arg(long)]
    pub(super) lot: Option<String>,
}

/// A recall on which the work is to end.
#[derive(Debug, Args)]
pub(crate) struct RecallEndingArgs {
    #[command(flatten)]
    pub(super) target: RecallTargetArgs,
    /// End it although some patients were not reached, or some holders have not finished.
    #[arg(long)]
    pub(super) confirmed: bool,
}

/// The cause of a recall, as numbered in `docs/reference/events.md`.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum RecallCause {
    /// Another quality defect.
    Quality = 1,
    /// Contaminated, or not sterile.
    Contaminated,
    /// Too much or too little of the substance, or the wrong substance.
    WrongContents,
    /// A wrong or missing label or leaflet.
    WrongLabel,
    /// A damaged or leaking pack.
    DamagedPack,
    /// Stored or transported incorrectly.
    WrongStorage,
    /// Falsified.
    Falsified,
    /// Side effects.
    SideEffects,
}

impl RecallTargetArgs {
    pub(super) fn impact(&self, node: &NodeClient) -> Result<Value> {
        self.get(node, "/v1/recalls/impact")
    }

    /// Queries `path` about this product or lot.
    pub(super) fn get(&self, node: &NodeClient, path: &str) -> Result<Value> {
        node.get(path, &self.query())
    }

    pub(super) fn query(&self) -> Vec<(&str, &str)> {
        let lot = self.lot.iter().map(|lot| ("lot", lot.as_str()));
        std::iter::once(("product", self.product.as_str())).chain(lot).collect()
    }
}
