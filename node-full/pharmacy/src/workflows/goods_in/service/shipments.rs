//! Compares the lines that the ledger does not announce with what members have shipped or returned by count.

use super::{Source, is_off_ledger, plan::Plan};
use crate::{
    domain::{
        medicines::service::links,
        trade::{
            service::orders::shipments,
            types::orders::{ShippedBatch, ShippedBatches},
        },
    },
    workflows::goods_in::types::NewDelivery,
};
use medproof_core::{
    coverage::is_same_lot,
    identity::{Lot, MemberId},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names::product_text, problem::Problem};
use std::collections::BTreeMap;

/// Questions a batch that is on its way under an order that the delivery omits, or of which the named order has less on
/// its way.
pub(super) fn compare(
    node: &Node,
    member: MemberId,
    (delivery, source): (&NewDelivery, Source),
    plan: &mut Plan,
) -> Result<(), Problem> {
    let lines = plan.lines.iter_mut().filter(|line| line.outcome.as_ref().is_ok_and(|action| is_off_ledger(*action)));
    let mut lines = lines.peekable();
    if delivery.confirmed || matches!(source, Source::List | Source::Opening) || lines.peek().is_none() {
        return Ok(());
    }
    let underway = shipments::underway(node, member, false)?.batches;
    let ordered = delivery.order.as_ref().map(|order| shipments::of_order(node, member, order)).transpose()?;
    let has_shipments = !underway.is_empty() || ordered.iter().any(|it| !it.batches.is_empty());
    let mut totals = BTreeMap::<_, u64>::new();
    for line in lines.filter(|_| has_shipments) {
        let Some((product, lot, packs)) = line.contents.first() else { continue };
        let total = totals.entry((product.clone(), lot.clone())).or_default();
        *total += u64::from(*packs);
        let codes = links::products(&LedgerIndex::new(&node.view()), member, product)?;
        let goods = Goods { codes: codes.iter().map(product_text).collect(), lot, packs: *total };
        let mut same =
            underway.iter().filter(|it| goods.is_product(it) && goods.is_lot(it) && it.in_transit + it.returning > 0);
        let problem = match &ordered {
            Some(ordered) => {
                let is_other = |it: &&ShippedBatch| ordered.batches.iter().all(|own| own.order != it.order);
                goods.compare(ordered, same.filter(is_other).find(|it| it.buyer == member.0 && it.in_transit > 0))
            }
            None => same.next().map(|it| {
                goods.question(
                    if it.seller == member.0 { "invalid.batch-returning" } else { "invalid.batch-underway" },
                    it,
                )
            }),
        };
        if let Some(problem) = problem {
            line.outcome = Err(problem.extra("is_confirmable", true));
        }
    }
    Ok(())
}

/// The packs of one batch in a delivery.
struct Goods<'a> {
    /// All codes of their medicine.
    codes: Vec<String>,
    lot: &'a Lot,
    packs: u64,
}

impl Goods<'_> {
    /// Questions packs that are not on their way under their order. `elsewhere` is their batch on another one.
    fn compare(&self, ordered: &ShippedBatches, elsewhere: Option<&ShippedBatch>) -> Option<Problem> {
        let batches = || ordered.batches.iter().filter(|it| self.is_product(it));
        let in_transit = batches().find(|it| self.is_lot(it)).map_or(0, |it| it.in_transit);
        if self.packs <= in_transit {
            None
        } else if let Some(it) = elsewhere {
            Some(self.question("invalid.batch-underway", it))
        } else if let Some(it) = batches().find(|it| it.in_transit > 0 && !self.is_lot(it)) {
            Some(self.question("invalid.batch-unshipped", it))
        } else {
            let it = ordered.batches.iter().find(|it| it.shipped > 0 && !ordered.is_outdated)?;
            Some(self.question("invalid.batch-surplus", it).with("count", in_transit))
        }
    }

    fn is_product(&self, batch: &ShippedBatch) -> bool {
        !batch.has_serials && self.codes.contains(&batch.product)
    }

    fn is_lot(&self, batch: &ShippedBatch) -> bool {
        is_same_lot(&batch.lot, self.lot.as_str())
    }

    fn question(&self, phrase: &'static str, batch: &ShippedBatch) -> Problem {
        invalid::value("lot", self.lot.as_str(), phrase).with("number", &batch.number).with("expected", &batch.lot)
    }
}
