//! Combines the verdicts with everything else that is known: a later proof of the batch, remembered recalls, the
//! hospital's record and the time.

use super::{
    Catalogue, Facts, ProofSource, Replies, Tone, date,
    facts::{Proved, StoredOutcome},
    message::Message,
    reasons::{self, HOSPITAL_RECALL},
};
use crate::{
    coverage::{LotKey, is_same_lot},
    identity::Day,
    leaf::{SafetyEntry, SafetyMeasure},
    plain::{Problem, Reading},
    recalls::KnownRecall,
    verdict::{Purpose, codes},
};
use alloc::{format, string::String, vec::Vec};

/// The inputs of a decision.
pub(super) struct Situation<'a> {
    pub(super) facts: &'a Facts,
    pub(super) replies: &'a Replies,
    pub(super) reading: Option<Reading>,
    pub(super) recalls: Vec<KnownRecall>,
    pub(super) now_ms: u64,
    pub(super) hospital_expiry_day: Option<u32>,
    /// The time by which the device's day ends before the UTC day.
    lead_ms: u64,
    hospital_day: Option<u32>,
    confirmed_day: Option<u32>,
}

/// The overall result for one purpose, and its reason codes.
pub(super) struct Outcome {
    pub(super) tone: Tone,
    pub(super) reasons: Vec<String>,
}

impl<'a> Situation<'a> {
    /// Fails with `argument.date` if a date in `replies` is malformed.
    pub(super) fn new(facts: &'a Facts, replies: &'a Replies, now_ms: u64) -> Result<Self, Problem> {
        let parse = |text: Option<&String>| {
            text.map(|text| date::from_iso(text).ok_or_else(|| Problem::new("argument.date"))).transpose()
        };
        let hospital = replies.hospital.as_ref();
        Ok(Self {
            hospital_expiry_day: parse(hospital.and_then(|record| record.expiry_date.as_ref()))?,
            hospital_day: parse(hospital.and_then(|record| record.dispensed_date.as_ref()))?,
            confirmed_day: parse(replies.confirmed_date.as_ref())?,
            reading: facts.reading(),
            recalls: facts.all_recalls(),
            facts,
            replies,
            now_ms,
            lead_ms: 0,
        })
    }

    /// Ends days at the reader's midnight, if that comes before the ledger's.
    pub(super) fn in_zone_of(self, catalogue: &dyn Catalogue) -> Self {
        Self { lead_ms: u64::try_from(catalogue.utc_offset_seconds()).unwrap_or(0) * 1_000, ..self }
    }

    /// Returns the time at which goods with this expiry date expire.
    pub(super) const fn end_ms(&self, day: u32) -> u64 {
        Day(day).end_ms().saturating_sub(self.lead_ms)
    }

    /// Returns the earliest expiry date that a hospital has reported, if it is before all others.
    pub(super) fn reported_expiry_day(&self) -> Option<u32> {
        let day_of =
            |it: &SafetyEntry| if let SafetyMeasure::Expiry(day) = it.key.measure { Some(day.0) } else { None };
        let reported = self.facts.certain_notices().filter_map(day_of).min();
        reported.filter(|reported| self.expiry_day().is_none_or(|day| *reported < day))
    }

    /// Returns false for an earlier expiry date that has not passed yet.
    pub(super) const fn is_due(&self, entry: &SafetyEntry) -> bool {
        !matches!(entry.key.measure, SafetyMeasure::Expiry(day) if self.now_ms < self.end_ms(day.0))
    }

    /// Returns the purpose, or `None` if the person has not stated one.
    pub(super) fn stated_purpose(&self) -> Option<Purpose> {
        let Replies { purpose, saved, denied, hospital, .. } = self.replies;
        match purpose {
            Some(Purpose::Buyer) if *saved => Some(Purpose::Holder),
            None if *saved || *denied || hospital.is_some() || self.confirmed_day.is_some() => Some(Purpose::Holder),
            _ => *purpose,
        }
    }

    pub(super) fn purpose(&self) -> Purpose {
        self.stated_purpose().unwrap_or(Purpose::Holder)
    }

    pub(super) fn is_level(&self, level: &str) -> bool {
        self.reading.as_ref().is_some_and(|reading| reading.level == level)
    }

    pub(super) fn lot(&self) -> Option<&str> {
        self.facts.lot(self.reading.as_ref()?)
    }

    /// Returns the earliest of the registered, printed and hospital's expiry dates.
    pub(super) fn expiry_day(&self) -> Option<u32> {
        earlier(self.recorded_expiry_day(), self.printed_expiry_day())
    }

