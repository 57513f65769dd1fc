//! Tries a node contract once for each past day, on the stock and orders at the end of that day.
//!
//! The reorder levels are today's, and the ledger part is empty. An order that the contract would have proposed counts
//! as on order until the member really ordered or received the product.

use super::snapshot::MemberData;
use crate::automation::contracts::service::trial::Trial;
use medproof_basics::clock::day_of;
use medproof_contracts::{ActionKind, EntryPoint, RunOutput, Simulator};
use medproof_core::{header::UnixMillis, identity::Day};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use std::collections::{HashMap, HashSet};

/// The memory that the node would have had.
#[derive(Default)]
struct Replay {
    used_keys: HashSet<String>,
    notices: HashSet<String>,
    failure: Option<String>,
    /// The proposed packs by product.
    proposed: HashMap<String, i64>,
    /// The packs in stock or really on order on the previous day, by product.
    supply: HashMap<String, i64>,
}

/// Adds the runs to `trial`.
pub(in crate::automation::contracts::service) fn run(node: &Node, trial: &mut Trial<'_>) -> Result<(), Problem> {
    let (now, program) = (node.clock().now(), trial.program);
    let (mut simulator, mut replay) = (Simulator::new(program), Replay::default());
    for day in (day_of(trial.since).0 + 1..=day_of(now).0).map(Day) {
        let data = MemberData::read(node, trial.member, program.manifest()?, Some(day))?;
        for stock in &data.snapshot.stock {
            let supply = stock.packs + stock.on_order;
            if replay.supply.insert(stock.product.clone(), supply).is_some_and(|before| supply > before) {
                replay.proposed.remove(&stock.product);
            }
        }
        let outcome =
            simulator.run(EntryPoint::Node, data.input(day, trial.parameters.clone(), &replay.proposed), false);
        let end_of_day = UnixMillis((u64::from(day.0) + 1) * 86_400_000 - 1);
        if !trial.add(end_of_day.min(now), None, replay.without_repeats(outcome)) {
            break;
        }
    }
    Ok(())
}

impl Replay {
    fn without_repeats(&mut self, outcome: Result<RunOutput, String>) -> Result<RunOutput, String> {
        let last_failure = std::mem::replace(&mut self.failure, outcome.as_ref().err().cloned());
        let mut output = match outcome {
            Err(cause) if last_failure.as_ref() == Some(&cause) => return Ok(RunOutput::default()),
            outcome => outcome?,
        };
        let known = std::mem::take(&mut self.notices);
        output.notices.retain(|notice| {
            let text = format!("{notice:?}");
            self.notices.insert(text.clone()) && !known.contains(&text)
        });
        output.actions.retain(|action| self.used_keys.insert(action.key.clone()));
        for action in &output.actions {
            let ActionKind::Order(order) = &action.kind else { continue };
            for line in &order.lines {
                let packs = self.proposed.entry(line.product.clone()).or_default();
                *packs = packs.saturating_add(line.packs);
            }
        }
        Ok(output)
    }
}
