//! The state of one item during a check: what was known before, and what the lookups add.

use super::{
    CheckItem, CheckReport, learn,
    lists::{self, SafetyLists},
};
use crate::{
    answer::{
        Change, CheckMode, Facts, RecallKind, Replies, Tone,
        facts::{Names, Proved, sole_reading},
        reasons,
        situation::Situation,
    },
    coverage::{Coverage, LotKey},
    leaf::SafetyScope,
    plain::{Attempt, Client, Contents, Inquiry, Reading, parse_scan, scan_codes},
    recalls::{KnownRecall, Measure},
    verdict::{ListedLots, Purpose, codes},
};
use alloc::{string::String, vec::Vec};

#[derive(Debug)]
pub(super) struct Entry {
    pub(super) item: CheckItem,
    pub(super) facts: Facts,
    earlier: Option<Facts>,
    pub(super) reading: Option<Reading>,
    /// The products on which all readings of the scan agree.
    shared_products: Vec<String>,
    pub(super) has_unknown_batch_signers: bool,
    /// The lots that the product's leaf listed in this check.
    listed: ListedLots,
    report: CheckReport,
}

impl Entry {
    /// Starts from the earlier facts, if they are about the same code with the same batch and expiry date.
    /// Damaged facts are dropped: an error would hide the recalls of all other saved medicines.
    pub(super) fn new(item: CheckItem) -> Self {
        let is_about_scan = |facts: &Facts| {
            facts.scan == item.scan || scan_codes(&item.scan).iter().any(|code| is_same_print(code, &facts.code))
        };
        let earlier = item.facts.as_deref().and_then(|facts| Facts::decode(facts).ok()).filter(is_about_scan);
        let mut facts = earlier.clone().unwrap_or_else(|| Facts::unchecked(&item.scan));
        facts.item.iter_mut().chain(&mut facts.batch).for_each(|proved| proved.is_from_node = false);
        facts.has_batch_list = false;
        let shared_products = shared_products(&item.scan);
        Self {
            reading: facts.reading(),
            shared_products,
            item,
            facts,
            earlier,
            has_unknown_batch_signers: false,
            listed: ListedLots::default(),
            report: CheckReport::default(),
        }
    }

    /// Returns the item's products. Recalls must also reach a scan whose readings no proof has decided between.
    pub(super) fn products(&self) -> &[String] {
        match &self.reading {
            Some(reading) => &reading.products,
            None if self.facts.choices.is_empty() && !self.is_current() => &self.shared_products,
            None => &[],
        }
    }

    pub(super) fn lot(&self) -> Option<&str> {
        self.facts.lot(self.reading.as_ref()?)
    }

    /// Returns true if a node has proved something about the item itself in this check.
    pub(super) fn is_current(&self) -> bool {
        self.facts.item.as_ref().is_some_and(|item| item.is_from_node && item.is_conclusive())
    }

    /// Returns true if the item is of the batch `recalled`, or may be.
    pub(super) fn may_be_of(&self, recalled: &str) -> bool {
        let Some(lot) = self.lot() else { return true };
        let coverage = LotKey::new(recalled).coverage(&LotKey::new(lot));
        let is_listed = self.listed.lots.iter().any(|(_, listed)| listed.as_str() == recalled);
        if !self.facts.has_makers_lot() || is_listed {
            return coverage != Coverage::NotCovered || self.facts.may_name_lot(recalled);
        }
        // A manufacturer that registers two similar numbers means two batches.
        let was_matched = coverage == Coverage::Possibly
            && self.facts.recalls.iter().any(|known| known.lot.as_deref() == Some(recalled));
        recalled == lot || (!self.is_current() && (coverage == Coverage::Covered || was_matched))
    }