    pub(super) fn dispensed_day(&self) -> Option<u32> {
        let item = self.facts.item.as_ref()?;
        item.since_day.filter(|_| item.reasons().iter().any(|code| reasons::is_dispensed(code)))
    }

    pub(super) fn is_confirmed(&self, day: u32) -> bool {
        self.confirmed_day == Some(day)
    }

    /// Returns true if the hospital's record explains the register's dispensing day. Time zones allow one day.
    pub(super) fn is_in_hospital_record(&self, day: u32) -> bool {
        let is_split = self.facts.was_split || self.replies.hospital.as_ref().is_some_and(|record| record.split);
        self.hospital_day.is_some_and(|recorded| day.abs_diff(recorded) <= 1 || (is_split && day > recorded))
    }

    /// Returns the newest signed proof about the item or its batch.
    pub(super) fn newest_proof(&self) -> Option<&Proved> {
        self.facts.batch.as_ref().or(self.facts.item.as_ref()).filter(|proved| proved.time_ms.is_some())
    }

    pub(super) fn source(&self) -> ProofSource {
        match self.newest_proof() {
            None => ProofSource::Unproved,
            Some(proved) if !proved.is_from_node => ProofSource::Saved,
            Some(_) if self.facts.batch.is_some() => ProofSource::Batch,
            Some(_) => ProofSource::Node,
        }
    }

    /// Returns the age of the newest proof. A clock that was set back does not make it young.
    pub(super) fn age_ms(&self) -> u64 {
        self.newest_proof().map_or(u64::MAX, |proved| proved.checked_ms.abs_diff(self.now_ms))
    }

    /// Returns true if the recall is known to cover the item, rather than possibly.
    pub(super) fn is_covered_by(&self, recall: &KnownRecall) -> bool {
        recall.lot.as_ref().is_none_or(|recalled| self.lot().is_some_and(|lot| is_same_lot(lot, recalled)))
    }

    /// Returns true if the item's batch number only resembles `recalled`.
    pub(super) fn resembles(&self, recalled: &str) -> bool {
        self.lot().is_some_and(|lot| LotKey::new(lot).is_similar(&LotKey::new(recalled)))
    }

    pub(super) fn outcome(&self, purpose: Purpose) -> Outcome {
        let mut outcome = self.item_outcome(purpose);
        if let Some(batch) = &self.facts.batch {
            outcome.update_batch(batch);
        }
        for recall in self.recalls.iter().filter(|recall| self.is_covered_by(recall)) {
            outcome.add_recall(&recall.code, recall.reason);
        }
        match self.replies.hospital.as_ref().and_then(|record| record.recall_reason) {
            Some(super::HospitalRecord::POSSIBLE_RECALL) => outcome.add(reasons::POSSIBLE_RECALL),
            Some(reason) => outcome.add_recall(HOSPITAL_RECALL, reason),
            None => {}
        }
        for entry in self.facts.certain_notices().filter(|it| it.is_precaution() && self.is_due(it)) {
            let is_expiry = matches!(entry.key.measure, SafetyMeasure::Expiry(_));
            outcome.add(if is_expiry { reasons::EXPIRY_REPORTED } else { reasons::HOLD_REPORTED });
        }
        // Only a pack's own leaf shows whether the hospital that reported it still marks it.
        let has_own_leaf = self.is_level("pack")
            && self.source() == ProofSource::Node
            && self.facts.item.as_ref().is_some_and(|it| it.is_registered);
        if self.facts.has_dismissed_report() && !has_own_leaf {
            outcome.add(reasons::REPORT_DISMISSED);
        }
        if self.facts.was_reported && outcome.find(&|code| reasons::recall_kind(code).is_some()).is_none() {
            outcome.add(reasons::REPORT_ENDED);
        }
        let is_over = |day: Option<u32>| day.is_some_and(|day| self.now_ms >= self.end_ms(day));
        if outcome.find(&|code| code.starts_with(codes::EXPIRED)).is_none() && is_over(self.expiry_day()) {
            outcome.add(if is_over(self.recorded_expiry_day()) { codes::EXPIRED } else { codes::EXPIRED_ON_PACK });
        }
        outcome
    }

