//! Runs the sender's contracts on an event that the built-in rules have accepted, and applies their output.

use super::{
    ContractAttachment, ContractEffect, ContractLeaves, ContractOutput, ContractRefusal, ContractRun, ContractState,
    MAX_WRITES, RunError, TriggerEvent, Visibility, counterparty, input::EventLots, trigger_of,
};
use crate::{
    body::Act,
    context::ExecutionContext,
    effect::LeafEffect,
    hold,
    overlay::ReadError,
    refusal::{ExecutionError, Refusal, Rule},
};
use medproof_core::{
    hash::Digest,
    identity::Day,
    leaf::{
        ContractId, HoldFlags, Leaf, MAX_CONTRACT_KEY_BYTES, MAX_CONTRACT_VALUE_BYTES, PriorState, State, StateCode,
    },
};
use std::{collections::BTreeSet, mem};

/// A contract's number and code hash.
type Target = (ContractId, Digest);

/// Runs every contract that the event triggers.
pub(crate) fn run_contracts(
    context: &mut ExecutionContext<'_, '_>,
    act: &Act,
    attachment: &ContractAttachment,
) -> Result<(), ExecutionError> {
    let mut targets = match act {
        Act::ContractCall(call) => {
            context.contract(call.contract)?.map(|it| (call.contract, it.code)).into_iter().collect()
        }
        _ => context.triggered(context.sender(), act.kind())?,
    };
    let is_skipped = |(contract, _): &mut Target| attachment.override_of(*contract).is_some_and(|it| it.is_skipped);
    for (contract, _) in targets.extract_if(.., is_skipped) {
        let override_reason = Some(attachment.reason.clone());
        record(context, ContractRun { contract, override_reason, refusal: None, notices: Vec::new() });
    }
    let Some(&first) = targets.first() else { return Ok(()) };
    let effects = mem::take(&mut context.effects);
    let lots = EventLots::collect(context, &effects, attachment);
    context.effects = effects;
    let Some(lots) = lots? else { return Err(fail(context, first, "the event does not list what its cases contain")) };
    if lots.are_all_recalled() {
        return Ok(());
    }
    let event = TriggerEvent {
        kind: trigger_of(act.kind()).unwrap_or(act.kind()),
        sender: context.sender(),
        today: context.today,
        counterparty: counterparty(act),
        lots: lots.lots.clone(),
        argument: if let Act::ContractCall(call) = act { call.argument.0.clone() } else { Vec::new() },
    };
    for target in targets {
        let output = run(context, target, act, &event)?;
        if let (Some(message), None) = (&output.refusal, attachment.override_of(target.0)) {
            let item =
                output.refused_lot.and_then(|lot| lots.items.get(lot)?.first()).filter(|_| act.items().is_some());
            context.contract_refusal =
                Some(ContractRefusal { contract: target.0, code: target.1, cause: Ok(message.clone()) });
            let item = item.and_then(|item| u32::try_from(*item).ok());
            return Err(ExecutionError::Refused(Refusal { rule: Rule::ContractRefused, item }));
        }
        apply(context, target.0, output, &lots, attachment)?;
    }
    Ok(())
}

fn run(
    context: &mut ExecutionContext<'_, '_>,
    target: Target,
    act: &Act,
    event: &TriggerEvent,
) -> Result<ContractOutput, ExecutionError> {
    let (runner, parameters) = (context.contract_runner()?, context.contract_parameters(target.0)?);
    let output = match runner.run(&target.1, &parameters, event, &mut LeavesOf { context, target }) {
        Ok(output) => output,
        Err(RunError::Read(error)) => return Err(error.into()),
        Err(RunError::Failed(cause)) => return Err(fail(context, target, &cause)),
    };
    let is_valid = |((visibility, key), value): (&(Visibility, String), &Vec<u8>)| {
        (1..=MAX_CONTRACT_KEY_BYTES).contains(&key.len())
            && (1..=MAX_CONTRACT_VALUE_BYTES).contains(&value.len())
            && (*visibility == Visibility::Private || str::from_utf8(value).is_ok())
    };
    if output.writes.len() > MAX_WRITES || !output.writes.iter().all(is_valid) {
        return Err(fail(context, target, "the contract wrote too many values or an invalid one"));
    }
    let is_arrival = matches!(act, Act::Receive(_) | Act::PackRegister(_) | Act::PackRecord(_));
    if !output.quarantined_lots.is_empty() && !is_arrival {
        return Err(fail(context, target, "the contract may quarantine only packs that are received or registered"));
    }
    Ok(output)
}