    /// Returns true if the leaves of lots can add something. That lookup names the product and the batch.
    pub(super) fn needs_batches(&self, client: &Client, mode: CheckMode, lists: Option<&SafetyLists>) -> bool {
        if !self.is_current() {
            // The limits on packs do not apply to batches, so a recall still shows.
            let is_refused = mode == CheckMode::Together && self.report.finding.node.is_none();
            let is_limited = self.facts.failure.as_deref() == Some(reasons::RATE_LIMITED);
            return mode == CheckMode::Anonymous || is_refused || is_limited;
        }
        // The verdict does not settle a recall that is remembered under another code of the same pack.
        let time_ms = self.facts.item.as_ref().and_then(|item| item.time_ms);
        let has_unsettled = learn::recalls_for(client, self).any(|recall| Some(recall.time_ms) < time_ms);
        let has_no_leaf = self.facts.ledger_lot().is_none();
        let is_open = match self.reading.as_ref().filter(|it| lists.is_some_and(|all| all.is_complete(client, it))) {
            // The list lacks only a batch's expiry date, and the author of a recall.
            Some(reading) => {
                has_no_leaf && (reading.lot.is_some() || !lists::recalled_lots(client, reading).is_empty())
            }
            // A leaf that lists any lot may have dropped others.
            None => has_no_leaf || !self.listed.lots.is_empty() || self.listed.is_full,
        };
        (is_open || has_unsettled) && !self.has(codes::UNKNOWN_PRODUCT)
    }

    /// Returns the registered product whose names are still missing.
    pub(super) fn unnamed_product(&self) -> Option<&String> {
        let is_known = (self.is_current() || self.facts.has_batch_list) && !self.has(codes::UNKNOWN_PRODUCT);
        let index = usize::from(self.has(codes::MAIN_CODE_UNKNOWN));
        self.products().get(index).filter(|_| is_known && self.facts.names.is_none())
    }

    /// Takes the result of a finished lookup. If no node sent a proof, tries the saved one.
    pub(super) fn take_verdict(&mut self, client: &mut Client, inquiry: &Inquiry, mode: CheckMode, now_ms: u64) {
        let details = inquiry.details();
        self.report.attempts.extend_from_slice(&details.attempts);
        self.report.finding = inquiry.finding();
        self.report.verdicts = inquiry.verdicts_by_purpose().pop().unwrap_or_default();
        self.listed = inquiry.listed_lots(0);
        let is_open = self.report.verdicts.first().is_none_or(|verdict| verdict.overall == "cannot-tell");
        if is_open && self.report.finding.node.is_none() {
            self.try_saved_proof(client, now_ms);
        }
        self.facts.choices = details.choices;
        self.merge(client, mode, now_ms);
    }

    /// Takes the verdicts for the product's lots. In an anonymous check, that of the item's batch stands in for its own.
    pub(super) fn take_batches(&mut self, lots: &learn::LotVerdicts, listed: &ListedLots, is_anonymous: bool) {
        self.listed.lots.extend_from_slice(&listed.lots);
        self.facts.has_batch_list |= lots.first().is_some_and(|(_, product)| product.is_conclusive());
        if is_anonymous && self.facts.has_batch_list && self.facts.failure.as_deref() == Some("answer.failed.no-answer")
        {
            self.facts.failure = Some("answer.failed.anonymous".into());
        }
        let Some((_, batch)) = lots.iter().find(|(lot, _)| lot.as_deref() == self.lot()) else { return };
        let known = self.facts.batch.as_ref().or(self.facts.item.as_ref());
        // Without the leaf of its batch, the proof can only confirm that an item is still not in the register.
        let is_covered = batch.lot.is_some() || batch.has(codes::UNKNOWN_PRODUCT) || self.has(codes::NOT_RECORDED);
        let is_newer = known.is_none_or(|known| known.time_ms <= batch.time_ms);
        let is_usable = batch.is_conclusive() && !batch.has(codes::ABSENT_LOT);
        if is_anonymous && !self.is_current() && is_usable && is_covered && is_newer {
            self.facts.was_reported |= batch.has(codes::RECALL_REPORTED) && !self.has(codes::RECALL_REPORTED);
            self.facts.batch = Some(batch.clone());
            self.facts.failure = None;
        } else if self.has(codes::NOT_RECORDED) && !self.has(codes::EXPIRED) && batch.has(codes::EXPIRED) {
            // The proof of a pack that nobody recorded lacks its batch's date.
            self.facts.batch = Some(batch.clone());
        }
    }

