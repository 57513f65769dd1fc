//! The storage limits of stock, and its exposure so far.

use crate::domain::medicines::service::{links, own};
use medproof_basics::error::Result;
use medproof_core::{
    identity::{MemberId, ProductCode},
    leaf::{Leaf, LogisticUnitLeaf, Pack, PackLocation, StorageLimits, TemperatureExposure, UnitLocation},
};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem};

/// Returns the limits of the member's medicine, under any of its codes.
pub(crate) fn of_product(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
) -> Result<Option<StorageLimits>> {
    let mut limits = None;
    for product in links::products(index, member, product)? {
        limits = stricter(limits, own::info(index, member, &product)?.and_then(|info| info.limits));
    }
    Ok(limits)
}

/// Returns the limits of a pack or unit: those that the rules apply, and the member's own if they are stricter.
pub(crate) fn of_item(
    index: &LedgerIndex<'_>,
    member: MemberId,
    item: &CanonicalItem,
) -> Result<Option<StorageLimits>> {
    let CanonicalItem::Pack(pack) = item else { return on_ledger(index, item) };
    Ok(stricter(on_ledger(index, item)?, of_product(index, member, &pack.product)?))
}

/// Returns the limits that the rules apply.
pub(crate) fn on_ledger(index: &LedgerIndex<'_>, item: &CanonicalItem) -> Result<Option<StorageLimits>> {
    Ok(match (item, index.leaf(&item.path(&index.paths()))?) {
        (CanonicalItem::Pack(pack), _) => index.product(&pack.product)?.and_then(|(_, product)| product.limits),
        (_, Some(Leaf::Unit(unit))) => unit.limits,
        _ => None,
    })
}

/// Lists the exposures of an item and of the units whose exposure it will inherit.
pub(crate) fn exposures(index: &LedgerIndex<'_>, item: &CanonicalItem) -> Result<Vec<TemperatureExposure>> {
    let mut exposures = Vec::new();
    let mut next = Some(item.clone());
    while let Some(item) = next {
        let path = match &item {
            CanonicalItem::Pack(pack) => index.paths().pack_exposure(pack),
            CanonicalItem::Unit(unit) => index.paths().exposure(*unit),
        };
        if let Some(Leaf::Exposure(exposure)) = index.leaf(&path)? {
            exposures.push(exposure);
        }
        next = match index.leaf(&item.path(&index.paths()))? {
            Some(
                Leaf::Pack(Pack { place: PackLocation::Inside(unit), .. })
                | Leaf::Unit(LogisticUnitLeaf { place: UnitLocation::Inside(unit), .. }),
            ) => Some(CanonicalItem::Unit(unit)),
            _ => None,
        };
    }
    Ok(exposures)
}

/// Combines limits. If they contradict each other, every temperature is outside the result.
fn stricter(one: Option<StorageLimits>, other: Option<StorageLimits>) -> Option<StorageLimits> {
    one.into_iter().chain(other).reduce(|one, other| StorageLimits {
        min_decicelsius: one.min_decicelsius.max(other.min_decicelsius),
        max_decicelsius: one.max_decicelsius.min(other.max_decicelsius),
        cumulative_minutes: one.cumulative_minutes.min(other.cumulative_minutes),
    })
}
