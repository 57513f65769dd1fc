//! Block execution: applies events in sequence, each to the state left by the previous one.

use crate::{
    body::{Act, EventBody},
    context::ExecutionContext,
    contract::{ContractRefusal, ContractRunner, run_contracts},
    effect::LeafEffect,
    envelope::{self, VerifiedEvent},
    kinds::{
        cold_chain, contracts, governance, holds, keys, leaflets, lots, members, movement, outcome, outside, ownership,
        packs, products, recorded, records, reports, returns, trade, units,
    },
    overlay::{ReadError, StateOverlay, StateReader},
    refusal::ExecutionError,
    safety,
    table::LotColumn,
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
pub struct BlockExecutor<'s> {
    chain_id: Digest,
    now: UnixMillis,
    leaves: StateOverlay<'s>,
    contract_runner: Option<&'s dyn ContractRunner>,
    contract_refusal: Option<ContractRefusal>,
    assumed_signer: Option<PublicKey>,
}

/// The result of an accepted event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct AppliedEvent {
    /// The event's entry in the log.
    pub entry: LogEntry,
    /// The decoded body.
    pub body: EventBody,
    /// The changes, in the order they were made.
    pub effects: Vec<LeafEffect>,
}

/// The state changes of a block.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct StateChanges {
    /// New values by path. `None` removes a leaf.
    pub leaves: BTreeMap<Path, Option<Vec<u8>>>,
}

impl<'s> BlockExecutor<'s> {
    /// Starts a block on `state` for the chain `chain_id`, with header time `now`.
    pub fn new(chain_id: Digest, state: &'s dyn StateReader, now: UnixMillis) -> Self {
        let leaves = StateOverlay::new(state);
        Self { chain_id, now, leaves, contract_runner: None, contract_refusal: None, assumed_signer: None }
    }

    /// Sets the engine for contracts. Without one, an event that needs it fails with [`ReadError::NoContractRunner`].
    #[must_use]
    pub fn with_contracts(self, runner: &'s dyn ContractRunner) -> Self {
        Self { contract_runner: Some(runner), ..self }
    }

    /// Treats every event as signed by `key`, for a dry run or for events that the caller has just signed. Never use it
    /// for events that were received or stored.
    #[must_use]
    pub fn assuming_signer(self, key: Option<PublicKey>) -> Self {
        Self { assumed_signer: key, ..self }
    }

    /// Returns the details if a contract refused the last event or failed on it.
    pub const fn contract_refusal(&self) -> Option<&ContractRefusal> {
        self.contract_refusal.as_ref()
    }

    /// Applies an event atomically.
    pub fn apply(&mut self, event: &Event) -> Result<AppliedEvent, ExecutionError> {
        self.apply_with(event, None)
    }

    /// Like [`Self::apply`], but skips signature verification.
    pub fn apply_signed(&mut self, signed: &VerifiedEvent<'_>) -> Result<AppliedEvent, ExecutionError> {
        self.apply_with(signed.event(), Some(signed.key()))
    }

    /// Applies a group of events atomically. On failure, returns the index of the failing event and the error.
    pub fn apply_all(&mut self, events: &[Event]) -> Result<Vec<AppliedEvent>, (usize, ExecutionError)> {
        self.apply_all_while(events, || true).map(Option::unwrap_or_default)
    }