    pub(super) fn report(
        &self,
        client: &Client,
        header: &CheckReport,
        lists: &SafetyLists,
        now_ms: u64,
    ) -> CheckReport {
        let mut facts = self.facts.clone();
        facts.recalls = learn::recalls_for(client, self).cloned().collect();
        let proved_ms = |facts: &Facts| {
            facts.batch.as_ref().or(facts.item.as_ref()).and_then(|it| Some((it.time_ms?, it.checked_ms)))
        };
        let earlier_ms = self.earlier.as_ref().and_then(proved_ms);
        facts.listed = lists.facts(client, &facts, proved_ms(&facts) != earlier_ms, earlier_ms.map(|it| it.0));
        let listed_names = |code| client.notices().names(&client.paths(), &code).map(Names::from);
        // The list has no form or pack size, so a lookup of the full names comes first.
        let has_no_lookup = facts.names.is_none() && self.unnamed_product().is_none();
        if has_no_lookup || facts.names.as_ref().is_some_and(|it| it.form.is_empty() && it.pack_size.is_empty()) {
            facts.names =
                self.reading.as_ref().and_then(|it| it.product_codes().next()).and_then(listed_names).or(facts.names);
        }
        let is_printed = self.reading.as_ref().is_some_and(|reading| reading.lot.is_some());
        facts.other_lots.clear();
        if self.has(codes::RECORDED) && !is_printed {
            self.add_other_lots(client, &mut facts);
        }
        if let Some(reading) = self.reading.as_ref().filter(|_| is_printed && facts.ledger_lot().is_none()) {
            facts.other_lots = lists::recalled_lots(client, reading);
        }
        if self.listed.is_full && !facts.has_batch_list && !facts.has_all_notices() {
            facts.failure = Some(reasons::BATCHES_UNCHECKED.into());
        }
        let cannot_follow = self.has_unknown_batch_signers || has_unknown_signers(&self.report.attempts);
        if cannot_follow && !self.is_current() && !facts.has_batch_list && !scan_codes(&facts.scan).is_empty() {
            facts.failure = Some(reasons::NEEDS_UPDATE.into());
        }
        // A fork that a later request revealed voids the earlier results too.
        if client.is_forked() && self.reading.is_some() {
            facts.failure = Some("trust.fork".into());
        }
        let mut report = self.report.clone();
        report.facts = facts.encode();
        report.change = self.earlier.as_ref().and_then(|earlier| change(earlier, &facts, now_ms));
        report.finding.history_shown = header.finding.history_shown;
        report.attempts.clone_from(&header.attempts);
        report.attempts.extend_from_slice(&self.report.attempts);
        report
    }

    /// Adds the product's other batches to a pack whose batch a hospital has typed, and may have corrected since. One
    /// that is new since the pack's own proof may be its batch by now, until the pack is proved again.
    fn add_other_lots(&self, client: &Client, facts: &mut Facts) {
        // A warning about another batch must not push aside one about its own.
        let is_calm = facts.batch.is_some() && facts.all_recalls().is_empty();
        for recall in client.recalls().iter().filter(|recall| self.products().contains(&recall.product)) {
            let Some(lot) = recall.lot.as_ref().filter(|lot| !self.may_be_of(lot)) else { continue };
            if self.is_current() || self.facts.other_lots.contains(lot) {
                facts.other_lots.extend((!facts.other_lots.contains(lot)).then(|| lot.clone()));
            } else if is_calm {
                facts.recalls.push(recall.clone());
            }
        }
    }

    fn has(&self, code: &str) -> bool {
        self.facts.item.as_ref().is_some_and(|item| item.has(code))
    }

    /// Verifies the saved proof. It may cover only one reading of a scan with a lost separator or a slip in letter case.
    fn try_saved_proof(&mut self, client: &mut Client, now_ms: u64) {
        let Some(proof) = &self.item.saved_proof else { return };
        let mut codes = scan_codes(&self.item.scan);
        codes.insert(0, self.item.scan.clone());
        let mut best = None;
        for (index, code) in codes.iter().enumerate() {
            let Ok(mut inquiry) = Inquiry::check_carried(code, "holder", proof) else { return };
            inquiry.begin(client, &[], Vec::new(), now_ms);
            let verdicts = inquiry.verdicts_by_purpose().pop().unwrap_or_default();
            let Some(proved) = Proved::new(&verdicts, false, now_ms) else { continue };
            let is_candidate = index == 0 || proved.fits() || (proved.is_registered && self.reading.is_some());
            let rank = Some((proved.fits(), proved.is_registered));
            if proved.time_ms.is_some() && is_candidate && rank > best {
                best = rank;
                self.report.finding = inquiry.finding();
                self.report.verdicts = verdicts;
                self.listed = inquiry.listed_lots(0);
            }
        }
    }

