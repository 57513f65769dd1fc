//! Resolves the packs and units of an event, and finds the salts that prove who holds them.

use crate::index::{HolderAndLocation, LedgerIndex};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    identity::{PackId, Sscc},
    leaf::{Leaf, LeafPathBuilder, ParentUnitId},
    state::Path,
};
use medproof_rules::{
    Rule,
    body::{Act, Capacity, EventItems, EventSalt, EventUnitRef},
};
use std::collections::HashSet;

/// A unit with the salt that opens its holder commitment, if it has one.
pub type UnitAndSalt = (ParentUnitId, Option<EventSalt>);

/// A pack or unit that an event refers to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ItemReference {
    /// A pack.
    Pack(PackId),
    /// A logistic unit, identified by its SSCC. It refers to the newest unit that uses this SSCC.
    Unit(Sscc),
}

/// The result of looking up an event's packs and units on the ledger.
#[derive(Debug)]
pub struct ResolvedItems {
    /// The items for the event's body.
    pub items: EventItems,
    /// For each requested item, its canonical identity or the reason why it was left out of `items`.
    pub found: Vec<Result<CanonicalItem>>,
}

/// The canonical identity of a pack or unit on the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CanonicalItem {
    /// A pack.
    Pack(PackId),
    /// A unit, identified by its SSCC and generation.
    Unit(ParentUnitId),
}

impl From<CanonicalItem> for ItemReference {
    fn from(item: CanonicalItem) -> Self {
        match item {
            CanonicalItem::Pack(pack) => Self::Pack(pack),
            CanonicalItem::Unit(unit) => Self::Unit(unit.sscc),
        }
    }
}

impl CanonicalItem {
    /// Returns the path of its leaf.
    pub fn path(&self, paths: &LeafPathBuilder<'_>) -> Path {
        match self {
            Self::Pack(pack) => paths.pack(pack),
            Self::Unit(unit) => paths.unit(*unit),
        }
    }
}

/// Returns the items that an action affects, in the order in which the event body lists them.
pub fn affected_by(act: &Act) -> Vec<CanonicalItem> {
    if let Act::DispensePartly(partly) = act {
        return partly.portions.iter().map(|portion| CanonicalItem::Pack(portion.pack.clone())).collect();
    }
    let Some(items) = act.items() else { return Vec::new() };
    let units = items.units.iter().map(|item| CanonicalItem::Unit(item.unit));
    units.chain(items.packs.iter().map(|item| CanonicalItem::Pack(item.pack.clone()))).collect()
}

/// Looks up packs and units on the ledger, and adds the salts that the sender must reveal when acting in `capacity`.
///
/// Unregistered and duplicate items are left out, with a reason. This does not check who holds an item; the rules do
/// that.
pub fn resolve(index: &LedgerIndex<'_>, capacity: Capacity, subjects: &[ItemReference]) -> Result<ResolvedItems> {
    let mut named = ResolvedItems { items: EventItems::new(capacity), found: Vec::with_capacity(subjects.len()) };
    let mut seen = HashSet::with_capacity(subjects.len());
    for subject in subjects {
        let found = match subject {
            ItemReference::Pack(pack) => resolve_pack(index, capacity, pack, &mut named.items, &mut seen)?,
            ItemReference::Unit(sscc) => resolve_unit(index, capacity, *sscc, &mut named.items, &mut seen)?,
        };
        named.found.push(found);
    }
    Ok(named)
}

/// Returns a unit with the salt that opens its holder commitment.
pub fn unit_item(index: &LedgerIndex<'_>, capacity: Capacity, sscc: Sscc) -> Result<EventUnitRef> {
    let mut items = EventItems::new(capacity);
    resolve_unit(index, capacity, sscc, &mut items, &mut HashSet::new())??;
    items.units.pop().ok_or_else(|| NodeError::new(Rule::UnitAbsent))
}

