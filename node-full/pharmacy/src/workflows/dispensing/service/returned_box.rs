//! Dispenses a box that a patient has brought back and a pharmacist has released.

use super::{Handout, counted};
use crate::{
    domain::{
        restrictions::{
            boxes,
            usability::{Purpose, Usability},
        },
        scanned,
        stock::counted::service::{batch::Amount, returned_boxes, scan::NamedBatch, surplus, surplus_boxes},
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_basics::code::Code;
use medproof_core::identity::PackId;
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{invalid, names, problem::Problem, warning::Warning};
use medproof_rules::Rule;
use tokio::task::block_in_place;

/// Returns `None` if the pack is no such box.
pub(super) async fn dispense(handout: &Handout<'_>, pack: &PackId) -> Result<Option<DispensingRecord>, Problem> {
    let Handout { node, call, .. } = handout;
    let member = call.caller.member;
    if returned_boxes::available(&LedgerIndex::new(&node.view()), member, pack, Some(&call.id))?.is_none() {
        return Ok(None);
    }
    let _guard = node.db().mutex("returned-box", pack).lock_owned().await;
    block_in_place(|| book(handout, pack))
}

/// Tells staff of a surplus in the box, if its pack is now empty on the ledger or has too few units.
pub(super) fn point_to_surplus(
    handout: &Handout<'_>,
    pack: &PackId,
    mut done: Result<DispensingRecord, Problem>,
) -> Result<DispensingRecord, Problem> {
    let (member, view) = (handout.call.caller.member, handout.node.view());
    // The dispensing may be booked, so a failure to read this must not fail the request.
    let Ok(units @ 1..) = surplus::of_pack(&view, &(member, pack.clone())) else { return done };
    if let Ok(record) = &mut done {
        let is_left =
            returned_boxes::available(&LedgerIndex::new(&view), member, pack, None).is_ok_and(|it| it.is_some());
        record.warnings.extend(is_left.then_some(Warning::SurplusInBox));
    }
    done.map_err(|problem| match problem.known() {
        Some(Code::Rule(Rule::QuantityShort | Rule::QuantityOver)) => {
            problem.advise("advice.surplus-in-box").with("count", units)
        }
        _ => problem,
    })
}

fn book(handout: &Handout<'_>, pack: &PackId) -> Result<Option<DispensingRecord>, Problem> {
    let Handout { node, call, request, .. } = handout;
    let member = call.caller.member;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let is_genuine = scanned::printed_data_mismatch(&index, &scanned::read(&index, &request.code)?.1)?.is_none();
    let found = returned_boxes::available(&index, member, pack, Some(&call.id))?;
    let Some((batch, left)) = found.filter(|_| is_genuine) else { return Ok(None) };
    if let Some(typed) = request.lot.as_deref().map(names::lot).transpose()?.filter(|typed| !typed.is_same(&batch.lot))
    {
        return Err(boxes::other_batch(&batch.lot, &typed));
    }
    let usability = Usability::new(node, index, member);
    usability.require_box(pack)?;
    if let Some(leaf) = index.lot_of(pack)?.filter(|it| !it.lot.is_same(&batch.lot)) {
        usability.require(&pack.product, &leaf.lot, Purpose::HandOut)?;
    }
    // Like any pack with a serial, the box leaves from where it is.
    let chosen = counted::chosen_site(node, member, request.location.as_deref(), handout.site)?;
    let chosen = chosen.or(surplus_boxes::known_site(&view, &(member, pack.clone()), &batch)?);
    let site = match (chosen, batch.sites(&view, member)?.as_slice()) {
        (Some(site), _) | (None, &[site]) => site,
        (None, sites) if sites.is_empty() || sites.contains(&handout.site) => handout.site,
        (None, _) => return Err(invalid::parameter("location").because("invalid.box-location")),
    };
    let contents = batch.stock(&view, &index, member, site)?.contents;
    let units = handout.amount_from(contents)?.map_or(left, |units| units.get().into());
    if units > left {
        return Err(Problem::new(Rule::QuantityOver));
    }
    node.db().write(member, |tx| returned_boxes::reserve(tx, member, pack, call.id))?;
    let amount = if contents.size() > 1 { Amount { packs: 0, loose: units } } else { Amount::packs(units) };
    let named = NamedBatch { batch, printed_expiry: None };
    counted::book(handout, handout.demand(&named, site, amount), Some(pack)).map(Some)
}
