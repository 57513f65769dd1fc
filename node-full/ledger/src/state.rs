//! Adapts the store to the state interface of the rules.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{hash::Digest, header::Header, state::Path};
use medproof_rules::{ReadError, StateReader};
use medproof_store::StoreView;

/// An adapter through which the rules read leaf values from a store [`StoreView`].
pub struct StoreViewAdapter<'a>(pub &'a StoreView);

impl StateReader for StoreViewAdapter<'_> {
    fn value(&self, path: &Path) -> std::result::Result<Option<Vec<u8>>, ReadError> {
        self.0.leaf(path).map_err(|cause| ReadError::Store(Box::new(cause)))
    }

    fn first_path(&self, from: &Path) -> std::result::Result<Option<Path>, ReadError> {
        let leaves = self.0.leaves_from(from, 1).map_err(|cause| ReadError::Store(Box::new(cause)))?;
        Ok(leaves.first().map(|(path, _)| *path))
    }
}

/// Returns the newest header. Fails if the chain has no genesis yet.
pub fn tip(view: &StoreView) -> Result<&Header> {
    view.tip().ok_or_else(|| NodeError::new(Code::NodeState).with("leaf", "genesis"))
}

/// Returns the chain ID, or zero before genesis.
pub fn chain_id(view: &StoreView) -> &Digest {
    view.tip().map_or(&Digest::ZERO, Header::chain_id)
}
