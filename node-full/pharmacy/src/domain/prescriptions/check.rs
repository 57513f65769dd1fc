//! Compares a dispensing with a patient's prescriptions.

use super::{
    likeness::Medicine,
    objections::Prohibition,
    orders::{Line, Order, Orders},
    remainder::rounded,
    types::{Cause, CheckResult, LineState},
    validity::Validity,
};
use crate::domain::{medicines::service::pack_contents, settings::PharmacySettings};
use medproof_basics::{code::Code, error::Result};
use medproof_core::{
    header::UnixMillis,
    identity::{MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_records::{Fill, Prescription, ResourceId};
use std::cmp::Reverse;

/// The answer of a check.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    pub(crate) outcome: Outcome,
    /// The lines that the answer is about.
    pub(crate) lines: Vec<ResourceId>,
    /// The line that the dispensing counts against.
    pub(crate) line: Option<ResourceId>,
    /// Whether a person must choose among the lines.
    is_choice: bool,
}

/// The answer for one line. If lines differ, the first of these decides.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    Matches,
    /// The medicine matches, and the line has no quantity.
    Unlimited,
    /// The line has the medicine, but cannot be compared.
    Incomparable(Cause),
    /// The base units that are still allowed, the key of the cause, and the requested, remaining and prescribed quantities.
    TooMuch(Reverse<u64>, &'static str, [String; 3]),
    Closed(Cause),
    /// The prescriber forbids the medicine.
    Forbidden,
    /// The line is open, and its medicine is unknown.
    Unmapped,
    NotPrescribed,
}

/// Checks whether `fill` of `product` is prescribed at `time`, by any order or by that of the `chosen` line.
pub(crate) fn check(
    (node, time): (&Node, UnixMillis),
    (member, settings): (MemberId, &PharmacySettings),
    (product, fill): (&ProductCode, &Fill),
    requests: &[Prescription],
    chosen: Option<ResourceId>,
) -> Result<Finding> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let orders = Orders::new(&index, member, Validity::new(node, settings).at(time), requests)?;
    let medicine = Medicine::read(&index, member, product)?;
    let mut answers = Vec::new();
    for order in orders.all.iter().filter(|order| chosen.is_none_or(|id| order.has(id))) {
        let exact = chosen.filter(|id| order.in_force().any(|line| line.request.id == *id));
        for line in order.in_force().filter(|line| exact.is_none_or(|id| line.request.id == id)) {
            answers.push((compare(&orders, (order, line), &medicine, fill)?, order, line.request.id));
        }
    }
    let mut finding = decide(&orders, answers);
    finding.line = finding.line.or(chosen);
    if let Some((bearing, line)) = orders.prohibition(&medicine)? {
        let terms = &line.request.order;
        let name = terms.name.clone().or_else(|| Some(terms.codings.first()?.code.clone())).unwrap_or_default();
        finding.outcome = match bearing {
            Prohibition::Certain => Outcome::Forbidden,
            Prohibition::Possible
                if matches!(finding.outcome, Outcome::TooMuch(..) | Outcome::Closed(_) | Outcome::NotPrescribed) =>
            {
                finding.outcome
            }
            Prohibition::Possible => Outcome::Incomparable(("invalid.prescription-caution", name)),
        };
        finding.lines.push(line.request.id);
        finding.is_choice = false;
    }
    Ok(finding)
}

/// Takes the most favourable answer.
fn decide<'a>(orders: &Orders<'a>, mut answers: Vec<(Outcome, &Order<'a>, ResourceId)>) -> Finding {
    let passing = answers.iter().filter(|(outcome, ..)| outcome.passes());
    // A derived order is the more exact one, and its fills also count against its parents.
    let parents: Vec<_> =
        passing.flat_map(|(_, order, _)| orders.parents(order)).map(|(_, line)| line.request.id).collect();
    answers.retain(|(outcome, _, id)| *outcome != Outcome::NotPrescribed && !parents.contains(id));
    // Staff must learn of a stop before they override any other objection.
    answers.sort_by_key(|(outcome, order, id)| (!outcome.passes(), order.stopped.is_empty(), outcome.clone(), *id));
    let Some((outcome, order, id)) = answers.first().cloned() else {
        return Finding { outcome: Outcome::NotPrescribed, lines: Vec::new(), line: None, is_choice: false };
    };
    answers.retain(|(other, _, id)| other.passes() || *other == outcome || order.has(*id));
    let is_choice = answers.len() > 1 && outcome.passes();
    let line = (outcome != Outcome::Unmapped).then_some(id);
    Finding { outcome, lines: answers.into_iter().map(|(.., id)| id).collect(), line, is_choice }
}

