//! Late entries of dispensings. The patient has the medicine, so a failed check raises an alert and refuses nothing.

use super::{Handout, admission::Goods, counted, sync};
use crate::domain::{
    medicines::service::{changes, links},
    pack_history::HistoryReader,
    restrictions::{
        letters::{store, types::LetterStatus},
        spoiled, stock_holds,
        types::HoldReason,
        usability::{Purpose, Usability},
    },
    stock::{
        counted::service::{
            batch::{Batch, signed},
            corrections::Moment,
            dispensing::Dispensing,
            journal::{self, BATCH_ENTRIES},
            returned_boxes, surplus,
        },
        inventory::service::held_packs::EffectiveState,
        late::{LATE_REQUESTS, LateEntry},
    },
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
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    history,
};
use medproof_records::DispensingKey;
use medproof_rules::{RefusedObjectKind, Rule, body::number};
use std::collections::BTreeMap;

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
        let restriction =
            goods.lot.as_ref().and_then(|lot| self.require_usable((goods.product, lot), goods.units, late).err());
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
        let pack = super::scanned_pack(&LedgerIndex::new(&self.node.view()), &self.request.code);
        if let Some(dispensing) = Dispensing::find(&self.node.view(), member, &self.call.id)? {
            let (_, batch) = dispensing.entry_and_batch(self.node)?;
            self.node.db().write(member, |tx| changes::note(tx, member, &batch.product))?;
        } else if let Ok(pack) = &pack {
            self.node.db().write(member, |tx| changes::note(tx, member, &pack.product))?;
            surplus::explain_loss(self.node, counted::booking(&self.call), pack, (late, units))?;
        }
        if let Ok(pack) = &pack {
            sync::explain_surplus(self.node, member, &self.call.id, pack)?;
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

    /// Fails if `units` of a batch must not be handed out now, or at the entry's real time.
    pub(super) fn require_usable(
        &self,
        (product, lot): (&ProductCode, &Lot),
        units: u64,
        late: &LateEntry,
    ) -> Result<(), Problem> {
        let member = self.call.caller.member;
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let usability = Usability::new(self.node, index, member);
        usability.require(product, lot, Purpose::HandOut)?;
        let pack = super::scanned_pack(&index, &self.request.code).ok();
        pack.as_ref()
            .map_or_else(|| usability.require_no_recalled_box(product, lot), |it| usability.require_box(it))?;
        let batch = Batch::find(&index, product, lot)?;
        let is_held = match pack.as_ref().map_or(Ok(None), |pack| EffectiveState::of(&index, pack))? {
            Some(state) => state.holds != 0,
            None => self.may_be_held(&index, (&batch, pack.as_ref()), units)?,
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

    /// Returns true if counted units may have been among those on hold. A few that are damaged, or that a patient has
    /// brought back, say nothing about the others.
    fn may_be_held(
        &self,
        index: &LedgerIndex<'_>,
        (batch, pack): (&Batch, Option<&PackId>),
        units: u64,
    ) -> Result<bool, Problem> {
        let (member, site) = (self.call.caller.member, self.location()?);
        let stock = batch.stock(index.view(), index, member, site)?;
        let holds = stock_holds::at_site(index.view(), &batch.key(member), site, stock.contents.size())?;
        Ok(holds.iter().any(|(hold, _)| {
            stock.free() < units
                || hold.covered_all
                || !matches!(hold.reason, HoldReason::Damaged | HoldReason::PatientReturn)
                || (pack.is_some() && hold.held_box().as_ref() == pack)
        }))
    }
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
