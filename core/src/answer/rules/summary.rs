//! The answer for a known purpose, once no question is open.

use super::recalls;
use crate::{
    answer::{
        Argument, Decision, Message, Tone,
        message::{detail, title},
        reasons::{self, HOSPITAL_RECALL},
        situation::{Outcome, Situation},
    },
    verdict::{Purpose, codes},
};
use alloc::{format, string::String};

pub(super) fn summarize(situation: &Situation<'_>, outcome: &Outcome) -> Decision {
    let mut decision = match outcome.tone {
        Tone::Bad => do_not_use(situation, outcome),
        _ if outcome.has(codes::RECALL_REPORTED) => Decision::whole(Tone::Warn, codes::RECALL_REPORTED),
        _ if outcome.has(reasons::POSSIBLE_RECALL) => Decision::whole(Tone::Warn, reasons::POSSIBLE_RECALL),
        _ if outcome.has(reasons::HOLD_REPORTED) => Decision::whole(Tone::Warn, reasons::HOLD_REPORTED),
        _ if outcome.has(reasons::EXPIRY_REPORTED) => Decision::whole(Tone::Warn, reasons::EXPIRY_REPORTED),
        Tone::Ok => good(situation, outcome),
        Tone::CannotTell => unchecked(situation, outcome),
        Tone::Unknown => unknown(situation, outcome),
        Tone::Warn | Tone::Note => calm(situation, outcome).unwrap_or_else(|| warning(situation, outcome)),
    };
    add_warnings(outcome, &mut decision);
    decision
}

/// Starts an answer with "no recall". The register may never hear of the recall of a product that a hospital recorded.
pub(super) fn no_recall(tone: Tone, outcome: &Outcome, code: &str) -> Decision {
    if !outcome.has(codes::RECORDED) {
        return Decision::new(tone, code);
    }
    let mut decision = Decision::new(tone, "answer.no-recall-recorded");
    decision.add(detail("answer.no-recall-recorded"));
    decision
}

/// Adds the titles of the reasons that must not be hidden, the hospitals' warnings first.
pub(super) fn add_warnings(outcome: &Outcome, decision: &mut Decision) {
    for is_first in [true, false] {
        for code in outcome.reasons.iter().map(String::as_str) {
            let is_urgent = reasons::is_hospital_warning(code) || reasons::recall_cause(code).is_some();
            if is_urgent == is_first && Tone::of_reason(code) != Tone::Note && !is_redundant(code, decision) {
                decision.add_title(code);
            }
        }
    }
}

fn is_redundant(code: &str, decision: &Decision) -> bool {
    let is_recalled = decision.tone == Tone::Bad && reasons::recall_kind(&decision.code).is_some();
    let is_scope = [codes::LOT_ONLY, codes::PRODUCT_ONLY, codes::NOT_DISPENSED].contains(&code);
    code == decision.code
        || (is_scope && decision.tone != Tone::Warn)
        || (is_recalled
            && ([codes::RECALL_REPORTED, reasons::POSSIBLE_RECALL].contains(&code)
                || code.starts_with("freshness.")
                || reasons::is_state(code, "quarantined")))
}

pub(super) fn stop_headline(purpose: Purpose, cause: &str) -> Message {
    let code = match purpose {
        Purpose::Holder => "answer.stop.holder",
        Purpose::Buyer => "answer.stop.buyer",
        Purpose::Dispenser => "answer.stop.dispenser",
        Purpose::Receiver => "answer.stop.receiver",
    };
    title(code).with("cause", Argument::Message(title(cause)))
}

fn do_not_use(situation: &Situation<'_>, outcome: &Outcome) -> Decision {
    let overall = overall_code(situation, Tone::Bad);
    let mut decision = Decision::new(Tone::Bad, &overall);
    if situation.purpose() == Purpose::Holder {
        decision.next_title = title("answer.pharmacist");
        decision.set_next("answer.pharmacist");
    } else {
        decision.set_next(&overall);
    }
    let Some((reason, name)) = main_cause(outcome) else { return decision };
    decision.code = reason.into();
    decision.headline = stop_headline(situation.purpose(), name);
    if !recalls::add_order(situation, outcome, &mut decision) {
        decision.add(
            if [codes::ABSENT_PACK, codes::RECALL_REPORTED].contains(&reason) || reasons::is_dispensed(reason) {
                detail(name)
            } else if situation.is_level("pack") && reason.ends_with("-unit") {
                title("answer.whole-shipment")
            } else {
                situation.fill(detail(reason))
            },
        );
    }
    decision
}

/// Returns the reason that best explains a `do-not-use`, and the code of its short name.
fn main_cause(outcome: &Outcome) -> Option<(&str, &str)> {
    let is_held = outcome.find(&|code| reasons::is_state(code, "quarantined")).is_some();
    let mut causes = CAUSES.iter().filter(|(prefix, _)| is_held || *prefix != codes::RECALL_REPORTED);
    let named = causes.find_map(|(prefix, name)| Some((outcome.find(&|code| code.starts_with(prefix))?, *name)));
    named
        .or_else(|| outcome.find(&reasons::forbids_use).map(|code| (code, code)))
        .or_else(|| outcome.find(&reasons::is_dispensed).map(|code| (code, "answer.cause.dispensed")))
}