fn compare<'a>(
    orders: &Orders<'a>,
    (order, line): (&Order<'a>, &Line<'a>),
    medicine: &Medicine,
    fill: &Fill,
) -> Result<Outcome> {
    let state = orders.state(order, line);
    if !line.coverage.covers(&medicine.code) || state == LineState::NotOrdered || line.request.order.do_not_perform {
        let is_unmapped = line.coverage.products.is_empty() && state == LineState::Open;
        return Ok(if is_unmapped { Outcome::Unmapped } else { Outcome::NotPrescribed });
    }
    let (mut outcomes, mut quantities) = (Vec::new(), Vec::new());
    for (order, line) in orders.parents(order).chain([(order, line)]) {
        outcomes.extend(orders.closure(order, line).map(Outcome::Closed));
        outcomes.extend(orders.doubt(order, line)?.map(Outcome::Incomparable));
        quantities.extend(compare_quantity(orders, (order, line), fill)?);
    }
    outcomes.extend(line.coverage.doubt(medicine)?.map(Outcome::Incomparable));
    // The books keep the pack size that a batch had on arrival, even if it has been corrected since.
    let sizes = fill.pack_size.zip(pack_contents(&medicine.info).per_pack);
    if sizes.is_some_and(|(booked, stated)| booked != stated.get() && fill.value >= booked.into()) {
        outcomes.push(Outcome::Incomparable(("invalid.prescription-pack-size", medicine.info.pack_size.clone())));
    }
    // Another objection explains more than a quantity that cannot be compared.
    quantities.retain(|it| outcomes.is_empty() || !matches!(it, Outcome::Incomparable(_)));
    Ok(outcomes.into_iter().chain(quantities).max().unwrap_or(Outcome::Unlimited))
}

/// Returns `None` for a line without a quantity.
fn compare_quantity(
    orders: &Orders<'_>,
    (order, line): (&Order<'_>, &Line<'_>),
    fill: &Fill,
) -> Result<Option<Outcome>> {
    let Some(prescribed) = line.request.order.quantity else { return Ok(None) };
    let Some((left, requested)) = orders.remainder(order, line)?.zip(line.coverage.sum([fill])?) else {
        let cause = line.coverage.sum([fill])?.map_or("invalid.prescription-unit", |_| "invalid.prescription-earlier");
        return Ok(Some(Outcome::Incomparable((cause, String::new()))));
    };
    // Half an ampoule can only be dispensed as a whole one.
    let is_part_of_unit = prescribed.fract() > 0.0 && rounded(requested - fill.value) == 0.0;
    let allowed = |quantity: f64| if is_part_of_unit { quantity.ceil() } else { quantity };
    if rounded(requested) <= allowed(left.available) {
        let advance = orders.advance(order, line)?;
        let fits = advance.is_some_and(|(total, recent)| {
            rounded(requested + total) <= allowed(left.total) && rounded(requested + recent) <= allowed(left.available)
        });
        return Ok(Some(if fits {
            Outcome::Matches
        } else {
            Outcome::Incomparable(("invalid.prescription-advance", String::new()))
        }));
    }
    let is_next_fill = left.available < left.total;
    let (cause, limit) =
        if is_next_fill { ("invalid.prescription-fill", left.fill) } else { ("invalid.prescription-left", prescribed) };
    let thousandths = |quantity: f64| (quantity * 1e3).round() / 1e3;
    let units = thousandths(fill.value * allowed(left.available) / requested) as u64;
    Ok(Some(Outcome::TooMuch(
        Reverse(units),
        cause,
        [requested, left.available, limit].map(|it| thousandths(it).to_string()),
    )))
}

impl Finding {
    /// Returns the refusal, unless the dispensing may go ahead. `is_overridden` accepts any result, but a person must
    /// still choose among several lines that fit.
    pub(crate) fn refusal(&self, is_overridden: bool) -> Option<Problem> {
        let problem = match &self.outcome {
            _ if self.is_choice => Problem::new(Code::PrescriptionSeveral),
            Outcome::Matches | Outcome::Unlimited => return None,
            _ if is_overridden => return None,
            Outcome::Incomparable((cause, value)) => Problem::new(Code::PrescriptionNotCompared)
                .because(cause)
                .with("value", value)
                .advise("advice.prescription-by-hand"),
            Outcome::TooMuch(Reverse(units), cause, [requested, left, all]) => Problem::new(Code::PrescriptionTooMuch)
                .because(cause)
                .extra("available_units", *units)
                .with("value", requested)
                .with("found", left)
                .with("expected", all),
            Outcome::Closed((cause, value)) => {
                Problem::new(Code::PrescriptionStopped).because(cause).with("value", value)
            }
            Outcome::Forbidden => Problem::new(Code::PrescriptionStopped).because("invalid.prescription-forbidden"),
            Outcome::Unmapped => Problem::new(Code::PrescriptionNotCompared),
            Outcome::NotPrescribed => Problem::new(Code::PrescriptionNotPrescribed),
        };
        Some(problem.extra("prescriptions", self.lines.iter().map(ToString::to_string).collect::<Vec<_>>()))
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
            Self::TooMuch(..) => CheckResult::TooMuch,
            Self::Closed(_) | Self::Forbidden => CheckResult::StoppedOrExpired,
            Self::NotPrescribed => CheckResult::NotPrescribed,
        }
    }
}
