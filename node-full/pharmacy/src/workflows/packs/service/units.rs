//! Builds packing, unpacking and alias actions from scans.

use crate::domain::scanned::subject;
use medproof_basics::code::Code;
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
    proofs::check_scan_count,
};
use medproof_platform::api::{names, names::parameter, problem::Problem};
use medproof_rules::body::{
    Act, AggregationBody, AliasPair, Capacity, DisaggregationBody, Dissolve, EventItems, PackAlias,
};

/// Builds the action that registers pack aliases. Each pair in `scans` is `(new code, known code)`.
pub(crate) fn aliases<'s>(node: &Node, scans: impl Iterator<Item = (&'s str, &'s str)>) -> Result<Act, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let pack = |scan: &str| match subject(&index, scan)? {
        ItemReference::Pack(pack) => Ok(pack),
        ItemReference::Unit(_) => Err(parameter("aliases")),
    };
    let pairs = scans.map(|(alias, known)| Ok(AliasPair { alias: pack(alias)?, canonical: pack(known)? }));
    Ok(Act::PackAlias(PackAlias { aliases: pairs.collect::<Result<_, Problem>>()? }))
}

/// Builds the action that packs the scanned items into a unit, creating the unit if needed.
pub(crate) fn packing(node: &Node, sscc: &str, scans: &[String]) -> Result<Act, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (unit, subjects) = (names::sscc(sscc)?, subjects(&index, scans)?);
    let (unit, unit_salt) = items::unit_to_pack(&index, unit)?;
    let items = resolve_all(&index, &subjects)?;
    Ok(Act::Aggregate(AggregationBody { unit, unit_salt, items }))
}

/// Builds the action that removes the scanned items from a unit, or all items if there are no scans.
pub(crate) fn unpacking(node: &Node, sscc: &str, scans: &[String]) -> Result<Act, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let subjects = subjects(&index, scans)?;
    let unit = items::unit_item(&index, Capacity::Holder, names::sscc(sscc)?)?;
    let salt = unit.salt.ok_or_else(|| Problem::new(Code::NodeIndex))?;
    if subjects.is_empty() {
        return Ok(Act::Dissolve(Dissolve { unit: unit.unit, salt }));
    }
    let items = items::without_salts(resolve_all(&index, &subjects)?);
    Ok(Act::Disaggregate(DisaggregationBody { unit: unit.unit, unit_salt: salt, items }))
}

fn subjects(index: &LedgerIndex<'_>, scans: &[String]) -> Result<Vec<ItemReference>, Problem> {
    check_scan_count(scans.len())?;
    scans
        .iter()
        .zip(0_usize..)
        .map(|(scan, position)| subject(index, scan).map_err(|problem| problem.extra("item", position)))
        .collect()
}

/// Looks up the scanned packs and units on the ledger, and fails if any of them cannot be resolved.
fn resolve_all(index: &LedgerIndex<'_>, subjects: &[ItemReference]) -> Result<EventItems, Problem> {
    let named = items::resolve(index, Capacity::Holder, subjects)?;
    for (place, found) in named.found.into_iter().enumerate() {
        found.map_err(|error| Problem::from(error).extra("item", place))?;
    }
    Ok(named.items)
}
