//! Recall notices: who recalled or withdrew a lot or product, when and why, with the proof.

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{index::Index, proofs},
};
use medproof_core::{
    encoding::Message,
    event::{Event, EventKind},
    header::Height,
    identity::{Lot, ProductCode},
    leaf::{Leaf, StateCode},
    log::LeafIndex,
    notice::{Measure, Notice},
    proof::Key,
};
use medproof_rules::body::number;
use medproof_store::View;

/// Builds the notice for a lot or a whole product, for a client whose newest header is at `have`. Returns `None` unless
/// it is recalled or withdrawn.
pub fn notice(view: &View, code: ProductCode, lot: Option<Lot>, have: Option<Height>) -> Result<Option<Notice>> {
    let index = Index::new(view);
    let Some((product, leaf)) = index.product(&code)? else { return Ok(None) };
    let state = match &lot {
        None => leaf.state,
        Some(lot) => match index.leaf(&index.paths().lot(&product, lot))? {
            Some(Leaf::Lot(leaf)) => leaf.state,
            _ => return Ok(None),
        },
    };
    let Some((place, event)) = ordered(&index, &product, lot.as_ref(), state)? else { return Ok(None) };
    let (sender, about) = (event.head().member, lot.map_or(Key::Product(code.clone()), |lot| Key::Lot(code, lot)));
    let proof = proofs::prove(view, &[vec![about], vec![Key::Member(sender)]], have)?;
    Ok(Some(Notice {
        proof: proof.to_bytes(),
        sender: index.member(sender)?,
        index: place,
        inclusion: view.inclusion(place, view.log_size())?.ok_or_else(|| Fault::new(Code::NodeIndex))?,
        event,
    }))
}

/// Returns the newest event that put the lot or product into `state`.
fn ordered(
    index: &Index<'_>,
    product: &ProductCode,
    lot: Option<&Lot>,
    state: StateCode,
) -> Result<Option<(LeafIndex, Event)>> {
    let kinds = if lot.is_some() { OF_LOTS } else { OF_PRODUCTS };
    let mut places = Vec::new();
    for kind in kinds {
        places.extend(index.of_kind(kind)?);
    }
    places.sort_unstable();
    for place in places.into_iter().rev() {
        let event = index.event(place)?.ok_or_else(|| Fault::new(Code::NodeIndex))?;
        let measure = Measure::read(event.head().kind, event.body()).ok().flatten();
        if measure.is_some_and(|measure| {
            measure.product == *product && measure.lot.as_ref() == lot && StateCode::from(measure.state) == state
        }) {
            return Ok(Some((place, event)));
        }
    }
    Ok(None)
}

const OF_LOTS: [EventKind; 3] = [number::LOT_WITHDRAW, number::LOT_RECALL, number::LOT_RECALL_REASON];
const OF_PRODUCTS: [EventKind; 3] = [number::PRODUCT_WITHDRAW, number::PRODUCT_RECALL, number::PRODUCT_RECALL_REASON];
