//! Finds the recalls and withdrawals that are in force on the ledger.

use crate::domain::{
    medicines::service::goods_events::{self, GoodsEvents},
    restrictions::{
        letters::orders::{self, Target},
        restricted::is_recalled,
    },
};
use medproof_basics::error::Result;
use medproof_core::log::LeafIndex;
use medproof_ledger::{index::LedgerIndex, node::Node, notices::RECALL_KINDS};
use medproof_platform::{history, projection::Projected};
use medproof_rules::body::number;

/// A recall or withdrawal that is in force on the ledger.
pub(super) struct OrderedRecall {
    pub(super) target: Target,
    /// The log index of its event.
    pub(super) position: u64,
    pub(super) closed_ms: Option<u64>,
}

impl OrderedRecall {
    /// Finds the recall of exactly this lot or product.
    pub(super) fn find(node: &Node, target: &Target) -> Result<Option<Self>> {
        if !orders::state(&LedgerIndex::new(&node.view()), target)?.is_some_and(is_recalled) {
            return Ok(None);
        }
        let rows = Projected::read(node, &[&GoodsEvents])?;
        let mut closed_ms = None;
        for at in goods_events::of_subject(&rows, &target.0, target.1.as_ref())?.into_iter().rev() {
            let kind = history::event_at(&rows.index(), at)?.head().kind;
            if kind == number::RECALL_CLOSE {
                closed_ms = Some(history::block_time(&rows.index(), at)?.0);
            } else if RECALL_KINDS.contains(&kind) {
                return Ok(Some(Self { target: target.clone(), position: at.0, closed_ms }));
            }
        }
        Ok(None)
    }

    /// Finds the recall of the event at `position`, if that is still in force.
    pub(super) fn at(node: &Node, position: u64) -> Result<Option<Self>> {
        let Some(target) = target_at(&LedgerIndex::new(&node.view()), position)? else { return Ok(None) };
        Ok(Self::find(node, &target)?.filter(|it| it.position == position))
    }
}

/// Returns the lot or product that the event at `position` names.
fn target_at(index: &LedgerIndex<'_>, position: u64) -> Result<Option<Target>> {
    let act = index.event(LeafIndex(position))?.as_ref().map(history::act_of).transpose()?;
    Ok(act.as_ref().and_then(history::product_and_lot).map(|(product, lot)| (product.clone(), lot.cloned())))
}
