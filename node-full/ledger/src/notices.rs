//! Recall notices: who recalled or withdrew a lot or product, when and why, with the proof.

use crate::{index::LedgerIndex, proofs};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::Message,
    event::{Event, EventKind},
    header::Height,
    identity::{Lot, ProductCode},
    leaf::{Leaf, StateCode},
    log::LeafIndex,
    notice::{RecallDetails, RecallNotice},
    proof::LookupKey,
};
use medproof_rules::body::number;
use medproof_store::StoreView;

/// Builds the recall notice for a lot or a whole product, for a client whose newest header is at height `known_height`. Returns
/// `None` unless the lot or product is recalled or withdrawn.
pub fn notice(
    view: &StoreView,
    code: ProductCode,
    lot: Option<Lot>,
    known_height: Option<Height>,
) -> Result<Option<RecallNotice>> {
    let index = LedgerIndex::new(view);
    let Some((product, leaf)) = index.product(&code)? else { return Ok(None) };
    let state = match &lot {
        None => leaf.state,
        Some(lot) => match index.leaf(&index.paths().lot(&product, lot))? {
            Some(Leaf::Lot(leaf)) => leaf.state,
            _ => return Ok(None),
        },
    };
    let Some((log_index, event)) = find_recall_event(&index, &product, lot.as_ref(), state)? else { return Ok(None) };
    let (sender, key) =
        (event.head().member, lot.map_or(LookupKey::Product(code.clone()), |lot| LookupKey::Lot(code, lot)));
    let proof = proofs::prove(view, &[vec![key], vec![LookupKey::Member(sender)]], known_height)?;
    Ok(Some(RecallNotice {
        proof: proof.to_bytes(),
        sender: index.member(sender)?,
        index: log_index,
        inclusion: view.inclusion(log_index, view.log_size())?.ok_or_else(|| NodeError::new(Code::NodeIndex))?,
        event,
    }))
}

/// Returns the newest event that put the lot or product into `state`.
fn find_recall_event(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lot: Option<&Lot>,
    state: StateCode,
) -> Result<Option<(LeafIndex, Event)>> {
    let kinds = if lot.is_some() { LOT_KINDS } else { PRODUCT_KINDS };
    let mut log_indexes = Vec::new();
    for kind in kinds {
        log_indexes.extend(index.of_kind(kind)?);
    }
    log_indexes.sort_unstable();
    for log_index in log_indexes.into_iter().rev() {
        let event = index.event(log_index)?.ok_or_else(|| NodeError::new(Code::NodeIndex))?;
        let restriction = RecallDetails::read(event.head().kind, event.body()).ok().flatten();
        if restriction.is_some_and(|measure| {
            measure.product == *product && measure.lot.as_ref() == lot && StateCode::from(measure.state) == state
        }) {
            return Ok(Some((log_index, event)));
        }
    }
    Ok(None)
}

const LOT_KINDS: [EventKind; 3] = [number::LOT_WITHDRAW, number::LOT_RECALL, number::LOT_RECALL_REASON];
const PRODUCT_KINDS: [EventKind; 3] = [number::PRODUCT_WITHDRAW, number::PRODUCT_RECALL, number::PRODUCT_RECALL_REASON];
