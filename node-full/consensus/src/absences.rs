//! Skips the rounds of absent proposers. A validator that is down then causes one full timeout in total, instead of one
//! each time it is due to propose.
//!
//! A validator becomes *absent* when it misses its turn to propose. It stays absent until it votes for a block that
//! gets decided. Each node tracks this independently. Wrongly treating a validator as absent only costs one round:
//! timeouts do not affect safety, and only the validator's first round at each height is shortened.

use crate::engine::context::{BlockHeight, EngineValidatorSet, LedgerContext};
use arc_malachitebft_app::types::core::{self as engine, LinearTimeouts, Round, Timeout, TimeoutKind};
use medproof_core::keys::PublicKey;
use std::{collections::BTreeSet, time::Duration};

/// The validators that are currently absent.
#[derive(Debug, Default)]
pub(crate) struct AbsentValidatorTracker {
    usual: LinearTimeouts,
    absent: BTreeSet<PublicKey>,
}

/// The consensus timeouts for one block height.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct HeightTimeouts {
    usual: LinearTimeouts,
    /// Bit n is set if the proposer of round n is absent.
    skipped: u32,
}

impl AbsentValidatorTracker {
    pub(crate) const fn new(usual: LinearTimeouts) -> Self {
        Self { usual, absent: BTreeSet::new() }
    }

    /// Records that `height` was decided in `round`. `is_present` must return true for the validators that voted for
    /// the block.
    pub(crate) fn decided(
        &mut self,
        validators: &EngineValidatorSet,
        (height, round): (BlockHeight, Round),
        is_present: impl Fn(&PublicKey) -> bool,
    ) {
        let missed =
            first_rounds(validators, height).take_while(|(proposer_round, _)| Round::new(*proposer_round) < round);
        self.absent.extend(missed.map(|(_, key)| *key));
        self.absent.retain(|key| validators.contains(key) && !is_present(key));
    }

    pub(crate) fn timeouts(&self, validators: &EngineValidatorSet, height: BlockHeight) -> HeightTimeouts {
        let skipped = first_rounds(validators, height).filter(|(_, key)| self.absent.contains(key));
        HeightTimeouts { usual: self.usual, skipped: skipped.map(|(proposer_round, _)| 1_u32 << proposer_round).sum() }
    }
}

impl engine::Timeouts<LedgerContext> for HeightTimeouts {
    fn duration_for(&self, timeout: Timeout) -> Duration {
        let bit = timeout.round.as_u32().and_then(|round| self.skipped.checked_shr(round));
        let is_step = matches!(timeout.kind, TimeoutKind::Propose | TimeoutKind::Prevote | TimeoutKind::Precommit);
        if is_step && bit.is_some_and(|bit| bit & 1 == 1) {
            SKIPPED_STEP_TIMEOUT
        } else {
            self.usual.duration_for(timeout)
        }
    }
}

/// Iterates over the validators, each paired with the first round in which it proposes at `height`.
fn first_rounds(validators: &EngineValidatorSet, height: BlockHeight) -> impl Iterator<Item = (u32, &PublicKey)> {
    let rounds = (0..u32::BITS).take(validators.set().validators().len());
    rounds.map(move |round| (round, validators.proposer(height, Round::new(round)).key()))
}

/// Timeout for each step of a skipped round.
const SKIPPED_STEP_TIMEOUT: Duration = Duration::from_millis(2);

#[cfg(test)]
mod tests {
    use super::*;
    use engine::Timeouts as _;
    use medproof_core::validators::{Validator, ValidatorSet};

    #[test]
    fn skips_an_absent_proposer_until_it_returns() {
        let set = (0..4).map(|key| Validator { key: PublicKey([key; 32]), power: 1 }).collect();
        let validators: EngineValidatorSet = ValidatorSet::new(set).unwrap().into();
        let skipped = |absences: &AbsentValidatorTracker, height| -> Vec<u32> {
            let timeouts = absences.timeouts(&validators, BlockHeight(height));
            (0..40)
                .filter(|round| timeouts.duration_for(Timeout::propose(Round::new(*round))) == SKIPPED_STEP_TIMEOUT)
                .collect()
        };
        let (mut absences, others) = (AbsentValidatorTracker::default(), |key: &PublicKey| *key != PublicKey([1; 32]));
        absences.decided(&validators, (BlockHeight(4), Round::ZERO), others);
        assert!(skipped(&absences, 5).is_empty(), "a late vote is no absence");
        absences.decided(&validators, (BlockHeight(5), Round::new(2)), others);
        assert_eq!((skipped(&absences, 6), skipped(&absences, 9)), (vec![3], vec![0]));
        absences.decided(&validators, (BlockHeight(6), Round::ZERO), |_| true);
        assert!(skipped(&absences, 9).is_empty());
    }
}
