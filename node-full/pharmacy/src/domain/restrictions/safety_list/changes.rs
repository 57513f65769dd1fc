//! Finds the products whose entries may have changed, by the revisions of their slices.

use super::{leaves, orders};
use medproof_basics::error::Result;
use medproof_core::{
    identity::ProductCode,
    leaf::{SafetyEntry, SafetySlice},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{history, projection::events_of};
use medproof_rules::body::{Act, number};
use std::collections::BTreeMap;

/// The entries of each product.
pub(super) type ChangedProducts = BTreeMap<ProductCode, Vec<SafetyEntry>>;

/// The revisions that one task has read. After a restart it reads everything again.
#[derive(Default)]
pub(super) struct ListChanges {
    revisions: BTreeMap<SafetySlice, u32>,
    /// The size of the log at the last call.
    position: Option<u64>,
}

impl ListChanges {
    /// Adds the products of the slices that have changed since the last call, and those with corrected details.
    pub(super) fn read(&mut self, node: &Node, pending: &mut ChangedProducts) -> Result {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let Some(directory) = leaves::directory(&index)? else { return Ok(()) };
        for slice in SafetySlice::all() {
            if self.revisions.get(&slice).copied().unwrap_or(0) != directory.revision(slice) {
                let mut products = ChangedProducts::new();
                for entry in leaves::entries(&index, &slice.prefix())? {
                    products.entry(entry.key.product.clone()).or_default().push(entry);
                }
                pending.extend(products);
                self.revisions.insert(slice, directory.revision(slice));
            }
        }
        let end = view.log_size().0;
        for position in events_of(&index, &[number::PRODUCT_CHANGE], self.position.unwrap_or(end), usize::MAX)? {
            let Act::ProductChange(change) = history::act_at(&index, LeafIndex(position))? else { continue };
            pending.insert(change.product.clone(), orders::entries_of(&index, &change.product)?);
        }
        self.position = Some(end);
        Ok(())
    }
}
