//! Describes a plan's lines for the preview and for the receipt.

use super::plan::{Plan, PlannedLine};
use crate::{
    domain::{
        medicines::{
            service::{own, pack_contents},
            types::MedicineInfo,
        },
        stock::counted::service::location,
    },
    workflows::goods_in::types::{LinePreview, ReceiptAction, ReceiptLine},
};
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{problem::Problem, warning::Warning};
use std::collections::BTreeMap;

/// Sums the lines by batch, action and location.
pub(super) fn of_plan(node: &Node, member: MemberId, plan: &Plan) -> Result<Vec<ReceiptLine>, Problem> {
    let view = node.view();
    let mut totals = BTreeMap::new();
    for line in &plan.lines {
        let Ok(action) = line.outcome else { continue };
        let ward = (line.site != location::store(node)).then_some(line.site.0);
        for (product, lot, packs) in &line.contents {
            let of_medicine = || own::contents(&LedgerIndex::new(&view), member, product);
            let contents = line.medicine.as_ref().map_or_else(of_medicine, |info| Ok(pack_contents(info)))?;
            let size = line.units.or_else(|| plan.own.pack_sizes.get(&(product.clone(), lot.clone())).copied());
            let contents = size.map_or(contents, |size| contents.with_size(size));
            let key = (product_text(product), lot.as_str().to_owned(), action, line.units, ward);
            let (whole, loose, _, expiry) = totals.entry(key).or_insert((0, 0, contents, String::new()));
            if expiry.is_empty() {
                let printed = line.goods.as_ref().and_then(|goods| goods.expiry).map(format_day);
                *expiry =
                    printed.map_or_else(|| own::expiry_text(&LedgerIndex::new(&view), member, product, lot), Ok)?;
            }
            *whole += u64::from(*packs);
            *loose += line.loose;
        }
    }
    let lines =
        totals.into_iter().map(|((product, lot, action, units_per_pack, ward), (packs, loose, contents, expiry))| {
            let expiry = Some(expiry).filter(|day| !day.is_empty());
            let quantity = Some(contents.quantity(packs.saturating_mul(contents.size()).saturating_add(loose)));
            ReceiptLine {
                product,
                lot,
                action,
                packs,
                units_per_pack,
                quantity,
                ward,
                expiry,
                price: None,
                amount: None,
            }
        });
    Ok(lines.collect())
}

/// Returns a line's warnings. The ledger reports a contract's quarantine of packs by itself.
pub(super) fn warnings(line: &PlannedLine) -> impl Iterator<Item = Warning> {
    let is_held = line.quarantine.is_some() && matches!(line.outcome, Ok(ReceiptAction::Count));
    line.warning.into_iter().chain(is_held.then_some(Warning::QuarantinedByContract))
}

/// Describes one line.
pub(super) fn preview_line(plan: &Plan, line: &PlannedLine, language: Language) -> LinePreview {
    let goods = line.goods.as_ref();
    LinePreview {
        action: line.outcome.as_ref().ok().copied(),
        product: goods.map(|goods| product_text(&goods.product)),
        order_product: goods.and_then(|goods| plan.ordered_as.get(&goods.product)).map(product_text),
        lot: goods.and_then(|goods| Some(goods.lot.as_ref()?.as_str().to_owned())),
        expiry: goods.and_then(|goods| goods.expiry).map(format_day),
        serial: goods.and_then(|goods| Some(goods.serial.as_ref()?.as_str().to_owned())),
        medicine: line.medicine.as_ref().map(MedicineInfo::from),
        missing: line.missing.iter().map(|name| (*name).to_owned()).collect(),
        units_per_pack: line.units,
        contents: line.medicine.as_ref().map(pack_contents).unwrap_or_default(),
        warnings: line.warning.into_iter().collect(),
        quarantine: line.quarantine.as_ref().map(|sentence| sentence.get(language).to_owned()),
        problem: line.outcome.as_ref().err().map(|problem| problem.to_item(language)),
    }
}
