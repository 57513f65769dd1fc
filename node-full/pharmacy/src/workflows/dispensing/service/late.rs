//! Late entries of dispensings. The patient has the medicine, so a failed check raises an alert and refuses nothing.

use super::{Handout, admission::Goods, counted, sync};
use crate::{
    domain::{
        medicines::service::{changes, links},
        pack_history::{HistoryReader, undone_off_ledger},
        restrictions::{
            handed_over::WRITE_OFFS_DUE,
            letters::{store, types::LetterStatus},
            spoiled, stock_holds,
            usability::{Purpose, Usability},
        },
        stock::{
            counted::{
                service::{
                    batch::{Batch, signed},
                    corrections::Moment,
                    dispensing::{Dispensing, dispense_from_pack},
                    journal::{self, BATCH_ENTRIES},
                    location, pack_counts, returned_boxes, surplus, writer,
                },
                types::EntryKind,
            },
            inventory::service::{
                book::{Flow, StockBook, mark_as_adjustment},
                holds::EffectiveState,
            },
            late::{LATE_REQUESTS, LateEntry},
            notes::MovementNote,
        },
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_basics::{
    code::Code,
    db::{Json, Table, Transaction},
    error::NodeError,
    identifiers::product_text,
};
use medproof_core::{
    event::EventKind,
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf::State,
    log::LeafIndex,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    history,
};
use medproof_records::DispensingKey;
use medproof_rules::{
    RefusedObjectKind, Rule,
    body::{Act, Capacity, DestroyReason, EventBody, ItemsAtSite, PartialWriteOff, SiteId, number},
};
use std::{collections::BTreeMap, num::NonZeroU16};
use tokio::task::block_in_place;

impl Handout<'_> {
    /// Stores a late entry's time, and raises an alert for each check that it fails. `objection` is the prescription's.
    pub(super) fn note_late(
        &self,
        tx: &Transaction<'_>,
        goods: &Goods<'_>,
        objection: Option<Problem>,
    ) -> Result<(), NodeError> {
        let Some(late) = self.late else { return Ok(()) };
        let key @ (member, _) = (self.call.caller.member, self.call.id);
        if LATE_REQUESTS.contains(tx, &key)? {
            return Ok(());
        }
        let restriction = goods.lot.as_ref().and_then(|lot| self.require_usable(goods.product, lot, late).err());
        let mut warnings = vec![Warning::LateEntry];
        for (problem, warning) in [(restriction, Warning::UnusableStock), (objection, Warning::LatePrescription)] {
            let Some(problem) = problem else { continue };
            let staff = (member, self.call.caller.subject.as_str(), self.node.clock().now());
            late.alert(tx, staff, (goods.product, goods.lot.as_ref()), problem.code())?;
            warnings.push(warning);
        }
        FINDINGS.insert(tx, &key, &warnings)?;
        LATE_REQUESTS.insert(tx, &key, late)
    }

    /// Returns the warnings of a late entry that has been booked, and lets closed recalls and earlier counts see it.
    pub(super) fn report_late(&self, units: i64) -> Result<Vec<Warning>, Problem> {
        let Some(late) = self.late else { return Ok(Vec::new()) };
        let member = self.call.caller.member;
        if let Some(dispensing) = Dispensing::find(&self.node.view(), member, &self.call.id)? {
            let (_, batch) = dispensing.entry_and_batch(self.node)?;
            self.node.db().write(member, |tx| changes::note(tx, member, &batch.product))?;
        } else if let Ok(pack) = super::scanned_pack(&LedgerIndex::new(&self.node.view()), &self.request.code) {
            self.node.db().write(member, |tx| changes::note(tx, member, &pack.product))?;
            surplus::explain_loss(self.node, counted::booking(&self.call), &pack, (late, units))?;
        }
        if let Ok(pack) = super::scanned_pack(&LedgerIndex::new(&self.node.view()), &self.request.code) {
            sync::explain_surplus(self.node, member, &self.call.id, &pack)?;
        }
        Ok(FINDINGS.get(&self.node.view(), &(member, self.call.id))?.unwrap_or_default())
    }

    /// Refuses a late entry that the patient already has. After a stocktake, not even the stock would show it twice.
    pub(super) fn require_new_paper(&self, batch: &Batch, units: u64, pack: Option<&PackId>) -> Result<(), Problem> {
        let Some(late) = self.late else { return Ok(()) };
        let member = self.call.caller.member;
        let view = self.node.view();
        let of_box = pack.map(|pack| returned_boxes::dispensings(&view, &(member, pack.clone()))).transpose()?;
        for key in BATCH_ENTRIES.under(&view, &batch.key(member)).descending().keys() {
            let entry = journal::entry(&view, member, key?.3)?;
            if entry.time_ms < late.time_ms {
                break;
            }
            if entry.units.is_some_and(|it| it.change == -signed(units))
                && Moment::time_of(&view, member, &entry)? == late.time_ms
                && let Some(earlier) = Dispensing::of_entry(&view, member, &entry)?.filter(|it| !it.is_mistake)
                && of_box.as_ref().is_none_or(|all| all.iter().any(|it| it.id == earlier.id))
                && self.records.is_linked_to(&earlier.link_key(&LedgerIndex::new(&view))?, self.patient)?
            {
                return Err(invalid::value("happened_at", &late.time, "invalid.late-twice"));
            }
        }
        Ok(())
    }

    /// Like [`Self::require_new_paper`], for a stated number of units from a pack that is on the ledger.
    pub(super) fn require_new_portion(&self, pack: &PackId) -> Result<(), Problem> {
        let Some(late) = self.late else { return Ok(()) };
        let member = self.call.caller.member;
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let Some((amount, _)) = self.amount_from_pack(&index, pack)?.zip(index.lot_of(pack)?) else { return Ok(()) };
        let mut earlier = Vec::new();
        for it in HistoryReader::new(&index).read(pack)?.dispensings.iter().filter(|it| it.outstanding() > 0) {
            earlier.push((it.id, it.amount, DispensingKey::new(member, &it.id, &index.paths().pack(pack))));
        }
        for it in returned_boxes::dispensings(&view, &(member, pack.clone()))? {
            earlier.push((Digest(it.id), it.amount, it.link_key(&index)?));
        }
        for (id, _, link) in earlier.iter().filter(|it| it.0 != self.call.id && it.1 == amount.get()) {
            if LATE_REQUESTS.get(&view, &(member, *id))?.is_some_and(|it| it.time_ms == late.time_ms)
                && self.records.is_linked_to(link, self.patient)?
            {
                return Err(invalid::value("happened_at", &late.time, "invalid.late-twice"));
            }
        }
        Ok(())
    }

    /// Fails if the goods must not be handed out now, or at the entry's real time.
    pub(super) fn require_usable(&self, product: &ProductCode, lot: &Lot, late: &LateEntry) -> Result<(), Problem> {
        let member = self.call.caller.member;
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let usability = Usability::new(self.node, index, member);
        usability.require(product, lot, Purpose::HandOut)?;
        let pack = super::scanned_pack(&index, &self.request.code).ok();
        pack.as_ref()
            .map_or_else(|| usability.require_no_recalled_box(product, lot), |it| usability.require_box(it))?;
        let batch = Batch::find(&index, product, lot)?;
        let is_held = match pack.map_or(Ok(None), |pack| EffectiveState::of(&index, &pack))? {
            Some(state) => state.is_quarantined(),
            None => batch.stock(&view, &index, member, self.location()?)?.held > 0,
        };
        let key = batch.key(member);
        if is_held
            || stock_holds::was_held(&view, &key, late.time_ms)?
            || spoiled::has_units(&view, &key, late.time_ms)?
        {
            return Err(Problem::new(Code::NodeStockHeld));
        }
        if was_recalled(usability, index, (member, &batch), late.time_ms)? {
            return Err(Problem::new(Code::NodeNoticeRecalled));
        }
        let past = ledger_state(&index, (member, &batch), late.time_ms)?;
        past.map_or(Ok(()), |state| Err(Problem::new(Rule::State(state, RefusedObjectKind::Lot))))
    }
}

/// Books the late entry of a pack that the ledger would refuse, or whose units a stocktake or an undo has written off
/// since. Returns `None` for any other request.
pub(super) fn dispense_off_ledger(handout: &Handout<'_>, pack: &PackId) -> Result<Option<DispensingRecord>, Problem> {
    handout.late.map_or(Ok(None), |late| block_in_place(|| book(handout, pack, late)))
}

fn book(handout: &Handout<'_>, pack: &PackId, late: &LateEntry) -> Result<Option<DispensingRecord>, Problem> {
    let Handout { node, records, call, .. } = *handout;
    let key @ (member, _) = &(call.caller.member, pack.clone());
    let book = StockBook::open(node, *member)?;
    let index = book.index();
    let Some(booked) = book.pack(pack)? else { return Ok(None) };
    let undone = undone_off_ledger(book.rows(), pack)?;
    let written_off = book.unexplained_units(pack, late.time_ms)?;
    let has_rest = matches!(booked.left_by, None | Some(Flow::WrittenOff));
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
        || EffectiveState::of(&book.index(), pack)?.is_some_and(|state| state.is_quarantined()))
}

