//! Decides whether an event that was not applied is a failure, and alerts the sender's staff.
//!
//! | the event | failure if it is not applied |
//! |---|---|
//! | decommissions or destroys items, or reports them stolen | always, unless they are already out of use |
//! | changes the state of packs in another way | if it names known goods, and is not history |
//! | changes no state | only if the rules refuse it |

use super::{
    history::ExpiredItems, job::EventOutcome, prepared::PreparedEvent, registry::IndexedLedgerLookup, suspect,
};
use medproof_basics::{
    code::Code,
    db::Database,
    error::{NodeError, Result},
    rows::RowStore,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_epcis::mapping::{
    ExpectedChange,
    LedgerEventKind::{self, Destroy, Dispense, Export, Quarantine, Sample, Stolen},
    Reason, names_known_goods,
};
use medproof_ledger::items::ItemReference;
use medproof_pharmacy::domain::{
    scanned::item_view,
    suspects::{
        service as suspects,
        service::{Incident, Inspector},
    },
};
use medproof_rules::Rule;
use serde_json::Value;
use std::collections::BTreeMap;

/// The findings about the events of one plan.
pub(super) struct Review<'a> {
    db: &'a Database,
    member: MemberId,
    now: UnixMillis,
    expired: ExpiredItems<'a>,
    suspects: Vec<Incident>,
    /// The failures by reason. Each group becomes one alert, so that a large document cannot flood the inbox.
    failures: BTreeMap<(ExpectedChange, String), FailureGroup>,
}

/// One try at applying an event.
pub(super) struct Trial<'t> {
    pub(super) event: &'t PreparedEvent<'t>,
    /// The error with which the rules or permissions refused the event.
    pub(super) refusal: Option<&'t NodeError>,
    /// Whether the event was already stored.
    pub(super) is_resent: bool,
}

/// The events that failed for one reason.
struct FailureGroup {
    first_event_id: String,
    /// The first of their items.
    items: Vec<Value>,
    item_count: usize,
}

impl<'a> Review<'a> {
    pub(super) fn new(db: &'a Database, rows: &'a dyn RowStore, member: MemberId, now: UnixMillis) -> Self {
        let expired = ExpiredItems::new(rows, member, now);
        Self { db, member, now, expired, suspects: Vec::new(), failures: BTreeMap::new() }
    }

    /// Returns true if the event has failed. Replaces the reason in `outcome` if there is a more exact one.
    pub(super) fn check(
        &mut self,
        trial: &Trial<'_>,
        outcome: &mut EventOutcome,
        ledger: &IndexedLedgerLookup<'_>,
    ) -> Result<bool> {
        let event = trial.event;
        let is_unexplained = outcome.reason.is_none() || outcome.has_reason(Reason::NoKind);
        if event.expected == ExpectedChange::Removal && is_unexplained && !has_removal(outcome) {
            outcome.replace_reason(Reason::NotRemoved.code());
        }
        if outcome.reason.is_none() {
            return Ok(false);
        }
        let is_absent = outcome.has_reason(Reason::PackAbsent) || outcome.has_reason(Reason::UnitAbsent);
        let has_failed = is_failure(trial, outcome, ledger)?;
        let is_history = (has_failed || is_absent)
            && may_be_history(trial, outcome)
            && self.expired.add_if_history(event.event, ledger)?;
        // The packs of a resent event may have moved on since, and unregistered history is not suspect.
        let is_suspect = !(trial.is_resent || (is_history && is_absent)) && self.inspect(event, ledger)?;
        if is_history {
            outcome.replace_reason(Reason::ExpiredLot.code());
        } else if has_failed && !is_suspect && event.expected != ExpectedChange::None {
            self.add_failure(event, outcome, ledger)?;
        }
        Ok(has_failed && !is_history)
    }

    /// Raises the alerts and saves the items of history.
    pub(super) fn finish(mut self) -> Result {
        self.suspects.extend(self.failures.into_iter().map(|((_, reason), group)| {
            Incident::unapplied(reason, &group.first_event_id, &group.items, group.item_count)
        }));
        suspects::raise(self.db, self.member, self.now, self.suspects)?;
        self.expired.save()
    }

    /// Notes the suspect packs of an event, and returns true if there are any.
    fn inspect(&mut self, event: &PreparedEvent<'_>, ledger: &IndexedLedgerLookup<'_>) -> Result<bool> {
        let inspector = Inspector { index: ledger.index, member: self.member, subject: None, now: self.now };
        let before = self.suspects.len();
        self.suspects.extend(suspect::incidents(&inspector, event.event)?);
        Ok(self.suspects.len() > before)
    }

    fn add_failure(
        &mut self,
        event: &PreparedEvent<'_>,
        outcome: &EventOutcome,
        ledger: &IndexedLedgerLookup<'_>,
    ) -> Result {
        let mut items = Vec::new();
        for item in event.items() {
            // The alert says that its packs are not registered, so leave out those that are.
            let is_registered = match &item {
                ItemReference::Pack(pack) => ledger.index.canonical_pack(pack)?.is_some(),
                ItemReference::Unit(sscc) => ledger.index.unit(*sscc)?.is_some(),
            };
            items.extend((!is_registered || !outcome.has_reason(Reason::PackAbsent)).then_some(item));
        }
        let key = (event.expected, outcome.reason.clone().unwrap_or_default());
        let new = || FailureGroup { first_event_id: event.id.clone(), items: Vec::new(), item_count: 0 };
        let group = self.failures.entry(key).or_insert_with(new);
        let room = MAX_LISTED_ITEMS.saturating_sub(group.items.len());
        group.items.extend(items.iter().take(room).map(item_view));
        group.item_count += items.len();
        Ok(())
    }
}

fn is_failure(trial: &Trial<'_>, outcome: &EventOutcome, ledger: &IndexedLedgerLookup<'_>) -> Result<bool> {
    if outcome.has_reason(Reason::OutOfUse) || outcome.has_reason(Reason::NotQuarantined) {
        return Ok(false);
    }
    match trial.event.expected {
        ExpectedChange::Removal => Ok(true),
        ExpectedChange::None => Ok(trial.refusal.is_some() && !trial.is_resent),
        _ if trial.refusal.is_some() => Ok(true),
        // Only goods that the ledger does not track were left out.
        _ if outcome.is_applied() && UNTRACKED.into_iter().any(|reason| outcome.has_reason(reason)) => Ok(false),
        _ => names_known_goods(trial.event.event, ledger),
    }
}

/// Returns false if the failure matters even for expired packs.
fn may_be_history(trial: &Trial<'_>, outcome: &EventOutcome) -> bool {
    trial.event.expected != ExpectedChange::Removal
        && trial.refusal.is_none_or(|refusal| refusal.code() == Code::Rule(Rule::Expired))
        && !outcome.has_reason(Reason::LotMismatch)
        && !outcome.has_reason(Reason::ExpiryMismatch)
}

fn has_removal(outcome: &EventOutcome) -> bool {
    REMOVALS.into_iter().any(|kind| outcome.has_kind(kind))
}

const UNTRACKED: [Reason; 2] = [Reason::NoSerial, Reason::ProductAbsent];

/// The kinds after which a pack cannot be dispensed.
const REMOVALS: [LedgerEventKind; 6] = [Destroy, Dispense, Export, Quarantine, Sample, Stolen];

/// Maximum number of items that an alert lists.
const MAX_LISTED_ITEMS: usize = 100;
