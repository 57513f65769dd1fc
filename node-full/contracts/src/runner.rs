//! Runs ledger contracts for the rules.
//!
//! Fuel is in no leaf or header, and contracts cannot read it. A block holds only runs that succeeded within the
//! proposer's budget, and other nodes allow more. So an engine that counts fuel differently still accepts the history.

use crate::{EntryPoint, Limits, Program, RunOutput, cache, output::lot_of, standard};
use medproof_basics::identifiers::product_text;
use medproof_contract::{Day, Event, Lot, Value, abi::Input};
use medproof_core::hash::Digest;
use medproof_rules::{
    contract::{ContractMessage, ContractOutput, ContractRunner, ContractState, NoticeKind, RunError, TriggerEvent},
    kind,
};
use std::{cell::Cell, sync::Arc};

/// The fuel that a node allows each run, by its reason for executing the event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Budget {
    /// The node builds a block, or checks an event before sending it.
    Propose = 1,
    /// The node votes on another validator's block.
    Validate = 4,
    /// The node executes a decided block. The limit only stops a peer that sends a false one.
    Replay = 64,
}

/// A runner that also limits the total fuel of one block.
#[derive(Debug)]
pub struct BlockRunner {
    budget: Budget,
    used: Cell<u64>,
}

impl Budget {
    /// Returns the limits of a run on an event with this many lots.
    pub fn limits(self, lots: usize) -> Limits {
        let fuel = (BASE_FUEL + LOT_FUEL * lots as u64).min(MAX_RUN_FUEL) * self as u64;
        Limits { fuel, memory_bytes: 4 << 20, operations: 1_000 }
    }
}

impl ContractRunner for Budget {
    fn is_standard(&self, code: &Digest) -> bool {
        standard::is_approved(code)
    }

    fn run(
        &self,
        code: &Digest,
        parameters: &[u8],
        event: &TriggerEvent,
        state: &mut dyn ContractState,
    ) -> Result<ContractOutput, RunError> {
        BlockRunner::new(*self).run(code, parameters, event, state)
    }
}

impl BlockRunner {
    /// Starts a block.
    pub const fn new(budget: Budget) -> Self {
        Self { budget, used: Cell::new(0) }
    }

    /// Returns the fuel used so far, including that of refused events.
    pub const fn fuel_used(&self) -> u64 {
        self.used.get()
    }
}

impl ContractRunner for BlockRunner {
    fn is_standard(&self, code: &Digest) -> bool {
        standard::is_approved(code)
    }

    fn run(
        &self,
        code: &Digest,
        parameters: &[u8],
        event: &TriggerEvent,
        state: &mut dyn ContractState,
    ) -> Result<ContractOutput, RunError> {
        let program = program(code, state)?;
        let mut limits = self.budget.limits(event.lots.len());
        limits.fuel = limits.fuel.min((MAX_BLOCK_FUEL * self.budget as u64).saturating_sub(self.used.get()));
        let input = event_input(event, Value::from_bytes(parameters).unwrap_or_default());
        let (output, fuel) = program.run(EntryPoint::Event, input, &mut |_, key| state.get(key), limits);
        self.used.set(self.used.get() + fuel);
        locate_lots(output?, event)
    }
}

/// Builds a ledger contract's input.
pub fn event_input(event: &TriggerEvent, parameters: Value) -> Input {
    let lots = event.lots.iter().map(|lot| Lot {
        product: product_text(&lot.product),
        number: lot.lot.as_str().into(),
        expiry: Day(lot.expiry.0.into()),
        packs: lot.packs.into(),
        units: lot.units.into(),
    });
    let data = Event {
        kind: kind::find(event.kind).map_or("", |kind| kind.name).into(),
        sender: event.sender.0,
        counterparty: event.counterparty.map(|member| member.0),
        lots: lots.collect(),
        argument: Value::from_bytes(&event.argument).unwrap_or_default(),
    };
    Input { member: event.sender.0, today: Day(event.today.0.into()), parameters, data: data.into() }
}

fn program(code: &Digest, state: &mut dyn ContractState) -> Result<Arc<Program>, RunError> {
    if let Some(program) = cache::get(code) {
        return Ok(program);
    }
    let wasm = state.code().map_err(RunError::Read)?;
    cache::insert(&wasm).map_err(|_| RunError::Failed("its code is not a valid module".into()))
}

/// Finds the lots that the refusal and the quarantines are about.
fn locate_lots(output: RunOutput, event: &TriggerEvent) -> Result<ContractOutput, RunError> {
    let index = |message: &ContractMessage| {
        let (product, number) = lot_of(message)?;
        event.lots.iter().position(|lot| lot.lot.as_str() == number && product_text(&lot.product) == product)
    };
    let quarantines = output.notices.iter().filter(|notice| notice.kind == NoticeKind::Quarantine);
    let quarantined_lots = quarantines.map(|notice| index(&notice.message)).collect::<Option<_>>();
    let quarantined_lots =
        quarantined_lots.ok_or_else(|| RunError::Failed("a quarantine names no lot of the event".into()))?;
    let RunOutput { refusal, notices, writes, .. } = output;
    Ok(ContractOutput { refused_lot: refusal.as_ref().and_then(index), refusal, notices, quarantined_lots, writes })
}

const BASE_FUEL: u64 = 2_000_000;
const LOT_FUEL: u64 = 200_000;
const MAX_RUN_FUEL: u64 = 100_000_000;
const MAX_BLOCK_FUEL: u64 = 500_000_000;
