//! Finds the recalls and withdrawals that are in force on the ledger.

use crate::domain::{
    medicines::service::goods_events::{self, GoodsEvents},
    restrictions::{
        letters::orders::{self, Target},
        notices,
        restricted::is_recalled,
    },
};
use medproof_basics::error::Result;
use medproof_core::log::LeafIndex;
use medproof_ledger::{index::LedgerIndex, node::Node, notices::RECALL_KINDS};
use medproof_platform::{history, projection::Projected};
use medproof_rules::body::{Act, Severity, number};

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

/// Returns the time of the newest recall in force that covers a batch, or a whole product, in Unix ms. Leaves out those that
/// are no more severe than `known`, the class under which the member knows of the recall already.
pub(super) fn news_ms(node: &Node, (product, lot): &Target, known: Option<u8>) -> Result<u64> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let lots = lot.as_ref().map_or(Ok(Vec::new()), |lot| notices::matching_lots(&index, product, Some(lot)))?;
    let rank = |severity: u8| if severity == Severity::NotStated as u8 { u8::MAX } else { severity };
    let mut news_ms = 0;
    for lot in lots.into_iter().map(Some).chain([None]) {
        let Some(recall) = OrderedRecall::find(node, &(product.clone(), lot))? else { continue };
        let at = LeafIndex(recall.position);
        let severity = match history::act_at(&index, at)? {
            Act::LotRecall(it) | Act::LotWithdraw(it) => it.severity,
            Act::ProductRecall(it) | Act::ProductWithdraw(it) => it.severity,
            Act::LotRecallReason(it) => it.measure.severity,
            Act::ProductRecallReason(it) => it.measure.severity,
            _ => Severity::NotStated,
        };
        if known.is_none_or(|known| rank(severity as u8) < rank(known)) {
            news_ms = news_ms.max(history::block_time(&index, at)?.0);
        }
    }
    Ok(news_ms)
}

/// Returns the lot or product that the event at `position` names.
fn target_at(index: &LedgerIndex<'_>, position: u64) -> Result<Option<Target>> {
    let act = index.event(LeafIndex(position))?.as_ref().map(history::act_of).transpose()?;
    Ok(act.as_ref().and_then(history::product_and_lot).map(|(product, lot)| (product.clone(), lot.cloned())))
}
