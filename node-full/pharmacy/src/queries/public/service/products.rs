//! Public product information.

use crate::{
    domain::{
        medicines::{service::describe, types::Product},
        restrictions::restricted::is_recalled,
    },
    queries::public::types::proof::RecalledLots,
};
use medproof_core::{
    answer::{MAX_NAMED_LOTS, MAX_PROVED_LOTS},
    coverage::{Coverage, LotKey},
    header::{Height, UnixMillis},
    identity::{Lot, ProductCode},
    leaf::State,
    proof::{LookupKey, Proof},
};
use medproof_ledger::{index::LedgerIndex, node::Node, proofs};
use medproof_platform::api::{names::parameter, problem::Problem};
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
    lots.retain(|leaf| is_recalled(leaf.state));
    lots.sort_by_key(|leaf| Reverse(leaf.expiry));
    Ok(RecalledLots { lots: lots.iter().take(MAX_PROVED_LOTS).map(|leaf| leaf.lot.as_str().to_owned()).collect() })
}

/// Builds one proof of a product, its restricted and reported lots, and the space-separated lots in `named`.
pub fn prove_lots(
    node: &Node,
    code: &ProductCode,
    named: &str,
    client_height: Option<Height>,
) -> Result<Proof, Problem> {
    let named: Result<Vec<Lot>, _> = named.split_whitespace().take(MAX_NAMED_LOTS + 1).map(Lot::new).collect();
    let mut lots = named.ok().filter(|lots| lots.len() <= MAX_NAMED_LOTS).ok_or_else(|| parameter("lots"))?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    if let Some((canonical, _)) = index.product(code)? {
        lots.extend(restricted_lots(&index, &canonical, &lots, node.clock().now())?);
    }
    let keys = lots.into_iter().map(|lot| LookupKey::Lot(code.clone(), lot)).chain([LookupKey::Product(code.clone())]);
    Ok(proofs::prove(&view, &keys.map(|key| vec![key]).collect::<Vec<_>>(), client_height)?)
}

/// Returns the most important of the lots that are restricted or reported. Those that may be one of `named` come first, and
/// expired ones last. A hospital's reports never displace an order.
fn restricted_lots(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    named: &[Lot],
    now: UnixMillis,
) -> Result<Vec<Lot>, Problem> {
    let named: Vec<_> = named.iter().map(LotKey::from).collect();
    let mut lots = Vec::new();
    for leaf in index.lots(product)? {
        if leaf.state != State::Active.into() || index.is_reported(product, &leaf.lot)? {
            lots.push(leaf);
        }
    }
    lots.sort_by_cached_key(|leaf| {
        let key = LotKey::from(&leaf.lot);
        let is_unrelated = named.iter().all(|lot| key.coverage(lot) == Coverage::NotCovered);
        (is_unrelated, now.0 >= leaf.expiry.end_ms(), Reverse(leaf.state.known()), Reverse(leaf.expiry))
    });
    Ok(lots.into_iter().take(MAX_PROVED_LOTS).map(|leaf| leaf.lot).collect())
}