fn apply(
    context: &mut ExecutionContext<'_, '_>,
    contract: ContractId,
    output: ContractOutput,
    lots: &EventLots,
    attachment: &ContractAttachment,
) -> Result<(), ExecutionError> {
    for (name, value) in output.writes {
        context.put_value(contract, &name, &value)?;
        context.effects.push(LeafEffect::Contract(ContractEffect::Wrote(contract, name.0, name.1)));
    }
    let items: BTreeSet<_> = output.quarantined_lots.iter().filter_map(|lot| lots.items.get(*lot)).flatten().collect();
    items.into_iter().filter_map(|item| lots.effects.get(*item)).for_each(|position| quarantine(context, *position));
    let override_reason = output.refusal.is_some().then(|| attachment.reason.clone());
    record(context, ContractRun { contract, override_reason, refusal: output.refusal, notices: output.notices });
    Ok(())
}

/// Adds the holder's quarantine to the item of an effect. Projections expect one effect for each item, so this amends
/// the existing one.
fn quarantine(context: &mut ExecutionContext<'_, '_>, position: usize) {
    let today = context.today;
    let (path, leaf) = match context.effects.get_mut(position) {
        Some(LeafEffect::Pack(effect)) => {
            let pack = &mut effect.after;
            add_hold(&mut pack.state, &mut pack.prior, &mut pack.since, today);
            (effect.path, Leaf::Pack(pack.clone()))
        }
        Some(LeafEffect::Unit(effect)) => {
            let unit = &mut effect.after;
            add_hold(&mut unit.state, &mut unit.prior, &mut unit.since, today);
            (effect.path, Leaf::Unit(unit.clone()))
        }
        _ => return,
    };
    context.put(path, leaf);
}

fn add_hold(state: &mut StateCode, prior: &mut Option<PriorState>, since: &mut Day, today: Day) {
    if matches!(state.known(), Some(State::Active | State::PartlyDispensed | State::Locked)) {
        *since = today;
    } else if state.known() != Some(State::Quarantined) {
        return;
    }
    (*state, *prior) = hold::apply_holds(*state, *prior, hold::bits(*prior) | HoldFlags::QUARANTINE);
}

fn record(context: &mut ExecutionContext<'_, '_>, run: ContractRun) {
    context.effects.push(LeafEffect::Contract(ContractEffect::Ran(run)));
}

fn fail(context: &mut ExecutionContext<'_, '_>, (contract, code): Target, cause: &str) -> ExecutionError {
    context.contract_refusal = Some(ContractRefusal { contract, code, cause: Err(cause.into()) });
    ExecutionError::Refused(Refusal::new(Rule::ContractFailed))
}

struct LeavesOf<'c, 't, 's> {
    context: &'c mut ExecutionContext<'t, 's>,
    target: Target,
}

impl ContractState for LeavesOf<'_, '_, '_> {
    fn code(&mut self) -> Result<Vec<u8>, ReadError> {
        let code = self.context.code(&self.target.1)?;
        code.ok_or_else(|| ReadError::Tree(self.context.paths.contract_code(&self.target.1)))
    }

    fn get(&mut self, key: &str) -> Result<Option<Vec<u8>>, ReadError> {
        self.context.private_value(self.target.0, key)
    }
}
