//! Resolves an ambiguous scan by looking up each of its interpretations on the ledger.
//!
//! An interpretation *matches* if it is registered and its lot and expiry do not contradict the ledger. If exactly one
//! interpretation matches, it is used, whatever its state.
//!
//! If several match, they must all identify the same item, or every verdict must be `do-not-use`. The match that agrees
//! best with the ledger on lot and expiry is then used.
//!
//! If none matches, all verdicts must have the same overall result. The first registered interpretation is then used,
//! or the first of all if none is registered.
//!
//! In every other case, the scan stays ambiguous.

use super::{IdentifierStatus, MatchOutcome, Overall, Purpose, TrustStatus, Verdict, codes, judge_unchecked};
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
    // The interpretations can agree for one purpose and differ for another.
    for (purpose, settled) in Purpose::ALL.iter().zip(&mut verdict.by_purpose).filter(|_| readings.len() > 1) {
        let mut judged = Vec::new();
        verdicts.iter().for_each(|verdict| judged.push(verdict.for_purpose(*purpose).clone()));
        *settled = settle(readings, &judged).verdict;
    }
    ResolvedVerdict { verdict, reading: Some(reading.clone()) }
}

/// If a typed code is not registered, changes `do-not-use` to `cannot-tell` and asks the user to check for typos.
/// An unknown product or unrecorded serial stays as it is: a typo in its serial does not make it `do-not-use`.
pub(crate) fn flag_possible_typo(reading: &ScanInterpretation, mut verdict: Verdict) -> Verdict {
    let is_unlisted =
        verdict.identifier == IdentifierStatus::UnknownProduct || verdict.reasons.contains(&codes::NOT_RECORDED);
    let is_absent = !is_registered(&verdict) && !is_unlisted;
    if verdict.overall == Overall::DoNotUse && reading.is_typed() && is_absent {
        verdict.overall = Overall::CannotTell;
        verdict.reasons = Vec::from([codes::TYPED]);
    }
    verdict
}

/// Returns true if the scanned identifier is registered and its lot and expiry do not contradict the ledger.
pub fn fits(verdict: &Verdict) -> bool {
    let contradicts = |code: &&str| [codes::LOT_MISMATCH, codes::EXPIRY_MISMATCH].contains(code);
    is_registered(verdict) && !verdict.reasons.iter().any(contradicts)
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
