//! Sweeps a chain's older restrictions into the safety list, and prunes expired entries.

use super::leaves;
use crate::domain::restrictions::quarantines;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    hash::Digest,
    identity::{Day, ProductCode},
    leaf::SafetyKey,
    safety::list_prefix,
    state::{Path, Prefix},
};
use medproof_ledger::{chain::StoreViewAdapter, index::LedgerIndex, node::Node};
use medproof_platform::submit::Submitter;
use medproof_rules::{
    Rule,
    body::{Act, EventBody, ListPrune, ListSweep},
    safety::{MAX_KEYS, SweepStep, owner_prefix},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::task::block_in_place;

/// Product codes and aliases by the prefix of their leaves.
type CodesByOwner = BTreeMap<Prefix, Vec<ProductCode>>;

/// Finishes the sweep, then prunes once. Takes over the sweep only if no other node has advanced it within `timeout`.
pub(super) async fn run(submitter: Submitter<'_>, timeout: Duration) -> Result {
    let node = submitter.node;
    while let Some(seen) = position(node)? {
        tokio::time::sleep(timeout).await;
        if position(node)? == Some(seen) {
            let codes = block_in_place(|| read_codes(node))?;
            while let Some(act) = block_in_place(|| next_step(node, &codes))?
                && send(submitter, act).await?
            {
                tokio::time::sleep(STEP_INTERVAL).await;
            }
        }
    }
    for keys in block_in_place(|| expired(node))?.chunks(MAX_KEYS) {
        send(submitter, Act::ListPrune(ListPrune { keys: keys.to_vec() })).await?;
    }
    Ok(())
}

/// Sends an event as any of the node's members. Returns false if it has none, or if the ledger has moved on.
pub(super) async fn send(submitter: Submitter<'_>, act: Act) -> Result<bool> {
    let body = EventBody::new(Digest::ZERO, act);
    let mut result = Ok(false);
    for member in submitter.node.author().members() {
        match quarantines::send(submitter, member, &body).await {
            Err(error) if error.code() == Code::Rule(Rule::SafetyUpkeep) => return Ok(false),
            Err(error) => result = Err(error),
            Ok(()) => return Ok(true),
        }
    }
    result
}

fn position(node: &Node) -> Result<Option<Path>> {
    Ok(leaves::directory(&LedgerIndex::new(&node.view()))?.and_then(|directory| directory.sweep))
}

fn read_codes(node: &Node) -> Result<CodesByOwner> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut codes = CodesByOwner::new();
    for (product, _) in index.products()? {
        for code in index.aliases(&product)?.into_iter().chain([product]) {
            codes.entry(owner_prefix(&index.paths().product(&code))).or_default().push(code);
        }
    }
    Ok(codes)
}

fn next_step(node: &Node, codes: &CodesByOwner) -> Result<Option<Act>> {
    let Some(from) = position(node)? else { return Ok(None) };
    let step = SweepStep::read(&StoreViewAdapter(&node.view()), from)
        .map_err(|cause| NodeError::new(Code::NodeState).caused_by(cause))?;
    let owners: BTreeSet<_> = step.paths.iter().map(owner_prefix).collect();
    let products: Vec<_> = owners.iter().filter_map(|owner| codes.get(owner)).flatten().cloned().collect();
    Ok(Some(Act::ListSweep(ListSweep { from, products: Some(products).filter(|codes| !codes.is_empty()) })))
}

fn expired(node: &Node) -> Result<Vec<SafetyKey>> {
    let view = node.view();
    // The local day may be ahead of the ledger's.
    let yesterday = Day(node.today().0.saturating_sub(1));
    let entries = leaves::entries(&LedgerIndex::new(&view), &list_prefix())?;
    Ok(entries.into_iter().filter(|entry| entry.has_expired(yesterday)).map(|entry| entry.key).collect())
}

/// The pause between two steps of the sweep, so that it does not fill every block.
const STEP_INTERVAL: Duration = Duration::from_millis(500);
