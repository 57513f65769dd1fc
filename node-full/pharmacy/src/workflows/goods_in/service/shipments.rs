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
use medproof_core::{coverage::is_same_lot, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names::product_text, problem::Problem};
use std::collections::BTreeMap;

/// Questions a batch that is on its way under an order that the delivery omits, that takes the place of a shipped one, or of
/// which less was shipped.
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
    let ShippedBatches { batches: shipped, is_outdated, .. } = match &delivery.order {
        Some(order) => shipments::of_order(node, member, order)?,
        None => shipments::underway(node, member, false)?,
    };
    let mut totals = BTreeMap::<_, u64>::new();
    for line in lines.filter(|_| !shipped.is_empty()) {
        let Some((product, lot, packs)) = line.contents.first() else { continue };
        let total = totals.entry((product.clone(), lot.clone())).or_default();
        *total += u64::from(*packs);
        let codes = links::products(&LedgerIndex::new(&node.view()), member, product)?;
        let codes: Vec<_> = codes.iter().map(product_text).collect();
        let batches = || shipped.iter().filter(|it| !it.has_serials && codes.contains(&it.product));
        let question = |phrase, it: &ShippedBatch| {
            invalid::value("lot", lot.as_str(), phrase).with("number", &it.number).with("expected", &it.lot)
        };
        let problem = match (batches().find(|it| is_same_lot(&it.lot, lot.as_str())), &delivery.order) {
            (Some(it), None) if it.seller == member.0 => Some(question("invalid.batch-returning", it)),
            (Some(it), None) => Some(question("invalid.batch-underway", it)),
            (same, Some(_)) if same.is_none_or(|it| it.in_transit < *total) => batches()
                .find(|it| it.in_transit > 0 && !is_same_lot(&it.lot, lot.as_str()))
                .map(|it| question("invalid.batch-unshipped", it))
                .or_else(|| {
                    let it = same.filter(|it| it.shipped > 0 && !is_outdated)?;
                    Some(question("invalid.batch-surplus", it).with("count", it.in_transit))
                }),
            _ => None,
        };
        if let Some(problem) = problem {
            line.outcome = Err(problem.extra("is_confirmable", true));
        }
    }
    Ok(())
}
