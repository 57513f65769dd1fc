//! Replays a member's last 30 days through a contract, on state in memory.

use super::{activity, code, form, node};
use crate::automation::contracts::types::{ActivityEntry, ActivityKind, ContractTrial, NewContractTrial};
use medproof_basics::{
    clock::day_of,
    code::Code,
    error::{NodeError, Result},
};
use medproof_contracts::{EntryPoint, Program, RunOutput, Simulator, event_input, sdk::Value};
use medproof_core::{
    event::EventKind,
    header::UnixMillis,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf::Leaf,
    log::LeafIndex,
};
use medproof_ledger::{contracts, index::LedgerIndex, items, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    contract_log, history,
};
use medproof_rules::{
    body::Act,
    contract::{TriggerEvent, TriggerLot, counterparty},
};
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};

/// A trial in progress.
pub(super) struct Trial<'a> {
    pub(super) index: LedgerIndex<'a>,
    pub(super) member: MemberId,
    pub(super) program: &'a Program,
    pub(super) parameters: Value,
    /// The start of the replayed period.
    pub(super) since: UnixMillis,
    deadline: Instant,
    result: ContractTrial,
}

/// Lists what a contract would have done.
pub fn run(node: &Node, member: MemberId, new: &NewContractTrial) -> std::result::Result<ContractTrial, Problem> {
    let program = match (&new.code, &new.wasm) {
        (Some(name), None) => code::program(node, member, &code::find(node, member, name)?)?,
        (None, Some(wasm)) => Arc::new(Program::load(&code::decode(wasm)?)?),
        _ => return Err(invalid::missing("code")),
    };
    let view = node.view();
    let mut trial = Trial {
        index: LedgerIndex::new(&view),
        member,
        program: &program,
        parameters: form::complete(node, &program.manifest()?.parameters, &new.parameters)?,
        since: UnixMillis(node.clock().now().0.saturating_sub(PERIOD_MS)),
        deadline: Instant::now() + TIMEOUT,
        result: ContractTrial::default(),
    };
    if program.manifest()?.node.is_some() {
        node::replay::run(node, &mut trial)?;
    } else {
        trial.replay_events()?;
    }
    Ok(trial.result)
}

impl Trial<'_> {
    /// Adds one run's result. Returns false if the trial must stop.
    pub(super) fn add(
        &mut self,
        time: UnixMillis,
        event: Option<LeafIndex>,
        output: std::result::Result<RunOutput, String>,
    ) -> bool {
        let sentence = |message| contracts::sentence(self.index, self.program.manifest().ok(), message);
        let lines = match &output {
            Err(cause) => vec![(ActivityKind::Failed, contract_log::failure(cause))],
            Ok(RunOutput { refusal: Some(message), .. }) => vec![(ActivityKind::Refused, sentence(message))],
            Ok(RunOutput { notices, actions, .. }) => {
                let notices = notices.iter().map(|notice| (activity::kind_of(notice.kind), sentence(&notice.message)));
                notices.chain(actions.iter().map(|action| (ActivityKind::Proposed, sentence(&action.reason)))).collect()
            }
        };
        let event_index = event.map(|index| index.0);
        let entry =
            |(kind, text)| ActivityEntry { event_index, ..ActivityEntry::new(time.0, kind, self.member.0, text) };
        self.result.entries.extend(lines.into_iter().map(entry));
        self.result.runs += 1;
        self.result.is_truncated = self.result.entries.len() > MAX_ENTRIES || Instant::now() > self.deadline;
        self.result.entries.truncate(MAX_ENTRIES);
        !self.result.is_truncated
    }

    /// Runs a ledger contract on each of the member's events that it would have checked.
    fn replay_events(&mut self) -> Result {
        let (index, mut simulator) = (self.index, Simulator::new(self.program));
        let kinds: Vec<EventKind> = self.program.manifest()?.ledger_triggers().unwrap_or_default().kinds().collect();
        let (range, mut positions) = (first_since(index, self.since)?..u64::MAX, Vec::new());
        for kind in kinds {
            let all = index.senders(kind, range.clone(), usize::MAX)?;
            positions.extend(all.into_iter().filter(|(_, sender)| *sender == self.member).map(|(at, _)| at));
        }
        positions.sort_by_key(|position| position.0);
        for position in positions {
            let (act, time) =
                (history::act_of(&history::event_at(&index, position)?)?, history::block_time(&index, position)?);
            let event = TriggerEvent {
                kind: act.kind(),
                sender: self.member,
                today: day_of(time),
                counterparty: counterparty(&act),
                lots: lots_of(index, &act, position)?,
                argument: Vec::new(),
            };
            let output = simulator.run(EntryPoint::Event, event_input(&event, self.parameters.clone()), false);
            if !self.add(time, Some(position), output) {
                break;
            }
        }
        Ok(())
    }
}

/// Returns the log index of the first event at or after `time`.
pub(super) fn first_since(index: LedgerIndex<'_>, time: UnixMillis) -> Result<u64> {
    let (mut low, mut high) = (0, index.view().log_size().0);
    while low < high {
        let middle = low.midpoint(high);
        if history::block_time(&index, LeafIndex(middle))? < time { low = middle + 1 } else { high = middle }
    }
    Ok(low)
}

/// Sums the packs of a past event by lot. The ledger has only their present quantities.
fn lots_of(index: LedgerIndex<'_>, act: &Act, position: LeafIndex) -> Result<Vec<TriggerLot>> {
    let mut totals = BTreeMap::<(ProductCode, Lot), (u32, u32)>::new();
    match act {
        Act::LotRelease(fields) => drop(totals.insert((fields.product.clone(), fields.lot.clone()), (0, 0))),
        Act::PackRegister(fields) | Act::PackRecord(fields) => {
            let packs = fields.serials.len() as u32;
            totals.insert(
                (fields.product.clone(), fields.lot.clone()),
                (packs, packs * u32::from(fields.quantity.get())),
            );
        }
        _ => {}
    }
    for pack in history::packs_at(&index, items::affected_by(act), position)? {
        let (lot, units) = (lot_of(index, &pack)?, index.quantity_left(&pack)?.unwrap_or(0));
        let total = totals.entry((pack.product, lot)).or_default();
        *total = (total.0 + 1, total.1.saturating_add(units.into()));
    }
    let lot = |((product, lot), (packs, units))| match index.leaf(&index.paths().lot(&product, &lot))? {
        Some(Leaf::Lot(leaf)) => Ok(TriggerLot { product, lot, expiry: leaf.expiry, packs, units }),
        _ => Err(NodeError::new(Code::NodeState).with("leaf", "lot")),
    };
    totals.into_iter().map(lot).collect()
}

fn lot_of(index: LedgerIndex<'_>, pack: &PackId) -> Result<Lot> {
    let lot = index.item(&index.paths().pack(pack))?.and_then(|row| row.lot);
    lot.ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", "item"))
}

const PERIOD_MS: u64 = 30 * 86_400_000;
const MAX_ENTRIES: usize = 1_000;
const TIMEOUT: Duration = Duration::from_secs(20);
