//! Block execution: applies events in sequence, each to the state left by the previous one.

use crate::{
    body::{Act, Body},
    effect::Effect,
    envelope::{self, Signed},
    kinds::{
        cold_chain, governance, holds, keys, lots, members, movement, outcome, packs, products, records, returns,
        trade, units,
    },
    overlay::{Overlay, ReadError, State},
    refusal::Fault,
    table::LotColumn,
    turn::Turn,
};
use medproof_core::{
    event::{Event, LogEntry},
    hash::Digest,
    header::UnixMillis,
    keys::PublicKey,
    leaf::Leaf,
    state::Path,
};
use std::collections::BTreeMap;

/// Applies the events of one block on top of a base state.
///
/// ```
/// use medproof_core::{hash::Digest, header::UnixMillis, state::Path};
/// use medproof_rules::{Executor, ReadError, State};
/// struct Empty;
/// impl State for Empty {
///     fn value(&self, _: &Path) -> Result<Option<Vec<u8>>, ReadError> {
///         Ok(None)
///     }
/// }
/// let block = Executor::new(Digest::ZERO, &Empty, UnixMillis(1));
/// assert!(block.finish().leaves.is_empty());
/// ```
pub struct Executor<'s> {
    chain_id: Digest,
    now: UnixMillis,
    leaves: Overlay<'s>,
}

/// The result of an accepted event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Applied {
    /// The event's entry in the log.
    pub entry: LogEntry,
    /// The decoded body.
    pub body: Body,
    /// The changes, in the order they were made.
    pub effects: Vec<Effect>,
}

/// The state changes of a block.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Changes {
    /// New values by path. `None` removes a leaf, which no version of the rules does yet.
    pub leaves: BTreeMap<Path, Option<Vec<u8>>>,
}

impl<'s> Executor<'s> {
    /// Starts a block on `state` for the chain `chain_id`, with header time `now`.
    pub fn new(chain_id: Digest, state: &'s dyn State, now: UnixMillis) -> Self {
        Self { chain_id, now, leaves: Overlay::new(state) }
    }

    /// Applies an event atomically.
    pub fn apply(&mut self, event: &Event) -> Result<Applied, Fault> {
        self.apply_with(event, None)
    }

    /// Like [`Self::apply`], but skips signature verification.
    pub fn apply_signed(&mut self, signed: &Signed<'_>) -> Result<Applied, Fault> {
        self.apply_with(signed.event(), Some(signed.key()))
    }

    /// Applies a group of events atomically. On failure, returns the index of the failing event and the error.
    pub fn apply_all(&mut self, events: &[Event]) -> Result<Vec<Applied>, (usize, Fault)> {
        self.apply_all_while(events, || true).map(Option::unwrap_or_default)
    }

    /// Like [`Self::apply_all`], but calls `may_go_on` before each event. If that returns false, rolls back and returns
    /// `None`.
    pub fn apply_all_while(
        &mut self,
        events: &[Event],
        may_go_on: impl Fn() -> bool,
    ) -> Result<Option<Vec<Applied>>, (usize, Fault)> {
        let mut applied = Vec::with_capacity(events.len());
        for (place, event) in events.iter().enumerate() {
            if !may_go_on() {
                self.leaves.take_back();
                return Ok(None);
            }
            match self.run_one(event, None) {
                Ok(effects) => applied.push(effects),
                Err(fault) => {
                    self.leaves.take_back();
                    return Err((place, fault));
                }
            }
        }
        self.leaves.keep();
        Ok(Some(applied))
    }

    /// Returns the leaf at `path`, including the changes made so far.
    pub fn leaf(&mut self, path: &Path) -> Result<Option<&Leaf>, ReadError> {
        self.leaves.leaf(path)
    }

    /// Returns the number of leaves read or written so far, an estimate of the cost of hashing the block.
    pub fn touched(&self) -> usize {
        self.leaves.len()
    }

    /// Returns the block's changes.
    pub fn finish(self) -> Changes {
        Changes { leaves: self.leaves.into_changes() }
    }

    fn apply_with(&mut self, event: &Event, key: Option<PublicKey>) -> Result<Applied, Fault> {
        let done = self.run_one(event, key);
        if done.is_ok() {
            self.leaves.keep();
        } else {
            self.leaves.take_back();
        }
        done
    }

    /// Runs one event. The caller must commit or roll back its writes.
    fn run_one(&mut self, event: &Event, key: Option<PublicKey>) -> Result<Applied, Fault> {
        let entry = event.log_entry();
        let mut turn = Turn::new(&self.chain_id, self.now, event.head(), entry, &mut self.leaves);
        let body = envelope::open(&mut turn, event, key)?;
        run(&mut turn, &body)?;
        Ok(Applied { entry, body, effects: std::mem::take(&mut turn.effects) })
    }
}

