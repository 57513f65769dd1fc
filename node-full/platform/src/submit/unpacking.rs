//! Takes items out of their cases and pallets, for actions that need loose items.
//!
//! The rules remove only the direct children of an outermost unit. A pack in a case on a pallet therefore needs two
//! events: one takes the case off the pallet, and the next takes the pack out of the case. The rest stays packed.
//!
//! Callers first run [`rehearse`], so that an action which the rules refuse opens nothing.

use super::in_flight::InFlightEvents;
use crate::api::problem::Problem;
use futures_util::future::join_all;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    hash::{Digest, sha256},
    identity::MemberId,
    leaf::{Leaf, LogisticUnitLeaf, PackLocation, ParentUnitId, UnitLocation},
    state::Path,
};
use medproof_ledger::{
    chain::StoreViewAdapter,
    draft::EventBundleBuilder,
    genesis_file::Role,
    index::{LedgerIndex, StockStatus, project::unit_stock_status},
    items::CanonicalItem,
    node::Node,
};
use medproof_rules::body::{
    self, Act, Capacity, DisaggregationBody, EventBody, EventItems, EventPackRef, EventUnitRef,
};
use std::{
    collections::{BTreeMap, HashSet},
    time::Duration,
};
use tokio::task::block_in_place;

/// A case or pallet that contains an item, directly or through other units.
pub struct EnclosingUnit {
    /// The unit's ID.
    pub id: ParentUnitId,
    /// The path of its leaf.
    pub path: Path,
    /// Its leaf.
    pub leaf: LogisticUnitLeaf,
}

/// Returns the units around an item, innermost first. The list is empty for a loose item.
pub fn enclosing(index: &LedgerIndex<'_>, item: &CanonicalItem) -> Result<Vec<EnclosingUnit>> {
    let parent_of = |unit: &LogisticUnitLeaf| match unit.place {
        UnitLocation::Inside(parent) => Some(parent),
        UnitLocation::Holder(_) | UnitLocation::Dissolved(_) => None,
    };
    let mut next = match index.leaf(&item.path(&index.paths()))? {
        Some(Leaf::Pack(pack)) => match pack.place {
            PackLocation::Inside(parent) => Some(parent),
            PackLocation::Holder(_) => None,
        },
        Some(Leaf::Unit(unit)) => parent_of(&unit),
        _ => None,
    };
    let mut units = Vec::new();
    while let Some(id) = next {
        let path = index.paths().unit(id);
        let Some(Leaf::Unit(leaf)) = index.leaf(&path)? else { return Err(missing_unit()) };
        if matches!(leaf.place, UnitLocation::Dissolved(_)) {
            break;
        }
        next = parent_of(&leaf);
        units.push(EnclosingUnit { id, path, leaf });
    }
    Ok(units)
}

/// Dry-runs the unpacking of `items` followed by the action that `build` returns, and fails with the first refusal.
/// `build` reads the state in which the items are loose. Nothing is sent.
pub fn rehearse(
    node: &Node,
    (member, role): (MemberId, Role),
    items: &[CanonicalItem],
    build: impl FnOnce(&LedgerIndex<'_>) -> std::result::Result<Act, Problem>,
) -> std::result::Result<(), Problem> {
    let view = node.view();
    let state = StoreViewAdapter(&view);
    let mut draft = EventBundleBuilder::new(node, &view, &state, member)?;
    loop {
        let steps = next_steps(&draft.index(), member, items)?;
        if steps.is_empty() {
            break;
        }
        for step in &steps {
            draft.add(role, step)?;
        }
    }
    let act = build(&draft.index())?;
    draft.add(role, &EventBody::new(Digest::ZERO, act))?;
    Ok(())
}

/// Takes `items` out of their units on the ledger. Waits at most `commit_timeout` for each event.
pub(super) async fn unpack(
    node: &Node,
    sent: &InFlightEvents,
    (member, role): (MemberId, Role),
    items: &[CanonicalItem],
    commit_timeout: Duration,
) -> Result {
    let plan = || block_in_place(|| next_steps(&LedgerIndex::new(&node.view()), member, items));
    let mut steps = plan()?;
    while !steps.is_empty() {
        let batch = steps.iter().take(MAX_CONCURRENT_STEPS);
        let outcomes = join_all(batch.map(|step| sent.send(node, (member, role), step, commit_timeout))).await;
        // A step fails if another request opened the same unit first. Only a lack of progress is an error.
        let remaining = plan()?;
        if remaining == steps {
            return Err(outcomes.into_iter().find_map(Result::err).unwrap_or_else(|| NodeError::new(Code::NodeBusy)));
        }
        steps = remaining;
    }
    Ok(())
}

/// Returns true if the error means that the validators have not committed the event yet.
pub const fn is_delay(error: &NodeError) -> bool {
    matches!(error.code(), Code::NodeQuorum | Code::NodeSlow | Code::NodeBusy)
}

/// Builds one event for each outermost unit that contains any of `items`.
fn next_steps(index: &LedgerIndex<'_>, member: MemberId, items: &[CanonicalItem]) -> Result<Vec<EventBody>> {
    let (mut by_unit, mut seen) = (BTreeMap::new(), HashSet::new());
    for item in items {
        let mut units = enclosing(index, item)?;
        let Some(outermost) = units.pop() else { continue };
        let child = units.last().map_or_else(|| item.clone(), |unit| CanonicalItem::Unit(unit.id));
        if !seen.insert(child.path(&index.paths())) {
            continue;
        }
        let (_, children) =
            by_unit.entry(outermost.path).or_insert_with(|| (outermost, EventItems::new(Capacity::Holder)));
        match child {
            CanonicalItem::Pack(pack) => children.packs.push(EventPackRef { pack, salt: None }),
            CanonicalItem::Unit(unit) => children.units.push(EventUnitRef { unit, salt: None }),
        }
    }
    by_unit.into_values().map(|(unit, children)| step(index, member, &unit, children)).collect()
}

fn step(index: &LedgerIndex<'_>, member: MemberId, unit: &EnclosingUnit, items: EventItems) -> Result<EventBody> {
    let holder = index.unit_whereabouts(&unit.path, &unit.leaf)?;
    if holder.member == member && unit_stock_status(&unit.leaf) == StockStatus::InTransit {
        return Err(NodeError::new(Code::RequestScanCase).with("sscc", unit.id.sscc.digits()));
    }
    let act = Act::Disaggregate(DisaggregationBody { unit: unit.id, unit_salt: holder.salt, items });
    let body = EventBody::new(Digest::ZERO, act);
    // Derive the request ID from the step and the unit's state, so that retries without a quorum resend one pending
    // event instead of signing more.
    let id = body::idempotency(member, &sha256(&body.to_bytes()).0, &unit.leaf.custody.0);
    Ok(EventBody::new(id, body.act))
}

fn missing_unit() -> NodeError {
    NodeError::new(Code::NodeState).with("leaf", "unit")
}

/// Maximum number of units that one request opens in one block.
const MAX_CONCURRENT_STEPS: usize = 32;