/// Returns the unit to pack items into for `sscc`. If a unit with this SSCC exists and is not dissolved, returns it
/// with its holder's salt. Otherwise returns the next generation of the unit, without a salt.
pub fn unit_to_pack(index: &LedgerIndex<'_>, sscc: Sscc) -> Result<UnitAndSalt> {
    match index.unit(sscc)? {
        Some(live) if !is_dissolved(index, live)? => {
            let item = unit_item(index, Capacity::Holder, sscc)?;
            Ok((item.unit, item.salt))
        }
        Some(old) => Ok((ParentUnitId { generation: old.generation + 1, ..old }, None)),
        None => Ok((ParentUnitId { sscc, generation: 1 }, None)),
    }
}

/// Removes the items' salts. Items that are being taken out of a unit need none, because the unit's salt proves who
/// holds them.
#[must_use]
pub fn without_salts(mut items: EventItems) -> EventItems {
    items.units.iter_mut().for_each(|item| item.salt = None);
    items.packs.iter_mut().for_each(|item| item.salt = None);
    items
}

fn is_dissolved(index: &LedgerIndex<'_>, unit: ParentUnitId) -> Result<bool> {
    let leaf = index.leaf(&index.paths().unit(unit))?;
    Ok(matches!(leaf, Some(Leaf::Unit(leaf)) if matches!(leaf.place, medproof_core::leaf::UnitLocation::Dissolved(_))))
}

fn resolve_pack(
    index: &LedgerIndex<'_>,
    capacity: Capacity,
    pack: &PackId,
    items: &mut EventItems,
    seen: &mut HashSet<Path>,
) -> Result<Result<CanonicalItem>> {
    let Some(canonical) = index.canonical_pack(pack)? else {
        let is_known = index.product(&pack.product)?.is_some();
        return Ok(Err(NodeError::new(if is_known { Rule::PackAbsent } else { Rule::ProductAbsent })));
    };
    let path = index.paths().pack(&canonical);
    if !seen.insert(path) {
        return Ok(Err(NodeError::new(Code::NodeItemTwice)));
    }
    let salt = match index.leaf(&path)? {
        Some(Leaf::Pack(leaf)) => salt(capacity, || index.pack_whereabouts(&path, &leaf), || index.undo(&path))?,
        _ => return Ok(Err(NodeError::new(Rule::PackRetired))),
    };
    items.packs.push(medproof_rules::body::EventPackRef { pack: canonical.clone(), salt });
    Ok(Ok(CanonicalItem::Pack(canonical)))
}

fn resolve_unit(
    index: &LedgerIndex<'_>,
    capacity: Capacity,
    sscc: Sscc,
    items: &mut EventItems,
    seen: &mut HashSet<Path>,
) -> Result<Result<CanonicalItem>> {
    let Some(unit) = index.unit(sscc)? else { return Ok(Err(NodeError::new(Rule::UnitAbsent))) };
    let path = index.paths().unit(unit);
    if !seen.insert(path) {
        return Ok(Err(NodeError::new(Code::NodeItemTwice)));
    }
    let salt = match index.leaf(&path)? {
        Some(Leaf::Unit(leaf)) => salt(capacity, || index.unit_whereabouts(&path, &leaf), || index.undo(&path))?,
        _ => return Ok(Err(NodeError::new(Rule::UnitAbsent))),
    };
    items.units.push(EventUnitRef { unit, salt });
    Ok(Ok(CanonicalItem::Unit(unit)))
}

/// Returns the salt that the sender must reveal when acting in `capacity`: the holder salt for a holder, or the undo
/// salt for a shipper.
fn salt(
    capacity: Capacity,
    held: impl FnOnce() -> Result<HolderAndLocation>,
    undo: impl FnOnce() -> Result<Option<(medproof_core::identity::MemberId, EventSalt)>>,
) -> Result<Option<EventSalt>> {
    match capacity {
        Capacity::Holder => Ok(Some(held()?.salt)),
        // If there is nothing to undo, no undo salt exists. The event body still needs one, so use a zero salt and let
        // the rules refuse the event.
        Capacity::Shipper => Ok(Some(undo()?.map_or(ZERO_SALT, |(_, salt)| salt))),
        _ => Ok(None),
    }
}

const ZERO_SALT: EventSalt = EventSalt([0; 32]);
