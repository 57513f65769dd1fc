//! Compares a dispensing with a patient's prescriptions.

use super::{
    measure::{Coverage, all_codes},
    types::{CheckResult, LineState},
    validity::Validity,
};
use crate::domain::settings::PharmacySettings;
use medproof_basics::{code::Code, error::Result};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_records::{Fill, Prescription, ResourceId};

/// The answer of a check.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    pub(crate) outcome: Outcome,
    /// The lines that the answer is about.
    pub(crate) lines: Vec<ResourceId>,
}

/// The answer for one line. If lines differ, the first of these decides.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    Matches,
    /// The medicine matches, and the line has no quantity.
    Unlimited,
    /// The line has the medicine, but cannot be compared. The text is the key of the cause.
    Incomparable(&'static str),
    /// The requested quantity, the one that is left, and the prescribed one.
    TooMuch([String; 3]),
    /// The text is the key of the cause.
    Closed(&'static str),
    /// The line is open, and its medicine is unknown.
    Unmapped,
    NotPrescribed,
}

/// Checks whether `fill` of `product` is prescribed.
pub(crate) fn check(
    node: &Node,
    (member, settings): (MemberId, &PharmacySettings),
    (product, fill): (&ProductCode, &Fill),
    prescriptions: &[Prescription],
) -> Result<Finding> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let validity =
        Validity { zone: node.time_zone(), now: node.clock().now(), default_days: settings.prescription_days };
    let (codes, mut outcomes) = (all_codes(&index, member, product)?, Vec::new());
    for line in prescriptions {
        let coverage = Coverage::new(&index, member, &line.order)?;
        if coverage.covers(&codes) {
            outcomes.push((compare(&coverage, validity.state(line), line, fill)?, line.id));
        } else if coverage.products.is_empty() && validity.state(line) == LineState::Open {
            outcomes.push((Outcome::Unmapped, line.id));
        }
    }
    outcomes.retain(|(outcome, _)| *outcome != Outcome::NotPrescribed);
    outcomes.sort();
    let outcome = outcomes.first().map_or(Outcome::NotPrescribed, |(outcome, _)| outcome.clone());
    let alike = outcomes.iter().take_while(|(other, _)| other.passes() || *other == outcome);
    Ok(Finding { lines: alike.map(|(_, id)| *id).collect(), outcome })
}

fn compare(coverage: &Coverage<'_>, state: LineState, line: &Prescription, fill: &Fill) -> Result<Outcome> {
    Ok(match state {
        LineState::NotOrdered => Outcome::NotPrescribed,
        LineState::Expired => Outcome::Closed("invalid.prescription-expired"),
        LineState::NotStarted => Outcome::Closed("invalid.prescription-not-started"),
        LineState::Stopped => Outcome::Closed("invalid.prescription-stopped"),
        _ if line.order.has_modifier => Outcome::Incomparable("invalid.prescription-modifier"),
        _ => match coverage.remaining(line.fills.iter().chain([fill]))? {
            Some(rest) if rest < 0.0 => {
                let left = coverage.remaining(&line.fills)?.unwrap_or(0.0).max(0.0);
                let prescribed = line.order.quantity.unwrap_or(0.0);
                let requested = prescribed - coverage.remaining([fill])?.unwrap_or(0.0);
                Outcome::TooMuch(
                    [requested, left, prescribed].map(|quantity| ((quantity * 1e3).round() / 1e3).to_string()),
                )
            }
            _ if coverage.is_ambiguous()? => Outcome::Incomparable("invalid.prescription-substitute"),
            Some(_) => Outcome::Matches,
            None if line.order.quantity.is_none() => Outcome::Unlimited,
            None => Outcome::Incomparable("invalid.prescription-unit"),
        },
    })
}

impl Finding {
    /// Returns the refusal, unless the dispensing may go ahead. `is_overridden` accepts any result, but a person must
    /// still choose among several lines that fit.
    pub(crate) fn refusal(&self, is_overridden: bool) -> Option<Problem> {
        let problem = match &self.outcome {
            Outcome::Matches | Outcome::Unlimited if self.lines.len() > 1 => Problem::new(Code::PrescriptionSeveral),
            Outcome::Matches | Outcome::Unlimited => return None,
            _ if is_overridden => return None,
            Outcome::Incomparable(cause) => Problem::new(Code::PrescriptionNotCompared).because(cause),
            Outcome::TooMuch([requested, left, all]) => Problem::new(Code::PrescriptionTooMuch)
                .because("invalid.prescription-left")
                .with("value", requested)
                .with("found", left)
                .with("expected", all),
            Outcome::Closed(cause) => Problem::new(Code::PrescriptionStopped).because(cause),
            Outcome::Unmapped => Problem::new(Code::PrescriptionNotCompared),
            Outcome::NotPrescribed => Problem::new(Code::PrescriptionNotPrescribed),
        };
        Some(problem.extra("prescriptions", self.lines.iter().map(ToString::to_string).collect::<Vec<_>>()))
    }

    /// Returns the line that the dispensing counts against, if the check has found it.
    pub(crate) fn line(&self) -> Option<ResourceId> {
        self.lines.first().copied().filter(|_| self.outcome != Outcome::Unmapped)
    }
}

impl Outcome {
    /// Returns true if the dispensing needs no override.
    pub(crate) const fn passes(&self) -> bool {
        matches!(self, Self::Matches | Self::Unlimited)
    }

    pub(crate) const fn result(&self) -> CheckResult {
        match self {
            Self::Matches => CheckResult::Matches,
            Self::Unlimited | Self::Incomparable(_) | Self::Unmapped => CheckResult::NotCompared,
            Self::TooMuch(_) => CheckResult::TooMuch,
            Self::Closed(_) => CheckResult::StoppedOrExpired,
            Self::NotPrescribed => CheckResult::NotPrescribed,
        }
    }
}