/// Returns true if a letter that has been lifted since covered the batch at `time_ms`.
fn was_recalled(
    usability: Usability<'_>,
    index: LedgerIndex<'_>,
    (member, batch): (MemberId, &Batch),
    time_ms: u64,
) -> Result<bool, Problem> {
    let codes: Vec<_> = links::products(&index, member, &batch.product)?.iter().map(product_text).collect();
    let goods = usability.matcher().goods(&batch.product, Some(&batch.lot))?;
    for letter in store::newest(index.view(), member, None, false) {
        let letter = letter?;
        let end_ms = letter.changes.last().filter(|_| letter.status == LetterStatus::Lifted).map_or(0, |it| it.time_ms);
        for line in letter.lines.iter().filter(|_| (letter.time_ms..end_ms).contains(&time_ms)) {
            if line.products.iter().any(|it| codes.contains(it))
                && usability.matcher().best(&goods, &line.scopes())?.is_some()
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Returns the restriction that the ledger had on a batch or its medicine at `time_ms`.
fn ledger_state(
    index: &LedgerIndex<'_>,
    (member, batch): (MemberId, &Batch),
    time_ms: u64,
) -> Result<Option<State>, NodeError> {
    let codes = links::products(index, member, &batch.product)?;
    let changes = BTreeMap::from(STATE_CHANGES);
    let mut states = BTreeMap::new();
    for at in index.of_kinds_since(&STATE_CHANGES.map(|(kind, _)| kind), LeafIndex(0), usize::MAX)? {
        let act = history::act_at(index, at)?;
        if let Some((product, lot)) = history::product_and_lot(&act)
            && codes.contains(product)
            && lot.is_none_or(|lot| lot.is_same(&batch.lot))
            && history::block_time(index, at)?.0 <= time_ms
        {
            states.insert((product.clone(), lot.cloned()), changes.get(&act.kind()).copied());
        }
    }
    Ok(states.into_values().flatten().find(|state| *state != State::Active))
}

/// The state in which each kind of event leaves a lot or a product.
const STATE_CHANGES: [(EventKind, State); 12] = [
    (number::PRODUCT_WITHDRAW, State::Withdrawn),
    (number::PRODUCT_RECALL, State::Recalled),
    (number::PRODUCT_RECALL_REASON, State::Recalled),
    (number::PRODUCT_LIFT, State::Active),
    (number::LOT_QUARANTINE, State::Quarantined),
    (number::LOT_RELEASE_QUARANTINE, State::Active),
    (number::LOT_LOCK, State::Locked),
    (number::LOT_UNLOCK, State::Quarantined),
    (number::LOT_WITHDRAW, State::Withdrawn),
    (number::LOT_RECALL, State::Recalled),
    (number::LOT_RECALL_REASON, State::Recalled),
    (number::LOT_LIFT, State::Quarantined),
];
/// The warnings of each late entry, so that a retry gets the same.
const FINDINGS: Table<(MemberId, Digest), Json<Vec<Warning>>> = Table::new("late-finding");
