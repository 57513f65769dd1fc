//! Finds the products whose entries may have changed, by the revisions of their slices.

use super::leaves;
use medproof_basics::error::Result;
use medproof_core::{
    identity::ProductCode,
    leaf::{SafetyEntry, SafetySlice},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use std::collections::BTreeMap;

/// The entries of each product.
pub(super) type ChangedProducts = BTreeMap<ProductCode, Vec<SafetyEntry>>;

/// The revisions that one task has read. After a restart it reads everything again.
#[derive(Default)]
pub(super) struct ListChanges(BTreeMap<SafetySlice, u32>);

impl ListChanges {
    /// Adds the products of the slices that have changed since the last call.
    pub(super) fn read(&mut self, node: &Node, pending: &mut ChangedProducts) -> Result {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let Some(directory) = leaves::directory(&index)? else { return Ok(()) };
        for slice in SafetySlice::all() {
            if self.0.get(&slice).copied().unwrap_or(0) != directory.revision(slice) {
                let mut products = ChangedProducts::new();
                for entry in leaves::entries(&index, &slice.prefix())? {
                    products.entry(entry.key.product.clone()).or_default().push(entry);
                }
                pending.extend(products);
                self.0.insert(slice, directory.revision(slice));
            }
        }
        Ok(())
    }
}
