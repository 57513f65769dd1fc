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
    leaf::{Leaf, State, StateCode},
    log::LeafIndex,
    notice::{RecallDetails, RecallNotice, lifted_by, released_by},
    proof::LookupKey,
};
use medproof_rules::body::number;
use medproof_store::StoreView;
use serde::{Deserialize, Serialize};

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
    prove_event(view, code, lot, (log_index, event), known_height).map(Some)
}

/// Like [`notice`], but for the newest event that lifted a recall or withdrawal. Returns `None` if there is none.
pub fn lifting(
    view: &StoreView,
    code: ProductCode,
    lot: Option<Lot>,
    known_height: Option<Height>,
) -> Result<Option<RecallNotice>> {
    let kind = if lot.is_some() { number::LOT_LIFT } else { number::PRODUCT_LIFT };
    prove_ending(view, kind, (code, lot), known_height)
}

/// Like [`notice`], but for the newest event that released a lot from quarantine. Returns `None` if there is none.
pub fn release(
    view: &StoreView,
    code: ProductCode,
    lot: Option<Lot>,
    known_height: Option<Height>,
) -> Result<Option<RecallNotice>> {
    prove_ending(view, number::LOT_RELEASE_QUARANTINE, (code, lot), known_height)
}

fn prove_ending(
    view: &StoreView,
    kind: EventKind,
    (code, lot): (ProductCode, Option<Lot>),
    known_height: Option<Height>,
) -> Result<Option<RecallNotice>> {
    let index = LedgerIndex::new(view);
    let Some((product, _)) = index.product(&code)? else { return Ok(None) };
    let target = Some((product, lot.clone()));
    let found = find_newest(&index, &[kind], |event| lifted_by(event).or_else(|| released_by(event)) == target)?;
    found.map(|found| prove_event(view, code, lot, found, known_height)).transpose()
}

/// A product or lot that is recalled, withdrawn, locked, in quarantine, or reported by a hospital.
#[derive(Debug, Deserialize, Serialize)]
pub struct RecallInForce {
    /// The product's code.
    pub product: String,
    /// Its English name.
    pub name_en: String,
    /// Its Chinese name.
    pub name_zh: String,
    /// The lot, or `None` for the whole product.
    pub lot: Option<String>,
}

/// Lists every measure that devices remember.
pub fn in_force(view: &StoreView) -> Result<Vec<RecallInForce>> {
    let index = LedgerIndex::new(view);
    let is_restricted = |state: StateCode| state != State::Active.into();
    let mut recalls = Vec::new();
    for (product, info) in index.products()? {
        let recall = |lot| RecallInForce {
            product: product.code().into(),
            name_en: info.name_en.clone(),
            name_zh: info.name_zh.clone(),
            lot,
        };
        if index.product(&product)?.is_some_and(|(_, leaf)| is_restricted(leaf.state)) {
            recalls.push(recall(None));
        }
        for leaf in index.lots(&product)? {
            if is_restricted(leaf.state) || index.is_reported(&product, &leaf.lot)? {
                recalls.push(recall(Some(leaf.lot.as_str().into())));
            }
        }
    }
    Ok(recalls)
}

fn prove_event(
    view: &StoreView,
    code: ProductCode,
    lot: Option<Lot>,
    (log_index, event): (LeafIndex, Event),
    known_height: Option<Height>,
) -> Result<RecallNotice> {
    let (sender, key) =
        (event.head().member, lot.map_or(LookupKey::Product(code.clone()), |lot| LookupKey::Lot(code, lot)));
    let proof = proofs::prove(view, &[vec![key], vec![LookupKey::Member(sender)]], known_height)?;
    Ok(RecallNotice {
        proof: proof.to_bytes(),
        sender: LedgerIndex::new(view).member(sender)?,
        index: log_index,
        inclusion: view.inclusion(log_index, view.log_size())?.ok_or_else(|| NodeError::new(Code::NodeIndex))?,
        event,
    })
}

/// Returns the newest event that put the lot or product into `state`.
fn find_recall_event(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lot: Option<&Lot>,
    state: StateCode,
) -> Result<Option<(LeafIndex, Event)>> {
    let kinds = if lot.is_some() { LOT_KINDS } else { PRODUCT_KINDS };
    find_newest(index, &kinds, |event| {
        RecallDetails::read(event.head().kind, event.body()).ok().flatten().is_some_and(|measure| {
            measure.product == *product && measure.lot.as_ref() == lot && StateCode::from(measure.state) == state
        })
    })
}

fn find_newest(
    index: &LedgerIndex<'_>,
    kinds: &[EventKind],
    matches: impl Fn(&Event) -> bool,
) -> Result<Option<(LeafIndex, Event)>> {
    let mut log_indexes = Vec::new();
    for kind in kinds {
        log_indexes.extend(index.of_kind(*kind)?);
    }
    log_indexes.sort_unstable();
    for log_index in log_indexes.into_iter().rev() {
        let event = index.event(log_index)?.ok_or_else(|| NodeError::new(Code::NodeIndex))?;
        if matches(&event) {
            return Ok(Some((log_index, event)));
        }
    }
    Ok(None)
}

/// The events that recall or withdraw a lot or a product.
pub const RECALL_KINDS: &[EventKind] = [LOT_KINDS, PRODUCT_KINDS].as_flattened();
const LOT_KINDS: [EventKind; 3] = [number::LOT_WITHDRAW, number::LOT_RECALL, number::LOT_RECALL_REASON];
const PRODUCT_KINDS: [EventKind; 3] = [number::PRODUCT_WITHDRAW, number::PRODUCT_RECALL, number::PRODUCT_RECALL_REASON];
