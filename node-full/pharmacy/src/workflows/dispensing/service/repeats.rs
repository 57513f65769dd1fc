//! Warns of a dispensing that may have been entered twice. The node cannot tell that from a second dose.

use super::{Handout, counted::booking_of, scanned_pack};
use crate::{
    domain::{
        REPEAT_WINDOW_MS,
        medicines::service::links,
        pack_history::{HistoryReader, LOOSE_RETURNS},
        stock::counted::service::{batch::Batch, dispensing as journal, repeats::Timing, writer},
        stock::counted::types::EntryKind,
        stock::late::LATE_REQUESTS,
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_basics::identifiers::product_text;
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{MemberId, PackId},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{problem::Problem, warning::Warning};
use medproof_records::{DispensingKey, LotQuery};

impl Handout<'_> {
    /// Returns true if the patient of `done` got the same goods just before. Two packs with serials are different goods.
    pub(super) fn is_repeat(&self, done: &DispensingRecord) -> Result<bool, Problem> {
        let (view, member) = (self.node.view(), self.call.caller.member);
        let index = LedgerIndex::new(&view);
        let timing = Timing { booked_ms: done.time_ms, late_ms: self.late.map(|it| it.time_ms) };
        let record = done.record.as_deref().map(str::parse).transpose()?;
        let counted = booking_of(self.node, member, done)?;
        let (batch, pack) = if let Some(dispensing) = &counted {
            (dispensing.entry_and_batch(self.node)?.1, None)
        } else {
            let pack = scanned_pack(&index, &self.request.code)?;
            let Some(leaf) = index.lot_of(&pack)? else { return Ok(false) };
            (Batch::find(&index, &pack.product, &leaf.lot)?, Some(pack))
        };
        let lot = batch.lot.as_str();
        if !record.map_or(Ok(true), |it| self.records.has_other_of_lot(member, it, lot, UnixMillis(0)))? {
            return Ok(false);
        }
        if self.has_counted_dose(&index, &batch, timing)? {
            return Ok(true);
        }
        if let Some(pack) = pack {
            return self.has_portion(&index, &pack, timing);
        }
        // The journal lacks the doses from packs with serials.
        let codes = links::record_codes(&index, member, &product_text(&batch.product))?;
        let batch = LotQuery { codes: &codes, lot };
        Ok(record.map_or(Ok(false), |it| self.records.has_dose_near(member, it, batch, REPEAT_WINDOW_MS))?)
    }

    /// Looks for another dose from the counted stock of a batch.
    fn has_counted_dose(&self, index: &LedgerIndex<'_>, batch: &Batch, timing: Timing) -> Result<bool, Problem> {
        let member = self.call.caller.member;
        for earlier in journal::of_batch(index.view(), member, batch, None)?.0 {
            let (entry, _) = earlier.entry_and_batch(self.node)?;
            if entry.time_ms < timing.since_ms() {
                if earlier.corrected_entry.is_some() {
                    continue;
                }
                break;
            }
            if earlier.id != self.call.id.0
                && earlier.returned < earlier.amount
                && Timing::of(index.view(), member, &entry)?.is_close(timing)
                && self.records.is_linked_to(&earlier.link_key(index)?, self.patient)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Looks for another portion of the same pack.
    fn has_portion(&self, index: &LedgerIndex<'_>, pack: &PackId, timing: Timing) -> Result<bool, Problem> {
        let member = self.call.caller.member;
        for earlier in &HistoryReader::new(index).read(pack)?.dispensings {
            let key = DispensingKey::new(member, &earlier.id, &index.paths().pack(pack));
            let late_ms = LATE_REQUESTS.get(index.view(), &(member, earlier.id))?.map(|it| it.time_ms);
            if earlier.id != self.call.id
                && earlier.outstanding() > 0
                && timing.is_close(Timing { booked_ms: earlier.head.time.0, late_ms })
                && self.records.is_linked_to(&key, self.patient)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Warns if the same units of a pack's dispensing have just come back twice: as a patient's return, and by an undo.
pub(super) fn mixed_return_warning(node: &Node, member: MemberId, pack: &PackId, id: &Digest) -> Option<Warning> {
    let view = node.view();
    let history = HistoryReader::new(&LedgerIndex::new(&view)).read(pack).ok()?;
    let (booked_ms, amount) = history.last_put_back(history.find(id)?)?;
    let (_, request) = LOOSE_RETURNS.get(&view, &(pack.clone(), *id)).ok()??;
    let entries = writer::booked_under(&view, member, &request, EntryKind::PatientReturn).ok()?;
    let entry = entries.iter().find(|it| it.kind == EntryKind::PatientReturn)?;
    let is_close = Timing::of(&view, member, entry).ok()?.is_close(Timing { booked_ms, late_ms: None });
    (is_close && entry.units?.change == i64::from(amount)).then_some(Warning::RepeatedEntry)
}
