//! Books the late entry of a pack with a serial in the journal, if the ledger lacks its units or would refuse it.

use super::{Handout, admission::Goods, counted};
use crate::{
    domain::{
        pack_history::{HistoryReader, undone_off_ledger},
        restrictions::{
            handed_over::WRITE_OFFS_DUE,
            usability::{Purpose, Usability},
        },
        stock::{
            counted::{
                service::{
                    batch::Batch,
                    dispensing::{Dispensing, dispense_from_pack},
                    location, pack_counts, returned_boxes, writer,
                },
                types::EntryKind,
            },
            inventory::service::{
                book::{Flow, StockBook, mark_as_adjustment},
                held_packs::EffectiveState,
            },
            late::LateEntry,
            notes::MovementNote,
        },
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_core::identity::PackId;
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_platform::api::{problem::Problem, warning::Warning};
use medproof_rules::{
    Rule,
    body::{Act, Capacity, DestroyReason, EventBody, ItemsAtSite, PartialWriteOff, SiteId},
};
use std::num::NonZeroU16;
use tokio::task::block_in_place;

/// Books the late entry of a pack that the ledger would refuse, or whose units a stocktake or an undo has written off
/// since. Returns `None` for any other request.
pub(super) fn dispense(handout: &Handout<'_>, pack: &PackId) -> Result<Option<DispensingRecord>, Problem> {
    match handout.late {
        // The first attempt may have used up a refill on the ledger.
        Some(late) if handout.call.sent_before(handout.node)?.is_none() => block_in_place(|| book(handout, pack, late)),
        _ => Ok(None),
    }
}

fn book(handout: &Handout<'_>, pack: &PackId, late: &LateEntry) -> Result<Option<DispensingRecord>, Problem> {
    let Handout { node, records, call, .. } = *handout;
    let key @ (member, _) = &(call.caller.member, pack.clone());
    let book = StockBook::open(node, *member)?;
    let index = book.index();
    let Some(booked) = book.pack(pack)? else { return Ok(None) };
    let undone = undone_off_ledger(book.rows(), pack)?;
    let written_off = book.unexplained_units(pack, late.time_ms)?;
    let has_rest = matches!(booked.left_by, None | Some(Flow::WrittenOff | Flow::Returned));
    if !has_rest && undone == 0 && written_off.all == 0 {
        return Ok(None);
    }
    let in_pack = if has_rest { booked.units } else { 0 };
    let is_blocked = is_blocked(handout, &book, pack)?;
    let stated = handout.amount_from_pack(&index, pack)?;
    let Some(amount) = stated.or(NonZeroU16::new(undone)).or(NonZeroU16::new(in_pack)) else { return Ok(None) };
    let (_, goods) = handout.goods_from_pack(pack, Some(amount))?;
    let full = HistoryReader::new(&index).read(pack)?.full;
    let given = returned_boxes::dispensed(book.rows(), key, goods.contents, Some(&call.id))?;
    let source = PaperSource {
        lost: written_off.all + u64::from(undone),
        in_pack: in_pack.into(),
        refill: if booked.is_on_hand() && amount.get() <= full {
            pack_counts::refill(&index, key, late.time_ms)?
        } else {
            0
        },
        // A count may have seen only a part of the entry.
        may_take_rest: is_blocked || (stated.is_some() && written_off.counted > given),
    };
    match source.units_from_pack(given, goods.units) {
        None if is_blocked && has_rest => return Err(Problem::new(Rule::QuantityOver)),
        Some(units) if is_blocked || units < goods.units => {}
        _ if Dispensing::find(book.rows(), *member, &call.id)?.is_some() => {}
        _ => return Ok(None),
    }
    let batch = Batch::find(&index, &pack.product, &booked.lot)?;
    handout.link(
        &counted::link_key(node, *member, &call.id, &batch),
        &Goods { counted_box: Some(pack), lot: goods.lot.clone(), ..goods },
    )?;
    let site = booked.location.ward().map_or_else(|| location::store(node), SiteId);
    let due = (*member, pack.clone(), call.id);
    writer::commit(node, counted::booking(&call), EntryKind::Dispense, |journal| {
        let units = if full == 1 { journal.stock(&batch, site)?.contents.size() } else { goods.units };
        let given = returned_boxes::dispensed(journal.tx, key, goods.contents, None)?;
        let fitting = u16::try_from(units).ok().zip(source.units_from_pack(given, goods.units));
        let (units, taken) = fitting.ok_or_else(|| Problem::new(Rule::QuantityOver))?;
        returned_boxes::reserve(journal.tx, *member, pack, call.id)?;
        pack_counts::take_refill(journal.tx, key, taken.min(source.refill))?;
        let rest = u16::try_from(source.in_pack - taken).ok().filter(|_| taken > 0 && booked.is_on_hand());
        WRITE_OFFS_DUE.set(journal.tx, &due, rest.as_ref())?;
        dispense_from_pack(journal, (&batch, site), units, late)
    })?;
    let dispensing = Dispensing::read(&node.view(), *member, &call.id)?;
    let mut done = counted::response(node, records, &dispensing, counted::update_record(node, records, &dispensing)?)?;
    done.counted.iter_mut().for_each(|counted| counted.shortfall = 0);
    done.warnings.extend(WRITE_OFFS_DUE.contains(&node.view(), &due)?.then_some(Warning::WriteOffNeeded));
    Ok(Some(done))
}

/// The base units from which the books can take the late entry of a pack.
struct PaperSource {
    /// Those that were written off without a reason.
    lost: u64,
    in_pack: u64,
    /// Those in the pack that undos have put there since it was counted.
    refill: u64,
    may_take_rest: bool,
}

impl PaperSource {
    /// Returns the units that must leave the pack for an entry of `units`, after earlier ones of `given`, or `None` if
    /// it does not fit. A refill goes first, and nothing else leaves that pack, because the count has seen the rest.
    fn units_from_pack(&self, given: u64, units: u64) -> Option<u64> {
        if self.refill > 0 {
            return Some(units.min(self.refill).min(self.in_pack));
        }
        let lacking = (given + units).saturating_sub(self.lost);
        (lacking == 0 || (self.may_take_rest && lacking <= self.in_pack)).then_some(lacking)
    }
}

/// Writes the rest of a late entry off its pack, if a stocktake had missed only a part of it. Returns true if it did.
pub(super) async fn write_off_rest(handout: &Handout<'_>) -> Result<bool, Problem> {
    let Handout { node, call, submitter, .. } = *handout;
    let member = call.caller.member;
    let Some(late) = handout.late else { return Ok(false) };
    let Ok(pack) = super::scanned_pack(&LedgerIndex::new(&node.view()), &handout.request.code) else {
        return Ok(false);
    };
    let key = (member, pack.clone(), call.id);
    let Some(rest) = WRITE_OFFS_DUE.get(&node.view(), &key)? else { return Ok(false) };
    if block_in_place(|| is_blocked(handout, &StockBook::open(node, member)?, &pack))? {
        return Ok(false);
    }
    let left = LedgerIndex::new(&node.view()).quantity_left(&pack)?.unwrap_or(0);
    if let Some(amount) = NonZeroU16::new(left.saturating_sub(rest)) {
        let items =
            items::resolve(&LedgerIndex::new(&node.view()), Capacity::Holder, &[ItemReference::Pack(pack)])?.items;
        // Patients have the contents of an empty pack, so it must not show as destroyed.
        let act = if rest == 0 {
            Act::Dispense(ItemsAtSite { site: handout.site, items })
        } else {
            Act::WriteOffPartly(PartialWriteOff { reason: DestroyReason::NotStated, amount, items })
        };
        let step = call.step(b"write-off");
        mark_as_adjustment(node, member, step.id)?;
        MovementNote::Document(vec![late.remark()]).save(node.db(), &step).await?;
        step.send(submitter, EventBody::new(step.id, act), Some(Capacity::Holder)).await?;
    }
    node.db().write(member, |tx| WRITE_OFFS_DUE.remove(tx, &key))?;
    Ok(true)
}

/// Returns true if the pack is not on hand, or must not be handed out.
fn is_blocked(handout: &Handout<'_>, book: &StockBook, pack: &PackId) -> Result<bool, Problem> {
    let Some(booked) = book.pack(pack)?.filter(|it| it.is_on_hand()) else { return Ok(true) };
    let usability = Usability::new(handout.node, book.index(), handout.call.caller.member);
    Ok(usability
        .require(&pack.product, &booked.lot, Purpose::HandOut)
        .and_then(|()| usability.require_box(pack))
        .is_err()
        || EffectiveState::of(&book.index(), pack)?.is_some_and(|state| state.holds != 0))
}