    /// Like [`Self::apply_all`], but calls `should_continue` before each event. If that returns false, rolls back and returns
    /// `None`.
    pub fn apply_all_while(
        &mut self,
        events: &[Event],
        should_continue: impl Fn() -> bool,
    ) -> Result<Option<Vec<AppliedEvent>>, (usize, ExecutionError)> {
        let mut applied = Vec::with_capacity(events.len());
        for (index, event) in events.iter().enumerate() {
            if !should_continue() {
                self.leaves.rollback();
                return Ok(None);
            }
            match self.run_one(event, None) {
                Ok(effects) => applied.push(effects),
                Err(error) => {
                    self.leaves.rollback();
                    return Err((index, error));
                }
            }
        }
        self.leaves.commit();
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
    pub fn finish(self) -> StateChanges {
        StateChanges { leaves: self.leaves.into_changes() }
    }

    fn apply_with(&mut self, event: &Event, key: Option<PublicKey>) -> Result<AppliedEvent, ExecutionError> {
        let done = self.run_one(event, key);
        if done.is_ok() {
            self.leaves.commit();
        } else {
            self.leaves.rollback();
        }
        done
    }

    /// Runs one event. The caller must commit or roll back its writes.
    fn run_one(&mut self, event: &Event, key: Option<PublicKey>) -> Result<AppliedEvent, ExecutionError> {
        let entry = event.log_entry();
        let (head, runner) = (event.head(), self.contract_runner);
        let mut context = ExecutionContext::new(&self.chain_id, self.now, head, entry, &mut self.leaves, runner);
        self.contract_refusal = None;
        let (body, attachment) = envelope::check_and_decode(&mut context, event, key.or(self.assumed_signer))?;
        run(&mut context, &body)?;
        let outcome = run_contracts(&mut context, &body.act, &attachment);
        self.contract_refusal = context.contract_refusal.take();
        outcome?;
        safety::mirror(&mut context, &body.act)?;
        Ok(AppliedEvent { entry, body, effects: std::mem::take(&mut context.effects) })
    }
}

/// Dispatches the event to the rules for its kind.
fn run(context: &mut ExecutionContext<'_, '_>, body: &EventBody) -> Result<(), ExecutionError> {
    match &body.act {
        Act::MemberAdmit(fields) => members::admit(context, body, fields),
        Act::MemberChange(fields) => members::change(context, fields),
        Act::MemberRoles(fields) => members::set_roles(context, body, fields),
        Act::MemberSuspend(fields) => members::suspend(context, body, fields),
        Act::MemberResume(fields) => members::resume(context, body, fields),
        Act::MemberExclude(fields) => members::exclude(context, body, fields),
        Act::KeyRegister(fields) => keys::register(context, body, fields),
        Act::KeyRotate(fields) => keys::rotate(context, fields),
        Act::KeyRevoke(fields) => keys::revoke(context, body, fields),
        Act::KeyCompromised(fields) => keys::mark_compromised(context, body, fields),
        Act::Validators(fields) => governance::set_validators(context, body, fields),
        Act::Parameters(fields) => governance::set_parameters(context, body, fields),
        Act::RulesVersion(fields) => governance::set_rules_version(context, body, fields),
        Act::ProductRegister(fields) => products::register(context, fields),
        Act::ProductChange(fields) => products::change(context, fields),
        Act::ProductWithdraw(fields) => products::withdraw(context, fields),
        Act::ProductRecall(fields) => products::recall(context, fields),
        Act::ProductRecallReason(fields) => products::recall(context, &fields.measure),
        Act::ProductLift(fields) => products::lift(context, fields),
        Act::ProductAlias(fields) => products::add_alias(context, fields),
        Act::ProductRecord(fields) => recorded::record_product(context, fields),
        Act::ProductTakeOver(fields) => recorded::take_over(context, fields),
        Act::ProductDispute(fields) => ownership::dispute(context, fields),
        Act::ProductConsent(fields) => ownership::consent(context, fields),
        Act::ProductGiveUp(fields) => ownership::give_up(context, fields),
        Act::LeafletFile(fields) => leaflets::add_file(context, fields),
        Act::LeafletPublish(fields) => leaflets::publish(context, fields),
        Act::LeafletWithdraw(fields) => leaflets::withdraw(context, fields),
        Act::LotRelease(fields) => lots::release(context, fields),
        Act::LotQuarantine(fields) => lots::hold(context, fields, LotColumn::Quarantine),
        Act::LotReleaseQuarantine(fields) => lots::hold(context, fields, LotColumn::Release),
        Act::LotLock(fields) => lots::hold(context, fields, LotColumn::Lock),
        Act::LotUnlock(fields) => lots::hold(context, fields, LotColumn::Unlock),
        Act::LotLift(fields) => lots::hold(context, fields, LotColumn::Lift),
        Act::LotWithdraw(fields) => lots::restrict(context, fields, LotColumn::Withdraw),
        Act::LotRecall(fields) => lots::restrict(context, fields, LotColumn::Recall),
        Act::LotRecallReason(fields) => lots::restrict(context, &fields.measure, LotColumn::Recall),
        Act::LotRecord(fields) => recorded::record_lot(context, fields),
        Act::LotCorrect(fields) => lots::correct(context, fields),
        Act::LotReport(fields) => reports::report(context, fields),
        Act::LotReportWithdraw(fields) => reports::withdraw(context, fields),
        Act::RecallClose(fields) => lots::close_recall(context, fields),
        Act::LotReportDismiss(fields) => reports::dismiss(context, fields),
        Act::PackRegister(fields) => packs::register(context, fields),
        Act::PackAlias(fields) => packs::add_aliases(context, fields),
        Act::PackRecord(fields) => recorded::record_packs(context, fields),
        Act::PackLotCorrect(fields) => recorded::correct_lot(context, fields),
        Act::PackSizeCorrect(fields) => recorded::correct_size(context, fields),
        Act::Aggregate(fields) => units::aggregate(context, fields),
        Act::Disaggregate(fields) => units::disaggregate(context, fields),
        Act::Dissolve(fields) => units::dissolve(context, fields),
        Act::Order(fields) | Act::Confirmation(fields) | Act::Sale(fields) => trade::check(context, body, fields),
        Act::DespatchAdvice(fields) | Act::Delivery(fields) | Act::Discrepancy(fields) => {
            trade::check(context, body, fields)
        }
        Act::Ship(fields) => movement::ship(context, fields),
        Act::ShipOutside(fields) => outside::ship(context, fields),
        Act::ShipCancel(fields) => movement::cancel_shipment(context, fields),
        Act::Return(fields) => movement::return_goods(context, fields),
        Act::Receive(fields) => movement::receive(context, fields),
        Act::PutAway(fields) => movement::put_away(context, fields),
        Act::WardIssue(fields) => movement::issue_to_ward(context, fields),
        Act::Dispense(fields) => outcome::dispense(context, body, fields),
        Act::DispensePartly(fields) => outcome::dispense_partly(context, body, fields),
        Act::Sample(fields) => outcome::sample(context, fields),
        Act::Export(fields) => outcome::export(context, fields),
        Act::Destroy(fields) => outcome::destroy(context, fields),
        Act::Stolen(fields) => outcome::report_stolen(context, fields),
        Act::Lost(fields) => outcome::write_off_lost(context, fields),
        Act::WriteOffPartly(fields) => outcome::write_off_partly(context, fields),
        Act::Undo(fields) => outcome::undo(context, fields),
        Act::TakeBack(fields) => outcome::take_back(context, fields),
        Act::DispenseReturn(fields) => returns::return_units(context, fields),
        Act::ReturnOutside(fields) => recorded::return_outside(context, fields),
        Act::Lock(fields) => holds::lock(context, fields),
        Act::Unlock(fields) => holds::unlock(context, fields),
        Act::Quarantine(fields) => holds::quarantine(context, fields),
        Act::Release(fields) => holds::release(context, fields),
        Act::PackRecall(fields) => reports::mark_packs(context, fields, true),
        Act::PackRecallLift(fields) => reports::mark_packs(context, fields, false),
        Act::Reading(fields) => cold_chain::apply_reading(context, fields),
        Act::RecordCommit(fields) => records::commit(context, body, fields),
        Act::RecordCommitMany(fields) => fields.records.iter().try_for_each(|it| records::commit(context, body, it)),
        Act::NoticeSet(fields) => safety::notices::set(context, fields),
        Act::NoticeEnd(fields) => safety::notices::end(context, fields),
        Act::ListSweep(fields) => safety::upkeep::sweep(context, fields),
        Act::ListPrune(fields) => safety::upkeep::prune(context, fields),
        Act::ListName(fields) => safety::names::set(context, fields),
        Act::ContractPublish(fields) => contracts::publish(context, body, fields),
        Act::ContractCreate(fields) => contracts::create(context, fields),
        Act::ContractFollow(fields) => contracts::follow(context, fields),
        Act::ContractLeave(fields) => contracts::unfollow(context, fields.contract),
        Act::ContractCall(fields) => contracts::check_call(context, fields),
        Act::ContractFreeze(fields) => contracts::freeze(context, body, fields),
        // These event kinds are only recorded in the log. No leaf changes except the sender's counter.
        Act::DocumentStore(_) | Act::AuditAnchor(_) | Act::Suspicion(_) => Ok(()),
    }
}