fn good(situation: &Situation<'_>, outcome: &Outcome) -> Decision {
    let mut decision = no_recall(Tone::Ok, outcome, "answer.no-recall");
    add_expiry(situation, &mut decision);
    match situation.dispensed_day() {
        Some(day) => {
            let code = if situation.is_in_hospital_record(day) { "answer.from-hospital" } else { "answer.confirmed" };
            decision.next_title = title(code).with_day("day", day);
            decision.set_next(code);
        }
        None => {
            // An imported verdict may lack the dispensing day, which a holder's green depends on.
            if situation.purpose() == Purpose::Holder {
                decision.tone = Tone::Note;
            }
            decision.set_next(&overall_code(situation, Tone::Ok));
        }
    }
    decision
}

/// Answers a `warn` that says nothing against the medicine: a healthy batch or product, or a pack saved before its sale.
fn calm(situation: &Situation<'_>, outcome: &Outcome) -> Option<Decision> {
    // A hospital's record does not cover the seller that a buyer deals with.
    if situation.purpose() == Purpose::Buyer && outcome.has(codes::RECORDED) {
        return None;
    }
    let is_only = |code: &str| outcome.has(code) && outcome.has_only(&[code, codes::RECORDED]);
    let code = if is_only(codes::LOT_ONLY) {
        "answer.batch"
    } else if is_only(codes::PRODUCT_ONLY) {
        "answer.product"
    } else if is_only(codes::NOT_DISPENSED) && situation.replies.purpose == Some(Purpose::Buyer) {
        "answer.unsold"
    } else {
        return None;
    };
    let mut decision = no_recall(Tone::Note, outcome, code);
    add_expiry(situation, &mut decision);
    decision.add(detail(code));
    decision.set_next(code);
    Some(decision)
}

fn warning(situation: &Situation<'_>, outcome: &Outcome) -> Decision {
    let overall = overall_code(situation, Tone::Warn);
    let is_warning = |code: &str| Tone::of_reason(code) == Tone::Warn;
    let is_minor = |code: &str| [codes::LOT_ONLY, codes::PRODUCT_ONLY, codes::RECORDED].contains(&code);
    let cause = outcome
        .find(&|code| is_warning(code) && !is_minor(code))
        .or_else(|| outcome.find(&|code| code.starts_with("state.") && !reasons::is_background(code)))
        .or_else(|| outcome.find(&|code| code == codes::RECORDED))
        .unwrap_or(&overall);
    // The catalogue speaks of the case or pallet, which a patient never sees.
    let is_patients = situation.purpose() <= Purpose::Buyer && situation.is_level("pack");
    let code = if is_patients && cause == "state.in-transit-unit" { "answer.in-transit" } else { cause };
    let mut decision = Decision::whole(Tone::Warn, code);
    if cause == codes::NOT_DISPENSED {
        decision.set_next("answer.not-dispensed");
    } else if !is_warning(cause) {
        decision.set_next(&overall);
    }
    decision
}

fn unknown(situation: &Situation<'_>, outcome: &Outcome) -> Decision {
    let is_unrecorded = outcome.has(codes::NOT_RECORDED);
    let overall = overall_code(situation, Tone::Unknown);
    let mut decision = Decision::whole(Tone::Unknown, if is_unrecorded { codes::NOT_RECORDED } else { &overall });
    if !is_unrecorded {
        decision.code = codes::UNKNOWN_PRODUCT.into();
    }
    if situation.purpose() == Purpose::Holder {
        decision.set_next("answer.not-listed");
    }
    decision
}

fn unchecked(situation: &Situation<'_>, outcome: &Outcome) -> Decision {
    let cause = outcome.find(&|code| Tone::of_reason(code) == Tone::CannotTell);
    let mut decision = failure(cause.or(situation.facts.failure.as_deref()).unwrap_or("answer.failed.no-answer"));
    if situation.replies.typed && decision.code.starts_with("identifier.scan.") {
        decision.add_title("answer.typing-unreadable");
    }
    decision
}

/// Answers a check that failed for the reason `code`.
pub(super) fn failure(code: &str) -> Decision {
    let mut decision = Decision::new(Tone::CannotTell, code);
    // The titles of failed proofs already begin with "Could not be checked".
    decision.add(if code.starts_with("trust.") { title("answer.says-nothing") } else { detail("answer.says-nothing") });
    decision.set_next(code);
    decision
}

fn add_expiry(situation: &Situation<'_>, decision: &mut Decision) {
    if let Some(day) = situation.expiry_day().filter(|day| situation.hospital_expiry_day != Some(*day))
        && situation.reported_expiry_day().is_none()
    {
        decision.add(title("answer.in-date").with_day("day", day));
    }
}

fn overall_code(situation: &Situation<'_>, tone: Tone) -> String {
    format!("overall.{}.{}", tone.overall(), situation.purpose().name())
}

/// The prefixes of the reasons that have a short name, the most urgent first.
const CAUSES: [(&str, &str); 13] = [
    ("state.recalled-", "answer.cause.recalled"),
    (HOSPITAL_RECALL, "answer.cause.recalled"),
    (reasons::SERIAL_RECALL, "answer.cause.recalled"),
    ("state.withdrawn-", "answer.cause.withdrawn"),
    ("state.stolen-", "answer.cause.stolen"),
    ("identifier.absent-", "answer.cause.not-registered"),
    (codes::EXPIRED, "answer.cause.expired"),
    (codes::RETIRED_PACK, "answer.cause.expired"),
    (codes::LOT_MISMATCH, "answer.cause.batch-mismatch"),
    (codes::EXPIRY_MISMATCH, "answer.cause.expiry-mismatch"),
    // A hospital quarantines its stock under its own recall notice.
    (codes::RECALL_REPORTED, "answer.cause.recall-reported"),
    ("state.quarantined-", "answer.cause.quarantined"),
    ("state.locked-", "answer.cause.locked"),
];