    /// Adds the report's verdicts to the facts. An earlier result gives way only to a newer, conclusive one.
    fn merge(&mut self, client: &mut Client, mode: CheckMode, now_ms: u64) {
        let finding = &self.report.finding;
        self.facts.failure = finding.node.is_none().then(|| network_failure(&self.report.attempts, mode).into());
        let Some(proved) = Proved::new(&self.report.verdicts, finding.node.is_some(), now_ms) else { return };
        let code = finding.code.as_ref().filter(|_| proved.time_ms.is_some()).unwrap_or(&self.item.scan).clone();
        let reading = sole_reading(&code);
        reading.iter().for_each(|reading| learn::from_verdict(client, reading, &proved, &self.listed));
        if proved.is_conclusive() && self.reading.is_some() && !is_same_print(&code, &self.facts.code) {
            self.facts = Facts::unchecked(&self.item.scan);
            self.earlier = None;
        }
        // An imported record without a verdict can still name the batch.
        let known = self.facts.batch.as_ref().or(self.facts.item.as_ref());
        if let Some(known) = known.filter(|known| known.is_conclusive() || known.lot.is_some()) {
            let is_newer = proved.time_ms > known.time_ms || (proved.is_from_node && proved.time_ms == known.time_ms);
            if !is_newer || !proved.is_conclusive() {
                let cause = proved.reasons().iter().find(|code| Tone::of_reason(code) == Tone::CannotTell);
                self.facts.failure = cause.filter(|_| proved.is_from_node).cloned().or(self.facts.failure.take());
                return;
            }
        }
        if let Some(product) = finding.opened.as_ref().and_then(|opened| opened.product.clone()) {
            self.facts.names = Some(Names::from(product));
        }
        if proved.fits() && !proved.has(codes::EXPIRY_DIFFERS) {
            self.facts.scan.clone_from(&code);
        }
        // Without a safety list, a dismissed report looks like a withdrawn one, except in a registered pack's own leaf.
        let is_settled = client.expects_safety_list()
            || (proved.is_registered && reading.as_ref().is_some_and(|it| it.serial.is_some()))
            || Measure::Order.lot_codes().iter().any(|code| proved.has(code));
        self.facts.was_reported = !is_settled && (self.facts.was_reported || self.has(codes::RECALL_REPORTED));
        self.facts.was_split |= proved.is_split();
        self.facts.code = code;
        self.facts.item = Some(proved);
        self.facts.batch = None;
        self.reading = reading;
    }
}

fn shared_products(scan: &str) -> Vec<String> {
    let mut readings = parse_scan(scan, false).readings;
    let mut products = readings.pop().map(|reading| reading.products).unwrap_or_default();
    products.retain(|product| readings.iter().all(|reading| reading.products.contains(product)));
    products
}

/// Distributes the result of one lookup for all entries, and returns the contents of the scanned cases.
pub(super) fn take_verdicts(
    entries: &mut [Entry],
    client: &mut Client,
    inquiry: &Inquiry,
    now_ms: u64,
) -> Vec<Contents> {
    let mut finding = inquiry.finding();
    let many = finding.many.take();
    finding.proof = None;
    let details = inquiry.details();
    let mut verdicts = inquiry.verdicts_by_purpose().into_iter();
    for (index, entry) in entries.iter_mut().enumerate() {
        let report = &mut entry.report;
        report.attempts.clone_from(&details.attempts);
        report.verdicts = verdicts.next().unwrap_or_default();
        report.finding = finding.clone();
        report.finding.reading = details.readings.get(index).cloned().flatten();
        if let Some(chosen) = &report.finding.reading {
            let is_chosen = |code: &String| sole_reading(code).is_some_and(|reading| print(&reading) == print(chosen));
            report.finding.code = scan_codes(&entry.item.scan).into_iter().find(is_chosen);
        }
        entry.listed = inquiry.listed_lots(index);
        entry.merge(client, CheckMode::Together, now_ms);
    }
    many.map(|many| many.contents).unwrap_or_default()
}

