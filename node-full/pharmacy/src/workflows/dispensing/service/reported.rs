//! Checks dispensings and vaccinations that another system reports. They are past facts, so they are stored in any case.

use crate::domain::{
    medicines::service::own,
    restrictions::{
        stock_holds,
        usability::{Restriction, Usability, lot_in_record},
    },
    scanned,
    stock::counted::service::scan,
};
use medproof_basics::{
    alert::Alert,
    clock::format_day,
    code::Code,
    error::NodeError,
    identifiers::{named_products, product_text},
};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::{Leaf, State},
};
use medproof_ledger::{index::LedgerIndex, items::ItemReference, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_records::GivenBatch;
use medproof_rules::{RefusedObjectKind, Rule};
use serde_json::json;

/// Raises an alert if a patient got stock that must not be used, and returns true if so. The alert names no patient.
pub fn check(node: &Node, member: MemberId, given: &GivenBatch) -> Result<bool, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let lot = lot_in_record(&given.lot);
    for product in given.codes.iter().flat_map(|code| named_products(code)) {
        let Some(code) = reason(node, index, member, (&product, lot.as_ref()), given)? else { continue };
        let details = json!({ "item": { "product": product_text(&product), "lot": lot.as_ref().map(Lot::as_str) }, "refusal": code.as_str() });
        let alert =
            Alert::new("stock", Code::NodeStockUnusableGiven.as_str(), node.clock().now(), details)?.for_member(member);
        node.db().write(medproof_basics::alert::storage::SCOPE, |tx| alert.save_unless_duplicate(tx))?;
        return Ok(true);
    }
    Ok(false)
}

fn reason(
    node: &Node,
    index: LedgerIndex<'_>,
    member: MemberId,
    (product, lot): (&ProductCode, Option<&Lot>),
    given: &GivenBatch,
) -> Result<Option<Code>, Problem> {
    let leaf = lot.map(|lot| index.lot(product, lot)).transpose()?.flatten();
    let expiry = leaf.map(|leaf| own::expiry(&index, member, product, &leaf)).transpose()?;
    // An old record of a batch that has expired since is no finding.
    let was_in_date =
        expiry.zip(given.date.as_deref()).is_some_and(|(expiry, date)| date <= format_day(expiry).as_str());
    let applies = |found: &Restriction| !(was_in_date && matches!(found, Restriction::Expired { .. }));
    if let Some(found) =
        Usability::new(node, index, member).restrictions_of_record(product, lot)?.into_iter().find(applies)
    {
        return Ok(Some(found.code()));
    }
    for identifier in &given.identifiers {
        let Ok(ItemReference::Pack(pack)) = scanned::subject(&index, identifier) else { continue };
        if stock_holds::on_box(&index, member, &pack)?.is_some() {
            return Ok(Some(Code::NodeStockHeld));
        }
        let Some(path) = index.canonical_pack(&pack)?.map(|pack| index.paths().pack(&pack)) else { continue };
        let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { continue };
        return Ok(match index.pack_standing(&path, &leaf)?.state.known() {
            Some(State::Quarantined | State::Locked) => Some(Code::NodeStockHeld),
            Some(state @ (State::Stolen | State::Destroyed)) => {
                Some(Rule::State(state, RefusedObjectKind::Pack).into())
            }
            _ => None,
        });
    }
    let mut lines = Vec::new();
    for batch in scan::in_stock(&index, member, product, lot)? {
        let sites = batch.sites(index.view(), member)?.into_iter();
        lines.extend(
            sites.map(|site| batch.stock(index.view(), &index, member, site)).collect::<Result<Vec<_>, NodeError>>()?,
        );
    }
    Ok((!lines.is_empty() && lines.iter().all(|line| line.free() == 0)).then_some(Code::NodeStockHeld))
}