    /// Adds the values that the texts of reason codes refer to.
    pub(super) fn fill(&self, mut message: Message) -> Message {
        let printed_lot = self.reading.as_ref().and_then(|reading| reading.lot.as_deref());
        for (name, lot) in [("lot_pack", printed_lot), ("lot_ledger", self.facts.ledger_lot())] {
            if let Some(lot) = lot {
                message = message.with_text(name, lot);
            }
        }
        for (name, day) in [("expiry_pack", self.printed_expiry_day()), ("expiry_ledger", self.recorded_expiry_day())] {
            if let Some(day) = day {
                message = message.with_day(name, day);
            }
        }
        message
    }

    fn item_outcome(&self, purpose: Purpose) -> Outcome {
        let item = self.facts.item.as_ref();
        let mut outcome = Outcome::from(item.and_then(|item| item.outcome(purpose)));
        // The verdict withholds "not registered" from a typed code. Here the question about the typing does that.
        if outcome.has(codes::TYPED) {
            outcome.reasons.clear();
            outcome.add(match self.reading.as_ref().map(|reading| reading.level) {
                Some("lot") => codes::ABSENT_LOT,
                Some("unit") => codes::ABSENT_UNIT,
                _ => codes::ABSENT_PACK,
            });
        }
        // In a hospital's record, staff typed the batch. Their mistake says nothing against the medicine.
        if self.replies.hospital.is_some() && outcome.has(codes::ABSENT_LOT) {
            outcome.reasons.retain(|code| code != codes::ABSENT_LOT);
            if outcome.find(&reasons::forbids_use).is_none() {
                outcome.tone = Tone::Unknown;
            }
        }
        // An imported verdict has one outcome, for an unknown purpose. It cannot be good for another one.
        let is_dispensed = outcome.find(&reasons::is_dispensed).is_some();
        if outcome.tone == Tone::Ok && is_dispensed && purpose != Purpose::Holder {
            outcome.tone = Tone::Bad;
        } else if outcome.tone == Tone::Ok && !is_dispensed && purpose == Purpose::Holder {
            outcome.add(codes::NOT_DISPENSED);
        }
        outcome
    }

    fn recorded_expiry_day(&self) -> Option<u32> {
        let of = |proved: &Option<Proved>| proved.as_ref().and_then(|proved| proved.expiry_day);
        earlier(of(&self.facts.batch).or(of(&self.facts.item)), self.hospital_expiry_day)
    }

    fn printed_expiry_day(&self) -> Option<u32> {
        self.reading.as_ref()?.expiry_day
    }
}

impl Outcome {
    pub(super) fn has(&self, code: &str) -> bool {
        self.reasons.iter().any(|reason| reason == code)
    }

    pub(super) fn find(&self, matches: &dyn Fn(&str) -> bool) -> Option<&str> {
        self.reasons.iter().map(String::as_str).find(|code| matches(code))
    }

    /// Returns true if no reason outside `allowed` is more than a note.
    pub(super) fn has_only(&self, allowed: &[&str]) -> bool {
        self.find(&|code| Tone::of_reason(code) != Tone::Note && !allowed.contains(&code)).is_none()
    }

    /// Adds a reason. It can only make the result worse.
    fn add(&mut self, code: &str) {
        if reasons::recall_cause(code).is_none() {
            self.tone = self.tone.min(Tone::of_reason(code));
        }
        if !self.has(code) {
            self.reasons.push(code.into());
        }
    }

    fn add_recall(&mut self, code: &str, reason: u8) {
        self.add(code);
        if (1..=8).contains(&reason) {
            self.add(&format!("recall.reason.{reason}"));
        }
    }

    /// Replaces the reasons about the batch with those of a later proof.
    fn update_batch(&mut self, batch: &Proved) {
        let count = self.reasons.len();
        self.reasons.retain(|code| !reasons::is_about_batch(code) || batch.has(code) || !batch.is_registered);
        // After a lifting, the earlier verdict does not say what the pack's would be. Only the batch's is known.
        let is_outdated = self.reasons.len() < count || self.tone == Tone::CannotTell;
        if is_outdated && self.find(&reasons::forbids_use).is_none() {
            *self = Self::from(batch.outcomes.first());
        }
        for code in batch.reasons() {
            if reasons::is_about_batch(code) || code == codes::KEY_COMPROMISED {
                self.add(code);
            }
        }
    }
}

impl From<Option<&StoredOutcome>> for Outcome {
    fn from(stored: Option<&StoredOutcome>) -> Self {
        let StoredOutcome { overall, reasons } = stored.cloned().unwrap_or_default();
        Self { tone: Tone::of_overall(&overall), reasons }
    }
}

fn earlier(first: Option<u32>, second: Option<u32>) -> Option<u32> {
    first.into_iter().chain(second).min()
}