/// Dispatches the event to the rules for its kind.
fn run(turn: &mut Turn<'_, '_>, body: &Body) -> Result<(), Fault> {
    match &body.act {
        Act::MemberAdmit(fields) => members::admit(turn, body, fields),
        Act::MemberChange(fields) => members::change(turn, fields),
        Act::MemberRoles(fields) => members::set_roles(turn, body, fields),
        Act::MemberSuspend(fields) => members::suspend(turn, body, fields),
        Act::MemberResume(fields) => members::resume(turn, body, fields),
        Act::MemberExclude(fields) => members::exclude(turn, body, fields),
        Act::KeyRegister(fields) => keys::register(turn, body, fields),
        Act::KeyRotate(fields) => keys::rotate(turn, fields),
        Act::KeyRevoke(fields) => keys::revoke(turn, body, fields),
        Act::KeyCompromised(fields) => keys::mark_compromised(turn, body, fields),
        Act::Validators(fields) => governance::set_validators(turn, body, fields),
        Act::Parameters(fields) => governance::set_parameters(turn, body, fields),
        Act::RulesVersion(fields) => governance::set_rules_version(turn, body, fields),
        Act::ProductRegister(fields) => products::register(turn, fields),
        Act::ProductChange(fields) => products::change(turn, fields),
        Act::ProductWithdraw(fields) => products::withdraw(turn, fields),
        Act::ProductRecall(fields) => products::recall(turn, fields),
        Act::ProductRecallReason(fields) => products::recall(turn, &fields.measure),
        Act::ProductLift(fields) => products::lift(turn, fields),
        Act::ProductAlias(fields) => products::name_alias(turn, fields),
        Act::LotRelease(fields) => lots::release(turn, fields),
        Act::LotQuarantine(fields) => lots::hold(turn, fields, LotColumn::Quarantine),
        Act::LotReleaseQuarantine(fields) => lots::hold(turn, fields, LotColumn::Release),
        Act::LotLock(fields) => lots::hold(turn, fields, LotColumn::Lock),
        Act::LotUnlock(fields) => lots::hold(turn, fields, LotColumn::Unlock),
        Act::LotLift(fields) => lots::hold(turn, fields, LotColumn::Lift),
        Act::LotWithdraw(fields) => lots::measure(turn, fields, LotColumn::Withdraw),
        Act::LotRecall(fields) => lots::measure(turn, fields, LotColumn::Recall),
        Act::LotRecallReason(fields) => lots::measure(turn, &fields.measure, LotColumn::Recall),
        Act::PackRegister(fields) => packs::register(turn, fields),
        Act::PackAlias(fields) => packs::name_aliases(turn, fields),
        Act::Aggregate(fields) => units::aggregate(turn, fields),
        Act::Disaggregate(fields) => units::disaggregate(turn, fields),
        Act::Dissolve(fields) => units::dissolve(turn, fields),
        Act::Order(fields)
        | Act::Confirmation(fields)
        | Act::Sale(fields)
        | Act::DespatchAdvice(fields)
        | Act::Delivery(fields)
        | Act::Discrepancy(fields) => trade::check(turn, body, fields),
        Act::Ship(fields) => movement::ship(turn, fields),
        Act::ShipCancel(fields) => movement::cancel_shipment(turn, fields),
        Act::Return(fields) => movement::send_back(turn, fields),
        Act::Receive(fields) => movement::receive(turn, fields),
        Act::PutAway(fields) => movement::put_away(turn, fields),
        Act::WardIssue(fields) => movement::issue_to_ward(turn, fields),
        Act::Dispense(fields) => outcome::dispense(turn, fields),
        Act::DispensePartly(fields) => outcome::dispense_partly(turn, fields),
        Act::Sample(fields) => outcome::sample(turn, fields),
        Act::Export(fields) => outcome::export(turn, fields),
        Act::Destroy(fields) => outcome::destroy(turn, fields),
        Act::Stolen(fields) => outcome::report_stolen(turn, fields),
        Act::Undo(fields) => outcome::undo(turn, fields),
        Act::TakeBack(fields) => outcome::take_back(turn, fields),
        Act::DispenseReturn(fields) => returns::put_back(turn, fields),
        Act::Lock(fields) => holds::lock(turn, fields),
        Act::Unlock(fields) => holds::unlock(turn, fields),
        Act::Quarantine(fields) => holds::quarantine(turn, fields),
        Act::Release(fields) => holds::release(turn, fields),
        Act::Reading(fields) => cold_chain::read(turn, fields),
        Act::RecordCommit(fields) => records::commit(turn, body, fields),
        // These are only logged. No leaf changes except the sender's counter.
        Act::DocumentStore(_) | Act::AuditAnchor(_) | Act::Suspicion(_) => Ok(()),
    }
}
