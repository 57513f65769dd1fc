//! Tiles of the event log (C2SP tlog-tiles).

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_ledger::node::Node;

/// Returns a tile of hashes.
pub fn hashes(node: &Node, level: u8, index: u64, width: u16) -> Result<Vec<u8>> {
    node.view().tile(level, index, width)?.ok_or_else(|| NodeError::new(Code::RequestNotFound))
}

/// Returns a tile of log entries.
pub fn entries(node: &Node, index: u64, width: u16) -> Result<Vec<u8>> {
    node.view().entry_bundle(index, width)?.ok_or_else(|| NodeError::new(Code::RequestNotFound))
}
