//! Public product information.

use crate::{
    domain::medicines::{service::describe, types::Product},
    queries::public::types::proof::RecalledLots,
};
use medproof_core::{
    header::Height,
    identity::ProductCode,
    leaf::State,
    proof::{LookupKey, Proof},
};
use medproof_ledger::{index::LedgerIndex, node::Node, proofs};
use medproof_platform::api::problem::Problem;
use medproof_rules::Rule;
use std::cmp::Reverse;

/// Looks up a product by its code or by an alias.
pub fn find(node: &Node, code: &ProductCode) -> Result<Product, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (canonical, leaf) = index.product(code)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    describe(&index, &canonical, &leaf)
}

/// Builds the proof of a product's leaf.
pub fn prove(node: &Node, code: ProductCode, client_height: Option<Height>) -> Result<Proof, Problem> {
    Ok(proofs::prove(&node.view(), &[vec![LookupKey::Product(code)]], client_height)?)
}

/// Lists the recalled or withdrawn lots of a product, given by its code or by an alias.
pub fn recalled_lots(node: &Node, code: &ProductCode) -> Result<RecalledLots, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (canonical, _) = index.product(code)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    let mut lots = index.lots(&canonical)?;
    lots.retain(|lot| matches!(lot.state.known(), Some(State::Recalled | State::Withdrawn)));
    lots.sort_by_key(|lot| Reverse(lot.expiry));
    Ok(RecalledLots { lots: lots.iter().take(MAX_RECALLED_LOTS).map(|lot| lot.lot.as_str().to_owned()).collect() })
}

const MAX_RECALLED_LOTS: usize = 100;
