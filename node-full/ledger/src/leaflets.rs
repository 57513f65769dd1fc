//! Proofs of a product's current leaflets, or of their absence.

use crate::{index::LedgerIndex, proofs};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    client::LeafletQuery,
    encoding::{Message, WireFormat},
    header::Height,
    leaflet::LeafletProof,
    proof::LookupKey,
};
use medproof_store::StoreView;

/// Builds the answer to `query`, for a client whose newest header is at `known_height`.
pub fn prove(view: &StoreView, query: &LeafletQuery, known_height: Option<Height>) -> Result<LeafletProof> {
    let proof = proofs::prove(view, &[vec![LookupKey::Leaflets(query.product.clone())]], known_height)?.to_bytes();
    let index = LedgerIndex::new(view);
    let list = index.product(&query.product)?.map(|(canonical, _)| index.leaflets(&canonical)).transpose()?;
    let Some(list) = list.flatten() else {
        return Ok(LeafletProof { proof, list: Vec::new(), edition: 0, documents: Vec::new() });
    };
    let edition = list.choose_edition(&query.language, &query.market).unwrap_or(0);
    let documents = list
        .edition_entries(edition)
        .map(|entry| index.leaflet_content(&entry.document)?.ok_or_else(|| NodeError::new(Code::NodeIndex)))
        .collect::<Result<_>>()?;
    Ok(LeafletProof { proof, list: list.to_wire(), edition, documents })
}
