//! Turns the code of a box that is opened, or that a patient has brought back, into lines of counted stock.

use super::{
    batch::{Amount, Batch},
    returned_boxes, scan, surplus_boxes,
};
use crate::domain::{
    medicines::service::own,
    restrictions::stock_holds::{self, StoredHold},
    scanned,
    stock::counted::types::RequestLine,
};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
};
use medproof_ledger::{index::LedgerIndex, items::ItemReference};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::body::SiteId;

/// A box with counted units, and their location if that is known.
type ReturnedBox = (PackId, Option<SiteId>);

/// The units in a box that are under one hold, or that have been released.
struct Part {
    batch: Batch,
    units: u64,
    hold: Option<String>,
    site: Option<SiteId>,
}

/// Names a box's units by their batch and hold, with one line for each part. One pack means all of them. Returns nothing if
/// the line names no such box.
pub(super) fn read(
    index: &LedgerIndex<'_>,
    member: MemberId,
    line: &RequestLine,
    site: Option<SiteId>,
) -> Result<Vec<(ReturnedBox, RequestLine)>, Problem> {
    let scan = line.code.as_deref().filter(|_| line.product.is_none()).map(|code| scanned::subject(index, code));
    let Some(Ok(ItemReference::Pack(pack))) = scan else { return Ok(Vec::new()) };
    let pack = index.canonical_pack(&pack)?.unwrap_or(pack);
    let mut parts = parts(index, (member, &pack), line.hold.as_ref())?;
    if site.is_some() && parts.iter().any(|it| it.site == site) {
        parts.retain(|it| it.site.is_none_or(|found| Some(found) == site));
    }
    let Some(first) = parts.first() else { return Ok(Vec::new()) };
    let size = own::batch_contents(index.view(), index, &first.batch.key(member))?.size();
    let in_box = parts.iter().map(|it| it.units).sum::<u64>();
    let is_all = line.quantity == 1 && line.loose_units.is_none();
    let asked = line.quantity.saturating_mul(size).saturating_add(line.loose_units.unwrap_or(0).into());
    let mut left = if is_all { in_box.min(size) } else { asked };
    // An amount that fits the first part, or that is refused anyway, stays as it was typed.
    let is_as_typed = !is_all && (left <= first.units || left > in_box);
    let mut lines = Vec::new();
    for Part { batch, units, hold, site } in parts {
        let units = units.min(left);
        left -= units;
        let loose_units = u32::try_from(units % size).ok().filter(|it| *it > 0);
        let (quantity, loose_units) =
            if is_as_typed { (line.quantity, line.loose_units) } else { (units / size, loose_units) };
        let (product, lot) = (Some(names::product_text(&batch.product)), Some(batch.lot.as_str().to_owned()));
        lines.push(((pack.clone(), site), RequestLine { code: None, product, lot, quantity, loose_units, hold }));
        if left == 0 || is_as_typed {
            break;
        }
    }
    Ok(lines)
}

/// Lets a line of one pack mean the rest of a scanned box that was dispensed from without going on the ledger. Returns the
/// line's amount, and the box's location if that is known. Refuses an empty box.
pub(super) fn rest_of_box(
    index: &LedgerIndex<'_>,
    key: &(MemberId, PackId),
    batch: &Batch,
    amount: Amount,
) -> Result<(Amount, Option<SiteId>), Problem> {
    let contents = own::batch_contents(index.view(), index, &batch.key(key.0))?;
    let gone = returned_boxes::used_up(index.view(), key, contents, &Digest::ZERO)?;
    let is_one = (amount.packs, amount.loose) == (1, 0);
    // With more packs, the code only names their batch.
    if gone == 0 || (amount.packs > 0 && !is_one) {
        return Ok((amount, None));
    }
    let left = contents.size().saturating_sub(gone);
    if left == 0 {
        return Err(invalid::parameter("code").because("invalid.box-empty"));
    }
    Ok((
        if is_one { Amount { packs: 0, loose: left } } else { amount },
        surplus_boxes::known_site(index.view(), key, batch)?,
    ))
}

/// Lists a box's held parts, and then its released one. With `named`, it lists only the units under that hold.
fn parts(
    index: &LedgerIndex<'_>,
    (member, pack): (MemberId, &PackId),
    named: Option<&String>,
) -> Result<Vec<Part>, Problem> {
    let mut parts = Vec::new();
    for hold in stock_holds::on_returned_box(index, member, pack)? {
        if let StoredHold { id, lot: Some(lot), part: Some(part), .. } = hold
            && named.is_none_or(|it| *it == id)
            && let Some(batch) = scan::in_stock(index, member, &pack.product, Some(&names::lot(&lot)?))?.pop()
        {
            let units = part.units(own::batch_contents(index.view(), index, &batch.key(member))?.size());
            parts.push(Part { batch, units, hold: Some(id), site: Some(SiteId(part.site)) });
        }
    }
    if (parts.is_empty() || named.is_none())
        && let Some((batch, mut units)) = returned_boxes::available(index, member, pack, None)?
    {
        let known = surplus_boxes::known_site(index.view(), &(member, pack.clone()), &batch)?;
        let site = known.or(parts.first().and_then(|it| it.site));
        let hold = named.cloned().or(stock_holds::on_box(index, member, pack)?.map(|it| it.id));
        if let Some(site) = site.filter(|_| !parts.is_empty() && hold.is_none()) {
            // Released units can have left under the batch number alone.
            let stock = batch.stock(index.view(), index, member, site)?;
            let held = parts.iter().filter(|it| it.site == Some(site)).map(|it| it.units).sum();
            units = units.min(stock.units.saturating_sub(held));
        }
        parts.extend((units > 0).then_some(Part { batch, units, hold, site }));
    }
    Ok(parts)
}
