//! Resolves an ambiguous scan by looking up each of its interpretations ("readings") on the ledger.
//!
//! The ledger can prove that a code is absent. If exactly one reading is registered with a matching lot and expiry, it
//! must therefore be the right one. The rules are:
//!
//! 1. If exactly one reading matches, it is used, whatever its state.

use super::{IdentifierStatus, MatchOutcome, Overall, TrustStatus, Verdict, codes, judge_unchecked};
use crate::scan::ScanInterpretation;
use alloc::vec::Vec;

/// The verdict for a possibly ambiguous scan, and the interpretation that it is based on.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ResolvedVerdict {
    /// The verdict for the chosen interpretation.
    pub verdict: Verdict,
    /// The chosen interpretation of the scan, if any.
    pub reading: Option<ScanInterpretation>,
}

/// Combines the verdicts for a scan's [plausible](crate::scan::Scan::plausible) interpretations into one. `readings`
/// and `verdicts` must be in the same order.
pub fn settle(readings: &[ScanInterpretation], verdicts: &[Verdict]) -> ResolvedVerdict {
    let all = || readings.iter().zip(verdicts);
    let fitting = || all().filter(|(_, verdict)| fits(verdict));
    let is_alike = |overall: Overall| all().all(|(_, verdict)| verdict.overall == overall);
    let is_bad = is_alike(Overall::DoNotUse);
    let is_one =
        fitting().all(|(reading, _)| fitting().next().is_some_and(|(first, _)| first.target == reading.target));
    let found = fitting().filter(|_| is_one || is_bad).max_by_key(|(_, verdict)| agreements(verdict));
    let first = all().find(|(_, verdict)| is_registered(verdict)).or(all().next());
    let common = first.filter(|(_, verdict)| fitting().next().is_none() && is_alike(verdict.overall));
    let Some((reading, verdict)) = found.or(common) else {
        return ResolvedVerdict {
            verdict: judge_unchecked(TrustStatus::NotChecked, IdentifierStatus::Ambiguous),
            reading: None,
        };
    };
    let mut verdict = flag_possible_typo(reading, verdict.clone());
    if found.is_some() && readings.len() > 1 {
        verdict.reasons.push(codes::READ_AS);
    }
    ResolvedVerdict { verdict, reading: Some(reading.clone()) }
}

/// Replaces `do-not-use` with a prompt to check for typos if a typed code is not registered.
pub(crate) fn flag_possible_typo(reading: &ScanInterpretation, mut verdict: Verdict) -> Verdict {
    if verdict.overall == Overall::DoNotUse && reading.is_typed() && !is_registered(&verdict) {
        verdict.overall = Overall::CannotTell;
        verdict.reasons = Vec::from([codes::TYPED]);
    }
    verdict
}

/// Returns true if the scanned identifier is registered and its lot and expiry do not contradict the ledger.
pub fn fits(verdict: &Verdict) -> bool {
    is_registered(verdict) && ![verdict.agreement.lot, verdict.agreement.expiry].contains(&MatchOutcome::Mismatch)
}

const fn is_registered(verdict: &Verdict) -> bool {
    matches!(verdict.identifier, IdentifierStatus::Registered(_))
}

/// Counts how many of the two printed values, lot and expiry, match the ledger.
fn agreements(verdict: &Verdict) -> usize {
    [verdict.agreement.lot, verdict.agreement.expiry]
        .iter()
        .filter(|agreement| **agreement == MatchOutcome::Match)
        .count()
}
