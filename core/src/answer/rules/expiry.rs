//! The lifetime of an answer. Calm answers expire, and warnings do not.

use super::summary;
use crate::{
    answer::{
        Argument, Decision, Message, ProofSource, Timestamp, Tone,
        date::DAY_MS,
        message::{detail, title},
        reasons,
        situation::{Outcome, Situation},
    },
    verdict::{Purpose, codes},
};
use alloc::format;

/// Turns a calm answer grey unless its evidence is current, and says what an older proof can miss.
pub(super) fn apply(situation: &Situation<'_>, outcome: &Outcome, decision: &mut Decision) {
    let failure = situation.facts.failure.as_deref();
    if let Some(code @ (FORK | reasons::NEEDS_UPDATE)) = failure
        && decision.tone > Tone::Warn
    {
        *decision = summary::failure(code);
        return;
    }
    if failure == Some(reasons::NEEDS_UPDATE) {
        decision.add_title(reasons::NEEDS_UPDATE);
    }
    let is_hospital_silent = situation.replies.hospital.as_ref().is_some_and(|record| record.unreachable);
    if decision.tone.is_calm() && (is_hospital_silent || !is_current(situation)) {
        mark_outdated(outcome, decision);
    } else if decision.tone == Tone::Unknown {
        age_unknown(situation, outcome, decision);
    }
    if let Some(day) = situation.hospital_expiry_day {
        decision.add(title("answer.shortened").with_day("day", day));
    }
    if let Some(day) = situation.reported_expiry_day() {
        decision.add(title("answer.listed.shortened").with_day("day", day));
    }
    if is_hospital_silent {
        decision.add_title("answer.hospital-silent");
    }
    match situation.source() {
        ProofSource::Saved => {
            if decision.tone != Tone::Bad {
                decision.add(detail("answer.saved"));
                failure.iter().filter(|code| !code.starts_with("answer.")).for_each(|code| decision.add_title(code));
            }
            decision.add(title("answer.saved").with("age", Argument::Message(age(situation.age_ms()))));
        }
        ProofSource::Batch if situation.is_level("pack") => limit_to_batch(situation, decision),
        _ => {}
    }
}

/// Returns the end of a calm answer: 15 minutes after its check, or the end of the expiry date.
pub(in crate::answer) fn expires_at(situation: &Situation<'_>) -> Timestamp {
    let checked_ms = situation.newest_proof().map_or(0, |proved| proved.checked_ms);
    let last_ms =
        situation.reported_expiry_day().or(situation.expiry_day()).map_or(u64::MAX, |day| situation.end_ms(day));
    Timestamp(checked_ms.saturating_add(MAX_CALM_AGE_MS).min(last_ms))
}

/// Returns true if a reply must not rely on these facts. A page that was left open must not turn green on them.
pub(in crate::answer) fn needs_recheck(situation: &Situation<'_>, decision: &Decision) -> bool {
    decision.tone != Tone::Bad && situation.age_ms() > MAX_REPLY_AGE_MS
}

fn is_current(situation: &Situation<'_>) -> bool {
    let is_enough = match situation.source() {
        ProofSource::Node | ProofSource::Batch => true,
        ProofSource::Saved => !situation.replies.saved,
        ProofSource::Unproved => false,
    };
    is_enough && situation.age_ms() < MAX_CALM_AGE_MS
}

/// Says that the pack itself was not checked. It can be held, stolen or moved to another batch without any change to its
/// batch, so it is not green.
fn limit_to_batch(situation: &Situation<'_>, decision: &mut Decision) {
    const BATCH_ONLY: &str = "answer.batch-only";
    if decision.tone.is_calm() {
        decision.tone = Tone::Note;
        decision.code = BATCH_ONLY.into();
        decision.headline = title(BATCH_ONLY).with_text("lot", situation.lot().unwrap_or_default());
        decision.lines.retain(|line| !["answer.batch", "answer.unsold"].contains(&&*line.code));
    }
    if decision.tone != Tone::Bad || !reasons::is_about_batch(&decision.code) {
        decision.add(detail(BATCH_ONLY));
    }
    if decision.tone == Tone::Note && decision.question.is_none() {
        decision.next_title = title("answer.next");
        decision.set_next(BATCH_ONLY);
    }
}

/// Turns an old "not in this register" grey. A hospital may have recorded and recalled the medicine since.
fn age_unknown(situation: &Situation<'_>, outcome: &Outcome, decision: &mut Decision) {
    let stale = outcome.find(&|code| code.starts_with("freshness.") && Tone::of_reason(code) == Tone::CannotTell);
    match stale {
        Some(code) if situation.source() != ProofSource::Saved => *decision = summary::failure(code),
        None if is_current(situation) => {}
        _ => {
            let headline = decision.headline.clone();
            mark_outdated(outcome, decision);
            decision.lines.insert(0, headline);
        }
    }
}

fn mark_outdated(outcome: &Outcome, decision: &mut Decision) {
    let is_limited = outcome.has(codes::RECORDED) || outcome.has(codes::PRODUCT_ONLY) || outcome.tone == Tone::Unknown;
    let code = if is_limited { "answer.outdated-recorded" } else { "answer.outdated" };
    decision.tone = Tone::CannotTell;
    decision.code = code.into();
    decision.headline = title(code);
    if decision.question.is_none() {
        decision.next_title = title("answer.next");
        decision.set_next("answer.outdated");
    }
}

fn age(ms: u64) -> Message {
    let units = [("day", DAY_MS), ("hour", 3_600_000), ("minute", 60_000)];
    let (unit, unit_ms) = units.into_iter().find(|(_, unit_ms)| ms >= *unit_ms).unwrap_or(("second", 1_000));
    let count = ms / unit_ms;
    title(&format!("age.{unit}{}", if count == 1 { "" } else { "s" })).with("count", Argument::Count(count))
}

const FORK: &str = "trust.fork";

/// The lifetime of a calm answer. It equals the limit for a dispenser's saved proof.
const MAX_CALM_AGE_MS: u64 = Purpose::Dispenser.default_max_age_carried_ms();

const MAX_REPLY_AGE_MS: u64 = 120_000;
