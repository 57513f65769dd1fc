//! Starts a successor chain when a chain's only validator cannot go on.
//!
//! The successor keeps all blocks, events and state, and the chain ID, which is part of every leaf's path and every
//! event's signature. It has a new validator key and a new anchor. The old key never signs again, so no key signs two
//! histories. A client with an old anchor refuses the successor's proofs until the [`recovery_key`] has signed it.

use crate::{
    chain::{self, tip},
    key_files::{permanent_signing_error, rename_with_suffix, replace_validator_key, validator_key},
    node::Node,
    recovery_key,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring,
};
use medproof_core::{anchor::Anchor, header::UnixMillis};
use medproof_store::{HeaderRef, write_newest};

/// The file of the key that signs the log's checkpoints.
pub const CHECKPOINT_KEY: &str = "checkpoint.key";

/// Returns true if the node's validator key is in the chain's validator set.
pub fn is_validator(node: &Node) -> Result<bool> {
    let own = keyring::public_key(&validator_key(node.folder())?.key);
    Ok(chain::signing_set(&node.view())?.validators().iter().any(|validator| validator.key == own))
}

/// Returns true if the stopped node's key may sign, now or after catching up.
pub fn can_sign(node: &Node) -> Result<bool> {
    let (key, status) = (validator_key(node.folder())?, chain::chain_status(&node.view())?);
    Ok(permanent_signing_error(node.folder(), &key, &status)?.is_none())
}

/// Returns true if no other node can continue the chain: it has one validator, which is this node or is not among its
/// peers because there are none.
pub fn is_possible(node: &Node) -> Result<bool> {
    Ok(chain::has_single_validator(&node.view())? && (node.is_alone() || is_validator(node)?))
}

/// Starts a successor chain on the stopped node, and returns its anchor. Its time continues from the newest block, or
/// from `not_after` if that is earlier.
pub fn start(node: &Node, not_after: Option<UnixMillis>) -> Result<Anchor> {
    if !is_possible(node)? {
        return Err(NodeError::new(Code::NodeSuccessorShared));
    }
    let (folder, parent) = (node.folder(), tip(&node.view())?.clone());
    let next_time = UnixMillis(parent.time().0 + 1);
    let replaced = chain::signing_set(&node.view())?;
    recovery_key::renew(node)?;
    // The lost blocks may have checkpoints too, so their key must not sign the successor's log.
    rename_with_suffix(&folder.keys().join(CHECKPOINT_KEY), &parent.height().0.to_string())?;
    keyring::secret_or_new(folder, CHECKPOINT_KEY)?;
    replace_validator_key(folder, parent.chain_id())?;
    let time = not_after.map_or(next_time, |limit| limit.min(next_time));
    node.ledger().start_successor(folder, &validator_key(folder)?.key, time)?;
    recovery_key::draft(node, &replaced)?;
    node.anchors().renew(&node.view())?;
    let anchor = node.anchors().in_use();
    write_newest(&folder.newest(), &HeaderRef { height: anchor.header().height(), hash: anchor.header().hash() })?;
    Ok(anchor)
}
