//! The cause and the risk of a recall, as values for programs.

use super::{
    Facts, RecallCause, RecallGrounds, RecallRisk, Replies,
    rules::{self, RecallMessages},
    situation::Situation,
};
use crate::{
    coverage::{Coverage, ItemLabel, is_same_lot},
    leaf::SafetyMeasure,
    plain::Problem,
};

/// Returns the grounds of an answer's `recall`, or with `batch`, those of that one of its `recalled_batches`.
///
/// Empty grounds do not mean that there is no recall. Fails with `argument.date` if a date in `replies` is malformed.
pub fn recall_grounds(facts: &Facts, replies: &Replies, batch: Option<&str>) -> Result<RecallGrounds, Problem> {
    // Recalls do not depend on the time.
    let situation = Situation::new(facts, replies, 0)?;
    let is_named = |it: &RecallMessages<'_>| it.lot.zip(batch).is_some_and(|(lot, batch)| is_same_lot(lot, batch));
    let named = situation.recalls.iter().map(RecallMessages::from).filter(is_named);
    let own = rules::own_recall(&situation, &situation.outcome(situation.purpose()));
    let recall = named.chain(own).filter(|it| it.kind.is_some()).min_by_key(|it| it.kind);

    let label = ItemLabel::of_lot(batch.unwrap_or_default());
    let possible = facts.listed.iter().flat_map(|listed| &listed.possible);
    let of_batch = possible.filter(|it| batch.is_some() && it.coverage(&label) == Coverage::Covered);
    let mut grounds = RecallGrounds { cause: None, risk: None };
    if let Some(recall) = recall {
        grounds.add(recall.reason, recall.order.map_or(0, |order| order.severity));
    }
    for entry in facts.certain_notices().chain(of_batch.map(|it| &it.entry)) {
        // The cause of a hold is only a suspicion.
        if entry.key.measure <= SafetyMeasure::Withdrawal {
            grounds.add(entry.causes.checked_ilog2().unwrap_or_default() as u8, entry.severity);
        }
    }
    Ok(grounds)
}

impl RecallGrounds {
    /// Keeps the first cause and the worst risk. The ledger numbers both from 1.
    fn add(&mut self, cause: u8, class: u8) {
        use RecallCause::{Contaminated, Contents, Damaged, Falsified, Label, Quality, SideEffects, Storage};
        let causes = [Quality, Contaminated, Contents, Label, Damaged, Storage, Falsified, SideEffects];
        let risks = [RecallRisk::Serious, RecallRisk::Temporary, RecallRisk::Unlikely];
        let [cause, class] = [cause, class].map(|number| usize::from(number.wrapping_sub(1)));
        self.cause = self.cause.or(causes.get(cause).copied());
        self.risk = self.risk.into_iter().chain(risks.get(class).copied()).min();
    }
}
