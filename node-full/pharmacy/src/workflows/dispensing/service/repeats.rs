//! Warns of a dispensing that may have been entered twice. The node cannot tell that from a second dose.

use super::{Handout, counted::booking_of, scanned_pack};
use crate::{
    domain::{
        pack_history::HistoryReader,
        stock::counted::service::{
            dispensing::{self as journal, Dispensing},
            repeats::Timing,
        },
        stock::late::LATE_REQUESTS,
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_core::header::UnixMillis;
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use medproof_records::DispensingKey;

impl Handout<'_> {
    /// Returns true if the patient of `done` got the same goods just before.
    pub(super) fn is_repeat(&self, done: &DispensingRecord) -> Result<bool, Problem> {
        match booking_of(self.node, self.call.caller.member, done)? {
            Some(dispensing) => self.repeats_batch(done, &dispensing),
            None => self.repeats_pack(done),
        }
    }

    fn repeats_batch(&self, done: &DispensingRecord, dispensing: &Dispensing) -> Result<bool, Problem> {
        let (node, member) = (self.node, self.call.caller.member);
        let (entry, batch) = dispensing.entry_and_batch(node)?;
        let view = node.view();
        let timing = Timing::of(&view, member, &entry)?;
        if let Some(record) = &done.record
            && !self.records.has_other_of_lot(member, record.parse()?, batch.lot.as_str(), UnixMillis(0))?
        {
            return Ok(false);
        }
        let key = |it: &Dispensing| it.link_key(&LedgerIndex::new(&view));
        for earlier in journal::of_batch(&view, member, &batch, Some(entry.number))?.0 {
            let (other, _) = earlier.entry_and_batch(node)?;
            if other.time_ms < timing.since_ms() {
                if earlier.corrected_entry.is_some() {
                    continue;
                }
                break;
            }
            if earlier.returned < earlier.amount
                && Timing::of(&view, member, &other)?.is_close(timing)
                && self.records.is_same_patient(&key(dispensing)?, &key(&earlier)?)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Looks for another portion of the same pack.
    fn repeats_pack(&self, done: &DispensingRecord) -> Result<bool, Problem> {
        let timing = Timing { booked_ms: done.time_ms, late_ms: self.late.map(|it| it.time_ms) };
        let (view, member) = (self.node.view(), self.call.caller.member);
        let index = LedgerIndex::new(&view);
        let pack = scanned_pack(&index, &self.request.code)?;
        for earlier in &HistoryReader::new(&index).read(&pack)?.dispensings {
            let key = DispensingKey::new(member, &earlier.id, &index.paths().pack(&pack));
            let late_ms = LATE_REQUESTS.get(&view, &(member, earlier.id))?.map(|it| it.time_ms);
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
