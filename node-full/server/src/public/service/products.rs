//! Public product information.

use crate::{
    api::problem::Problem,
    medicines::{service::describe, types::Product},
};
use medproof_core::{
    header::Height,
    identity::ProductCode,
    proof::{LookupKey, Proof},
};
use medproof_ledger::{index::LedgerIndex, node::Node, proofs};
use medproof_rules::Rule;

/// Looks up a product by its code or by an alias.
pub(crate) fn find(node: &Node, code: &ProductCode) -> Result<Product, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (canonical, leaf) = index.product(code)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    describe(&index, &canonical, &leaf)
}

/// Builds the proof of a product's leaf.
pub(crate) fn prove(node: &Node, code: ProductCode, client_height: Option<Height>) -> Result<Proof, Problem> {
    Ok(proofs::prove(&node.view(), &[vec![LookupKey::Product(code)]], client_height)?)
}