fn is_same_print(first: &str, second: &str) -> bool {
    sole_reading(first).zip(sole_reading(second)).is_some_and(|(first, second)| print(&first) == print(&second))
}

/// Returns everything in a reading that a verdict depends on.
const fn print(reading: &Reading) -> (&Vec<String>, [&Option<String>; 3], Option<u32>) {
    (&reading.products, [&reading.serial, &reading.sscc, &reading.lot], reading.expiry_day)
}

/// Returns the message code for the most telling outcome of the requests.
fn network_failure(attempts: &[Attempt], mode: CheckMode) -> &'static str {
    // A refused bucket is normal, and says nothing about why the check failed.
    let has = |outcome: &str| {
        attempts
            .iter()
            .any(|attempt| attempt.outcome.starts_with(outcome) && (attempt.asked, outcome) != ("bucket", "status"))
    };
    let failures = [
        (mode == CheckMode::Offline || has("offline"), "answer.failed.offline"),
        (has("status 429"), reasons::RATE_LIMITED),
        (has("status"), "answer.failed.refused"),
        (has("too-large"), "answer.failed.too-large"),
        (has("timeout"), "answer.failed.timeout"),
    ];
    failures.iter().find(|(applies, _)| *applies).map_or("answer.failed.no-answer", |(_, code)| code)
}

/// Returns true if a node signs with validators to which it has not led this client.
pub(super) fn has_unknown_signers(attempts: &[Attempt]) -> bool {
    attempts.iter().any(|attempt| attempt.outcome == "trust.header.set-unknown")
}

/// Compares a holder's outcome before and after a check.
pub(super) fn change(earlier: &Facts, facts: &Facts, now_ms: u64) -> Option<Change> {
    let replies = Replies::default();
    let state = |facts: &Facts| -> Option<(Tone, Option<RecallKind>, bool)> {
        let mut situation = Situation::new(facts, &replies, now_ms).ok()?;
        let outcome = situation.outcome(Purpose::Holder);
        // An earlier expiry date is news at the first check after it.
        situation.now_ms = situation.newest_proof().map_or(now_ms, |proved| proved.checked_ms);
        let mut notices = facts.certain_notices().chain(facts.possible_notices());
        let has_precaution = notices.any(|it| it.is_precaution() && situation.is_due(it));
        Some((outcome.tone, outcome.reasons.iter().filter_map(|code| reasons::recall_kind(code)).min(), has_precaution))
    };
    let (tone_before, recall_before, had_precaution) = state(earlier)?;
    let (tone, recall, has_precaution) = state(facts)?;
    let is_worse = recall.is_some() && (recall_before.is_none() || recall < recall_before);
    let [old_recalls, recalls] = [earlier, facts].map(Facts::all_recalls);
    let mut wide = facts.possible_notices().filter(|new| !matches!(new.key.scope, SafetyScope::Lot(_)));
    let has_new_scope = wide.any(|new| earlier.possible_notices().all(|old| old.key != new.key));
    let is_new = |new: &&KnownRecall| old_recalls.iter().all(|old| old.lot != new.lot || old.code != new.code);
    let has_new = |is_block| recalls.iter().filter(is_new).any(|new| (new.measure() == Measure::Block) == is_block);
    let has_missed_report =
        facts.has_dismissed_report() && !earlier.has_dismissed_report() && recall_before.is_none() && !had_precaution;
    if is_worse || (recall.is_none() && (has_new(false) || has_new_scope || has_missed_report)) {
        Some(Change::Recalled)
    } else if tone == Tone::Bad {
        (tone_before != Tone::Bad).then_some(Change::Blocked)
    } else if tone_before != Tone::Bad && (has_new(true) || (has_precaution && !had_precaution)) {
        Some(Change::Blocked)
    } else {
        let is_open = facts.was_reported
            || has_precaution
            || facts.listed.as_ref().is_some_and(|it| !it.may_be_lifted(earlier.listed.as_ref(), now_ms));
        ((tone_before == Tone::Bad || recall_before.is_some() || had_precaution) && recall.is_none() && !is_open)
            .then_some(Change::Lifted)
    }
}
