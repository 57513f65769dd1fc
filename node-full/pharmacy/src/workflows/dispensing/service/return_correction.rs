//! Reverses a patient's return, or corrects its quantity. The patient's record and the prescription follow.

use super::{counted, returns, sync, witnessed};
use crate::domain::{
    controlled,
    pack_history::{HistoryReader, LOOSE_RETURNS},
    stock::counted::{
        service::{
            batch::{Amount, Batch},
            dispensing::{Dispensing, SHORTFALL_REASON},
            journal, returned_boxes,
            writer::{self, JournalWriter},
        },
        types::{EntryDetails, EntryKind, JournalEntry},
    },
};
use medproof_core::{hash::Digest, identity::PackId};
use medproof_ledger::{
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    history,
    submit::{
        actor::{self, RequestActor},
        call::MemberRequest,
    },
};
use medproof_records::PatientRecordStore;
use medproof_rules::{Rule, body::SiteId};

/// A return in the journal, with the quantity that really came back.
pub(crate) struct ReturnCorrection<'a> {
    pub(crate) entry: &'a JournalEntry,
    pub(crate) right: Option<Amount>,
    /// The details of the new entry.
    pub(crate) details: EntryDetails,
}

impl ReturnCorrection<'_> {
    /// Books the difference, and returns the new entries.
    pub(crate) fn book(
        &self,
        node: &Node,
        records: &PatientRecordStore,
        call: MemberRequest<'_>,
    ) -> Result<Vec<JournalEntry>, Problem> {
        let member = call.caller.member;
        let id = witnessed::parse_id(self.entry.details.dispensing.as_deref().unwrap_or_default())?;
        let call = actor::ensure_request_id(call)?;
        RequestActor::save(node.db(), &call, true)?;
        let entries = writer::commit(node, counted::booking(&call), EntryKind::PatientReturn, |journal| {
            let change = match Dispensing::find(journal.tx, member, &id)? {
                Some(dispensing) => self.of_counted(node, journal, dispensing)?,
                None => self.of_pack(node, journal, id)?,
            };
            if change > 0 { controlled::require_intact(node, member, id) } else { Ok(()) }
        })?;
        counted::catch_up(node, records)?;
        Ok(entries)
    }

    fn of_counted(
        &self,
        node: &Node,
        journal: &mut JournalWriter<'_>,
        mut dispensing: Dispensing,
    ) -> Result<i64, Problem> {
        let member = journal.booking.member;
        let next = journal::entries(node, member, self.entry.number).next().transpose()?.map(|it| it.details);
        let shortfall = EntryDetails { reason: Some(SHORTFALL_REASON.to_owned()), ..self.entry.details.clone() };
        if dispensing.is_mistake || next == Some(shortfall) {
            return Err(undone());
        }
        let (_, batch) = dispensing.entry_and_batch(node)?;
        let pack = returned_boxes::scanned_box(journal.tx, member, &Digest(dispensing.id))?;
        let change = self.append(journal, &batch, pack.as_ref())?;
        let contents = journal.stock(&batch, SiteId(self.entry.site))?.contents;
        dispensing.follow_pack_size(journal.tx, contents)?;
        dispensing.add_returned(change, contents)?;
        dispensing.returned_by = Some(journal.booking.request.0);
        dispensing.save(journal.tx).map(|()| change)
    }

    fn of_pack(&self, node: &Node, journal: &mut JournalWriter<'_>, id: Digest) -> Result<i64, Problem> {
        let site = SiteId(self.entry.site);
        let (pack, loose) = self.find_pack(journal, &id)?;
        let history = HistoryReader::new(&journal.index).read(&pack)?;
        let dispensing = history.find(&id).ok_or_else(undone)?;
        let actor = sync::actor_of(node, journal.booking.member, &dispensing.returned_by.unwrap_or(id))?;
        if dispensing.outstanding() == 0 && !actor.is_return {
            return Err(undone());
        }
        let booked = Batch::find(&journal.index, &names::product(&self.entry.product)?, &names::lot(&self.entry.lot)?)?;
        let current = journal.batch_of_pack(&pack, dispensing.full, site)?;
        let batch = if current.lot.is_same(&booked.lot) { booked } else { current };
        let change = self.append(journal, &batch, Some(&pack))?;
        let size = returns::whole_size(journal, (&batch, site), dispensing)?;
        let right = returns::counted_units(loose, dispensing.full, size).checked_add_signed(change);
        let possible = 0..=loose.saturating_add(dispensing.outstanding());
        let units = possible.rev().find(|it| Some(returns::counted_units(*it, dispensing.full, size)) == right);
        returns::set_loose(journal, (pack, id), units.ok_or_else(|| Problem::new(Rule::QuantityOver))?).map(|()| change)
    }

    fn append(&self, journal: &mut JournalWriter<'_>, batch: &Batch, pack: Option<&PackId>) -> Result<i64, Problem> {
        let contents = journal.stock(batch, SiteId(self.entry.site))?.contents;
        let right = self.right.map_or(Ok(0), |it| it.units(contents))?;
        journal.correct_return((batch, pack), self.entry, right, self.details.clone())
    }

    /// Finds the pack that the units came from, with all units that have come back from its dispensing.
    fn find_pack(&self, journal: &JournalWriter<'_>, id: &Digest) -> Result<(PackId, u16), Problem> {
        let JournalWriter { tx, index, booking, .. } = *journal;
        let refusal = || invalid::value("entry", &self.entry.number.to_string(), "invalid.entry-reversal");
        let event = index.find_by_request(booking.member, id)?.or(index.event_index(id)?).ok_or_else(refusal)?;
        let mut found = Vec::new();
        for item in items::affected_by(&history::act_at(&index, event)?) {
            let CanonicalItem::Pack(pack) = item else { continue };
            let Some((units, request)) = LOOSE_RETURNS.get(tx, &(pack.clone(), *id))? else { continue };
            // One event can dispense several packs.
            if writer::booked_under(tx, booking.member, &request, EntryKind::PatientReturn)?.contains(self.entry) {
                return Ok((pack, units));
            }
            found.push((pack, units));
        }
        found.pop().filter(|_| found.is_empty()).ok_or_else(refusal)
    }
}

fn undone() -> Problem {
    invalid::parameter("entry").because("invalid.return-undone")
}
