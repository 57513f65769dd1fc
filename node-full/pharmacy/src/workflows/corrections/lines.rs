//! Applies a correction's batch numbers and quantities to the lines of a receipt, without booking anything.

use super::batch::{BatchChange, Part};
use crate::{
    domain::{
        medicines::{service::own, types::quantity::PackContents},
        stock::counted::service::{
            batch::{Amount, signed},
            delivery_note::IMPORT_NOTE,
            location,
        },
    },
    workflows::goods_in::types::{GoodsReceipt, NewReceiptCorrection, ReceiptAction, ReceiptLine, ReceiptLineChange},
};
use medproof_basics::{caller::Caller, clock::format_day};
use medproof_core::identity::{Lot, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::body::SiteId;

/// Checks the new batch numbers. A part that gets one becomes a line of its own, and other lines keep theirs.
pub(super) fn batch_changes(
    node: &Node,
    caller: &Caller,
    receipt: &mut GoodsReceipt,
    new: &NewReceiptCorrection,
) -> Result<Vec<BatchChange>, Problem> {
    let mut changes = Vec::<BatchChange>::new();
    for typed in new.lines.iter().filter(|it| it.lot.is_some() || it.rest_lot.is_some() || it.expiry.is_some()) {
        let Some(line) = receipt.lines.get(typed.line.wrapping_sub(1)).cloned() else { continue };
        let stated =
            (typed.rest_lot.as_ref().or(typed.lot.as_ref()).unwrap_or(&line.lot).as_str(), typed.expiry.as_deref());
        let mut change = BatchChange::new(node, caller, &line, stated)?;
        if typed.rest_lot.is_some() {
            let whole = change.filter(|_| typed.lot.is_none()).ok_or_else(|| refusal(&line, "invalid.receipt-rest"))?;
            change = split(node, caller, receipt, typed)?.map(|part| BatchChange { part: Some(part), ..whole });
        }
        let Some(mut change) = change else { continue };
        if change.part.is_none() && has_other_lines(receipt, new, (&line, typed)) {
            if line.action != ReceiptAction::Count {
                return Err(refusal(&line, "invalid.receipt-other-lines"));
            }
            let (packs, loose) = amount(&line);
            let units = signed(packs * contents(node, caller, &line)?.size() + loose);
            change.part = Some(Part { line: typed.line - 1, site: site(node, &line), units });
        }
        changes.retain(|it| {
            it.part.or(change.part).is_some()
                || (&it.product, &it.wrong, &it.right) != (&change.product, &change.wrong, &change.right)
        });
        let overlaps = |it: &BatchChange| {
            let is_other_line = it.part.zip(change.part).is_some_and(|(one, other)| one.line != other.line);
            (it.wrong == change.wrong && !is_other_line) || it.wrong == change.right || it.right == change.wrong
        };
        if changes.iter().any(|it| it.product == change.product && overlaps(it)) {
            return Err(refusal(&line, "invalid.receipt-batches"));
        }
        changes.push(change);
    }
    Ok(changes)
}

/// Returns true if the batch of `line` has goods in a line that does not get the same new number.
fn has_other_lines(
    receipt: &GoodsReceipt,
    new: &NewReceiptCorrection,
    (line, typed): (&ReceiptLine, &ReceiptLineChange),
) -> bool {
    let lot = |it: &ReceiptLineChange| it.lot.as_deref().map(|lot| lot.trim().to_uppercase());
    (1..).zip(&receipt.lines).any(|(number, other)| {
        (&other.product, &other.lot) == (&line.product, &line.lot)
            && other.action != ReceiptAction::InStock
            && amount(other) != (0, 0)
            && !new.lines.iter().any(|it| it.line == number && lot(it) == lot(typed))
    })
}

fn contents(node: &Node, caller: &Caller, line: &ReceiptLine) -> Result<PackContents, Problem> {
    let (product, lot) = batch(line)?;
    let view = node.view();
    Ok(own::batch_contents(&view, &LedgerIndex::new(&view), &(caller.member, product, lot))?)
}

/// Moves what `typed` takes off a counted line into a new line. Returns `None` if that is nothing.
fn split(
    node: &Node,
    caller: &Caller,
    receipt: &mut GoodsReceipt,
    typed: &ReceiptLineChange,
) -> Result<Option<Part>, Problem> {
    let index = receipt.lines.len();
    let Some(line) = receipt.lines.get_mut(typed.line.wrapping_sub(1)) else { return Ok(None) };
    let contents = contents(node, caller, line)?;
    let size = contents.size();
    let [before, after] = [amount(line), typed_amount(line, typed)].map(|(packs, loose)| packs * size + loose);
    if line.action != ReceiptAction::Count || !(1..=before).contains(&after) {
        return Err(refusal(line, "invalid.receipt-rest"));
    }
    let units = before - after;
    if units == 0 {
        return Ok(None);
    }
    let mut rest = line.clone();
    set_amount(line, typed_amount(&rest, typed), contents)?;
    set_amount(&mut rest, (units / size, units % size), contents)?;
    let part = Part { line: index, site: site(node, &rest), units: signed(units) };
    receipt.lines.push(rest);
    Ok(Some(part))
}

/// Returns the packs and further base units that a line is to have.
pub(super) fn typed_amount(line: &ReceiptLine, typed: &ReceiptLineChange) -> (u64, u64) {
    let (packs, loose) = amount(line);
    (typed.quantity.map_or(packs, u64::from), typed.loose_units.map_or(loose, u64::from))
}

pub(super) fn set_amount(
    line: &mut ReceiptLine,
    (packs, loose): (u64, u64),
    contents: PackContents,
) -> Result<(), Problem> {
    if (packs, loose) == amount(line) {
        return Ok(());
    }
    if line.action != ReceiptAction::Count && (line.action, packs, loose) != (ReceiptAction::Record, 0, 0) {
        return Err(refusal(line, "invalid.receipt-serials"));
    }
    let units = if (packs, loose) == (0, 0) { 0 } else { Amount { packs, loose }.units(contents)? };
    line.packs = packs;
    line.quantity = Some(contents.quantity(units));
    Ok(())
}

pub(super) fn site(node: &Node, line: &ReceiptLine) -> SiteId {
    line.ward.map_or_else(|| location::store(node), SiteId)
}

/// Gives the lines of a batch their new number, and returns them.
pub(super) fn rename(receipt: &mut GoodsReceipt, change: &BatchChange) -> Result<Vec<ReceiptLine>, Problem> {
    let mut renamed = Vec::new();
    for (index, line) in receipt.lines.iter_mut().enumerate() {
        let is_meant = line.action != ReceiptAction::InStock && change.part.is_none_or(|part| part.line == index);
        if is_meant && line.lot == change.wrong.as_str() && names::product(&line.product)? == change.product {
            line.lot = change.right.as_str().into();
            line.expiry = Some(format_day(change.expiry));
            renamed.push(line.clone());
        }
    }
    Ok(renamed)
}

/// Returns a line's packs and further base units. Unlike its base units, they survive a corrected pack size.
pub(super) fn amount(line: &ReceiptLine) -> (u64, u64) {
    let loose =
        line.quantity.as_ref().map(|it| it.value.unsigned_abs().saturating_sub(line.packs * it.contents.size()));
    (line.packs, loose.unwrap_or(0))
}

pub(super) fn batch(line: &ReceiptLine) -> Result<(ProductCode, Lot), Problem> {
    Ok((names::product(&line.product)?, names::lot(&line.lot)?))
}

/// Finds the receipt's first line with counted stock of the same batch as `line`, and in a list of the same location.
pub(super) fn first_counted<'a>(receipt: &'a GoodsReceipt, line: &ReceiptLine) -> Option<&'a ReceiptLine> {
    let mut counted = receipt.lines.iter().filter(|it| it.action == ReceiptAction::Count && amount(it) != (0, 0));
    let is_list = receipt.delivery_note.as_deref() == Some(IMPORT_NOTE);
    counted.find(|it| it.lot == line.lot && it.product == line.product && (!is_list || it.ward == line.ward))
}

pub(super) fn refusal(line: &ReceiptLine, cause: &'static str) -> Problem {
    invalid::value("lines", &line.lot, cause)
}
