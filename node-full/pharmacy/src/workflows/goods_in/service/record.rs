//! Builds the events that record outside goods: products, then batches, then packs, then cases.

use super::plan::Plan;
use crate::workflows::goods_in::types::ReceiptAction;
use medproof_core::{
    custody::CustodyStep,
    identity::{Serial, Sscc},
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::{Act, AggregationBody, Capacity, LotRelease, PackRegister, ProductRecord, number};
use std::collections::BTreeMap;

/// Returns the events of the first stage that still has work to do. They do not depend on each other.
pub(super) fn next_events(index: &LedgerIndex<'_>, plan: &Plan) -> Result<Vec<Act>, Problem> {
    let stages = [products(plan), lots(plan), packs(plan)];
    stages.into_iter().find(|events| !events.is_empty()).map_or_else(|| cases(index, plan), Ok)
}

fn products(plan: &Plan) -> Vec<Act> {
    let products = plan.new_products.clone().into_iter();
    products.map(|(product, info)| Act::ProductRecord(ProductRecord { product, info })).collect()
}

fn lots(plan: &Plan) -> Vec<Act> {
    let lots = plan.new_lots.clone().into_iter();
    lots.map(|((product, lot), expiry)| Act::LotRecord(LotRelease { product, lot, expiry })).collect()
}

fn packs(plan: &Plan) -> Vec<Act> {
    let mut batches: BTreeMap<_, Vec<Serial>> = BTreeMap::new();
    for planned in &plan.lines {
        let (Ok(ReceiptAction::Record), Some(goods)) = (&planned.outcome, &planned.goods) else { continue };
        let (Some(lot), Some(serial), Some(units)) = (&goods.lot, &goods.serial, planned.units) else { continue };
        batches.entry((goods.product.clone(), lot.clone(), units)).or_default().push(serial.clone());
    }
    let record =
        |((product, lot, quantity), serials)| Act::PackRecord(PackRegister { product, lot, quantity, serials });
    batches.into_iter().map(record).collect()
}

/// Puts recorded packs into their cases. A pack with any later event stays where it is.
fn cases(index: &LedgerIndex<'_>, plan: &Plan) -> Result<Vec<Act>, Problem> {
    let mut cases: BTreeMap<Sscc, Vec<ItemReference>> = BTreeMap::new();
    for goods in plan.lines.iter().filter_map(|line| line.goods.as_ref()) {
        let (Some(case), Some(pack)) = (goods.case, goods.pack()) else { continue };
        let steps = index.custody(&index.paths().pack(&pack))?;
        if matches!(steps.last(), Some((_, CustodyStep::Own(entry))) if entry.kind == number::PACK_RECORD) {
            cases.entry(case).or_default().push(ItemReference::Pack(pack));
        }
    }
    let aggregate = |(sscc, packs): (Sscc, Vec<ItemReference>)| {
        let (unit, unit_salt) = items::unit_to_pack(index, sscc)?;
        let items = items::resolve(index, Capacity::Holder, &packs)?.items;
        Ok(Act::Aggregate(AggregationBody { unit, unit_salt, items }))
    };
    cases.into_iter().map(aggregate).collect()
}
